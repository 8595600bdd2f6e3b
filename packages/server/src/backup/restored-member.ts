import type { ServerConfig, ServerOptions } from "../config/options.ts";
import { MEMBER } from "../storage/data-directory.ts";
import { nodeDisk } from "../storage/disk/node-disk.ts";
import { readSmallFile, writeSmallFile } from "../storage/disk/small-file.ts";
import { readProfile, writeProfile } from "../storage/member-profile.ts";
import { planSecondClusterCheck } from "../storage/peers-to-check.ts";

const MARK = "restored-alone";
const DEFAULT_URLS = "the first start tells the peer URLs\n";
const EXPLICIT_URLS = "the restore was told the peer URLs\n";

/** Leaves a mark for {@link nameRestored}. @param hasExplicitPeerUrls whether the peer URLs were given explicitly */
export function markRestored(memberPath: string, hasExplicitPeerUrls: boolean): Promise<void> {
  return writeSmallFile(
    nodeDisk,
    memberPath,
    MARK,
    hasExplicitPeerUrls ? EXPLICIT_URLS : DEFAULT_URLS,
  );
}

/**
 * Gives a single restored member the name and peer URLs of its first start. After that they are part of the cluster's state.
 * @param path the data directory
 * @param given the options of this start, without defaults
 */
export async function nameRestored(
  path: string,
  { name, initialMembers, discovery }: ServerConfig,
  given: ServerOptions,
): Promise<void> {
  const memberPath = `${path}/${MEMBER}`;
  const names = await nodeDisk.list(memberPath).catch((): string[] => []); // reported when it is opened
  if (!names.includes(MARK)) return;
  const hadDefaultUrls = (await readSmallFile(nodeDisk, memberPath, MARK)) === DEFAULT_URLS;
  const profile = await readProfile(nodeDisk, memberPath);
  const [own, ...others] = initialMembers;
  const [known] = profile?.members ?? [];
  if (profile !== null && known !== undefined && own !== undefined && others.length === 0) {
    const hasUrlsNow = (given.initialCluster ?? given.initialAdvertisePeerUrls) !== undefined;
    const peerUrls =
      hadDefaultUrls || hasUrlsNow ? own.peerUrls.map(({ text }) => text) : known.peerUrls;
    const ownName = given.name === undefined ? profile.name : name;
    const members = [{ id: profile.memberId, name: ownName, peerUrls }];
    await writeProfile(nodeDisk, memberPath, { ...profile, name: ownName, members });
  }
  // The check itself looks up the peers in DNS.
  if (others.length > 0 || discovery !== null) {
    const peers = initialMembers
      .filter((member) => member.name !== name)
      .map((member) => ({ ...member, peerUrls: member.peerUrls.map(({ text }) => text) }));
    await planSecondClusterCheck(path, peers);
  }
  await nodeDisk.remove(`${memberPath}/${MARK}`);
}

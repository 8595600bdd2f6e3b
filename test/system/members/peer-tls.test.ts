// @module-tag tls
// @module-tag needs/processes

import { describe, expect, onTestFailed, test } from "vitest";
import { CertificateAuthority, type KeyPair } from "../../support/certificates.ts";
import { ClusterAdmin } from "../../support/cluster-admin.ts";
import { eventually } from "../../support/eventually.ts";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { conclaveServer, etcdctl, missingOf, openssl } from "../../support/tools.ts";

const missing = missingOf([conclaveServer, etcdctl, openssl]);
const NAMES = ["m1", "m2", "m3"];
const TIMEOUT_MS = 120_000;

const filesOf = (authority: CertificateAuthority, { certFile, keyFile }: KeyPair): string[] => [
  `--peer-cert-file=${certFile}`,
  `--peer-key-file=${keyFile}`,
  `--peer-trusted-ca-file=${authority.ca.certFile}`,
];

describe.skipIf(missing !== "")(`TLS between members${missing}`, () => {
  test(
    "a cluster switches to TLS one member at a time while clients write, and rejects a certificate from another CA",
    async () => {
      await using authority = await CertificateAuthority.create();
      await using cluster = await ProcessCluster.start({ members: 3 });
      const admin = new ClusterAdmin(cluster);
      onTestFailed(() => console.error(cluster.logTail()));
      const restart = async (name: string, flags: readonly string[]): Promise<void> => {
        await cluster.member(name).terminate();
        await cluster.reconfigure(name, { flags }).restart();
        await admin.put(name, "restarted", NAMES.find((other) => other !== name)!);
      };
      // First give every member a certificate, so that it can connect to those that have switched.
      const flagsOf = new Map<string, string[]>();
      for (const name of NAMES) {
        flagsOf.set(name, filesOf(authority, await authority.issue("localhost", "127.0.0.1")));
        await restart(name, flagsOf.get(name)!);
      }
      for (const name of NAMES) {
        const by = NAMES.find((other) => other !== name)!;
        const [port] = await freePorts(1);
        const url = `https://127.0.0.1:${port}`;
        await admin.succeed(
          by,
          "member",
          "update",
          await admin.idOf(name, by),
          `--peer-urls=${url}`,
        );
        // As in etcd, the other members may keep their old --initial-advertise-peer-urls.
        const advertised = name === "m1" ? [`--initial-advertise-peer-urls=${url}`] : [];
        await restart(name, [...flagsOf.get(name)!, `--listen-peer-urls=${url}`, ...advertised]);
      }
      for (const name of NAMES) await restart(name, cluster.member(name).settings.flags);
      const members = await admin.members("m1");
      expect(members.every(({ peerUrl }) => peerUrl.startsWith("https://"))).toBe(true);
      await using strangers = await CertificateAuthority.create();
      const stranger = filesOf(strangers, await strangers.issue("localhost", "127.0.0.1"));
      const { settings } = cluster.member("m3");
      await cluster.member("m3").kill();
      const others = settings.flags.slice(3);
      const outside = cluster.reconfigure("m3", { flags: [...stranger, ...others] });
      outside.start();
      await admin.put("without", "m3", "m1");
      await eventually(() => expect(outside.logTail(60)).toMatch(/waiting for a majority/), 20_000);
      await outside.kill();
      await cluster.reconfigure("m3", settings).restart();
      expect(await admin.get("without", "m3")).toBe("m3");
    },
    TIMEOUT_MS,
  );
});

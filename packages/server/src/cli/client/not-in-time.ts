import { escaped } from "@conclave/base";
import { type Client, ConclaveError } from "@conclave/client";
import { withHolder } from "@conclave/client/internal";
import { commandAbout } from "./advice.ts";
import type { HoldArguments } from "./hold-options.ts";

/** The lock was not acquired within `--timeout`, or immediately with `--no-wait`. */
export class NotInTimeError extends Error {
  override readonly name = "NotInTimeError";
}

/**
 * Names the holder, or the reason why the cluster cannot be asked for it.
 * @param lockName default: the command's name
 */
export async function notInTimeError(
  client: Client,
  args: HoldArguments,
  lockName: string = args.words[0] ?? "",
): Promise<NotInTimeError> {
  const timeout = new ConclaveError(
    "TIMEOUT",
    "not-applied",
    `timed out waiting for "${args.words[0]}"`,
  );
  const { message, holder } = await withHolder(client.context, timeout, [lockName]);
  const remedy = holder ? `; for details, run ${commandAbout(args, ["why"], lockName)}` : "";
  return new NotInTimeError(escaped(message) + remedy);
}

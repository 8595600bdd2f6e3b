import { parentPort } from "node:worker_threads";
import { compareSync, hashSync } from "bcryptjs";
import type { PasswordRequest, PasswordResponse } from "./password-messages.ts";

const port = parentPort!;

port.on("message", ({ id, password, ...request }: PasswordRequest) => {
  const result =
    "cost" in request ? hashSync(password, request.cost) : matches(password, request.hash);
  port.postMessage({ id, result } satisfies PasswordResponse);
});

/** Hashes also come from clients and backups. A malformed hash matches no password. */
function matches(password: string, hash: string): boolean {
  try {
    return compareSync(password, hash);
  } catch {
    return false;
  }
}

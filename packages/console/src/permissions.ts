import { latest } from "./live.ts";
import type { Action, Viewer } from "./protocol.ts";
import { useSignal } from "./signal.ts";

/** Greater than every byte. */
const AFTER_ALL = "\u0100";

const bytesOf = (text: string): string =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");

/** Whether the page should offer an action. The member decides, so this may err only by offering too much. */
export function useIsOffered(action: Action): boolean {
  const viewer = useSignal(latest)?.viewer;
  return viewer !== undefined && isOffered(viewer, action);
}

function isOffered({ writable }: Viewer, action: Action): boolean {
  if (writable === null) return true;
  const mayWrite = (key: string) => writable.some(([start, end]) => start <= key && key < end);
  const mayWriteBelow = (text: string): boolean => {
    const prefix = bytesOf(text);
    return writable.some(([start, end]) => start < prefix + AFTER_ALL && prefix < end);
  };
  switch (action.kind) {
    case "delete-key":
    case "put-key":
    case "set-status":
      return mayWrite(atob(action.key));
    case "revoke-lease":
      // A key that is not text is known only up to its first invalid byte.
      return action.named.every((key) => mayWriteBelow(key.split("\ufffd", 1)[0]!));
    case "run-job":
    case "forget-once":
      return mayWriteBelow(`${action.in}conclave.jobs/`);
    case "pause-queue":
    case "retry-dead":
    case "delete-dead":
      return mayWriteBelow(`${action.in}conclave.queue/${encodeURIComponent(action.name)}/`);
    case "drain-worker":
      return mayWriteBelow(`${action.in}conclave.shards/${encodeURIComponent(action.name)}/`);
    case "move-leader":
    case "disarm":
      return false;
  }
}

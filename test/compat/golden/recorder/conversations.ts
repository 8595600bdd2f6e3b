import { type KeptMessage, readPeerMessage } from "../peer-messages.ts";
import type { RecordedMessage } from "./peer-recorder.ts";

/** The number of messages kept per kind. Each has a different length. */
const KEPT_MAX = 3;
const FRAME_BYTES_MAX = 8 * 1024;

/** A few messages of each kind that members sent. */
export class Conversations {
  readonly #kinds = new Map<string, Map<number, KeptMessage>>();

  add({ path, isRequest, headers, bytes, isFirst }: RecordedMessage): void {
    if (bytes.length > FRAME_BYTES_MAX) return;
    const { value } = readPeerMessage({ path, isRequest, isFirst }, bytes);
    const { type, kind: outcome } = (value ?? {}) as Record<"type" | "kind", unknown>;
    const kind = `${path} ${isRequest} ${isFirst && path !== "/conclave.Peer/Link"} ${type ?? outcome}`;
    const kept = this.#kinds.get(kind) ?? new Map<number, KeptMessage>();
    this.#kinds.set(kind, kept);
    if (kept.size >= KEPT_MAX || kept.has(bytes.length)) return;
    const frame = bytes.toString("hex");
    kept.set(bytes.length, { path, isRequest, isFirst, headers, frame, value });
  }

  hasRecorded(path: string): boolean {
    return [...this.#kinds.keys()].some((kind) => kind.startsWith(`${path} `));
  }

  toJson(): string {
    const kinds = [...this.#kinds].sort(([a], [b]) => (a < b ? -1 : 1));
    const messages = kinds.flatMap(([, kept]) => [...kept.values()]);
    return `${JSON.stringify(messages, null, 1)}\n`;
  }
}

import { bytesFrom } from "../../etcd/kv/keys.ts";
import { type KeyCodec, keyTemplate, type TypedKey } from "../../etcd/kv/typed-key.ts";
import { jsonText, must, mustCount, type Rules } from "../../support/arguments/arguments.ts";
import {
  CALL_RULES,
  type CallOptions,
  type Duration,
  durationMs,
} from "../../support/arguments/limits.ts";
import { losslessInJson } from "../../support/arguments/lossless-json.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import { observeAdd } from "../../support/observe/diagnostics.ts";
import { wallNowMs } from "../../support/runtime/runtime.ts";
import {
  initialHeader,
  isPriority,
  PRIORITY_DEFAULT,
  PRIORITY_MAX,
  type StoredJob,
} from "./format.ts";
import type { QueueParts } from "./parts.ts";

/** Leaves room in a request for the job's header and keys. */
const VALUE_BYTES_MAX = 1024 * 1024;

/** Options of one job. */
export interface AddOptions {
  /**
   * Prevents duplicates: adding this id again has no effect while the job exists, and for {@link QueueOptions.keep} after it has
   * finished. Default: none.
   */
  readonly id?: string | undefined;
  /** Delay before the job becomes available. Default: none. */
  readonly delay?: Duration | undefined;
  /** From 1, the most urgent, to 9. Jobs of one priority start in the order in which they were added. Default 5. */
  readonly priority?: number | undefined;
}

export const JOB_RULES: Rules<AddOptions> = { id: 0, delay: 0, priority: 0 };
export const ADD_RULES: Rules<AddOptions & CallOptions> = { ...JOB_RULES, ...CALL_RULES };

/** @throws TypeError unless `text` can be a segment of a key */
export function checkSegment(text: unknown, name: string): void {
  const isValid = typeof text === "string" && text !== "" && text.isWellFormed();
  must(isValid, name, "a non-empty, well-formed Unicode string", text);
}

const JSON_CODEC: KeyCodec<unknown> = {
  encode: (value) => jsonText(value, "value", losslessInJson),
  decode: (bytes) => JSON.parse(Buffer.from(bytes).toString()),
};

/** @throws TypeError for an invalid codec */
export function jobCodec<T>(codec: KeyCodec<T> | undefined): TypedKey<T> {
  return keyTemplate("job", codec ?? (JSON_CODEC as KeyCodec<T>))();
}

/** Validates and encodes a job. @throws TypeError, RangeError; ConclaveError INVALID_VALUE, TOO_LARGE */
export function newJob<T>(queue: QueueParts<T>, value: T, options: AddOptions): StoredJob {
  const { id, delay = 0, priority = PRIORITY_DEFAULT } = options;
  if (id !== undefined) checkSegment(id, "id");
  const priorities = `an integer from 1 to ${PRIORITY_MAX}`;
  mustCount(isPriority(priority), "priority", priorities, priority);
  const payload = bytesFrom(queue.codec.encode(value));
  if (payload.length > VALUE_BYTES_MAX) {
    const message = `a job of ${payload.length} bytes exceeds the limit of ${VALUE_BYTES_MAX} bytes; store the value elsewhere, and add its key`;
    throw new ConclaveError("TOO_LARGE", "not-applied", message);
  }
  const at = wallNowMs(queue.context.runtime);
  const delayMs = durationMs(delay, "delay");
  const header = initialHeader({ id, priority, at, traceparent: observeAdd(queue.keys.name) });
  const due = delayMs > 0 && { due: at + delayMs };
  return { uid: queue.adds.nextUid(), header: { ...header, ...due }, payload };
}

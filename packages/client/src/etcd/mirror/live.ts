import { isUtf8 } from "node:buffer";
import { onDemand } from "@conclave/rpc";
import { waitAtMost } from "../../lifecycle/lifecycle.ts";
import { checkOptions, type Rules } from "../../support/arguments/arguments.ts";
import { rejectSurplus } from "../../support/arguments/surplus.ts";
import { ConclaveError, hasCode, messageOf } from "../../support/errors/errors.ts";
import { printed } from "../../support/observe/printed.ts";
import type { ClientContext } from "../context.ts";
import { KeyValue } from "../kv/key-value.ts";
import { type Bytes, bytesFrom, NO_NAMESPACE, textOf } from "../kv/keys.ts";
import { decoderOf, type ValueCodec } from "../kv/value-codec.ts";
import { MIRROR_RULES, Mirror, type MirrorOptions, opened } from "./mirror.ts";
import type { MirrorBatch } from "./mirror-state.ts";

/** Editors add a byte order mark and final line breaks to a text, which are not part of its value. */
function valueInFile(file: Buffer): Uint8Array {
  if (!isUtf8(file)) return new Uint8Array(file);
  const text = file.toString().replace(/^\uFEFF/, "");
  // Binary data can be valid UTF-8, but then nearly always has other control characters.
  const isBinary = /[^\P{Cc}\t\r\n]/u.test(text);
  return bytesFrom(isBinary ? text : text.replace(/[\r\n]+$/, ""));
}

/**
 * Reads a fallback value from a file, and decodes it like a value of the key.
 * @throws ConclaveError INVALID_VALUE that names the file, or the file system error
 */
async function readFallbackFile<T>(path: string, key: Bytes, codec: ValueCodec<T>): Promise<T> {
  const value = valueInFile(await onDemand.fs.readFile(path));
  const unstored = { createRevision: 0, modRevision: 0, version: 0, lease: 0n };
  const pair = new KeyValue(NO_NAMESPACE, { key: bytesFrom(key), value, ...unstored });
  try {
    return decoderOf(codec)(pair);
  } catch (cause) {
    const message = `fallbackFile ${path}: ${messageOf(cause)}`;
    throw new ConclaveError("INVALID_VALUE", "not-applied", message, { cause });
  }
}

/**
 * Options of {@link Client.live}.
 *
 * @example
 * ```ts
 * import { writeFile } from "node:fs/promises";
 * import { tmpdir } from "node:os";
 * import { join } from "node:path";
 * import { z } from "zod";
 *
 * const fallbackFile = join(tmpdir(), "limits.json"); // shipped with the deployment
 * await writeFile(fallbackFile, '{ "perSecond": 50 }');
 * const Limits = z.object({ perSecond: z.number() });
 * const limits = await client.live("config/limits", Limits, { fallbackFile });
 * console.log(limits.value.perSecond, limits.current.source); // 50 fallback
 * await limits.close();
 * ```
 */
export interface LiveOptions<T> extends MirrorOptions {
  /**
   * The value to use if the key does not exist, has never had a valid value, or cannot be read at startup because no server responds. Without
   * a fallback, `live` rejects in these cases. Unlike in other options, `undefined` is a value here.
   */
  readonly fallback?: T;
  /**
   * The path of a file that contains the fallback value, in the same format as the key's value. It is read once at startup and decoded by the
   * same codec, without the final line breaks of a text. If the file is unreadable or invalid, `live` rejects immediately. Cannot be combined with `fallback`.
   */
  readonly fallbackFile?: string | undefined;
}

/** The current value of a {@link Live}, and its origin. */
export interface LiveValue<T> {
  /** The decoded value. */
  readonly value: T;
  /** The revision at which the value was written, or `null` for the fallback. */
  readonly revision: number | null;
  /**
   * Where the value comes from.
   * - `"store"`: the key's current value.
   * - `"last-good"`: the key's last valid value, before it was deleted or overwritten with an invalid one.
   * - `"fallback"`: the fallback from the options.
   */
  readonly source: "store" | "last-good" | "fallback";
}

/**
 * The value of one key, validated and kept up to date. Created by {@link Client.live}. If an invalid value is written, the last valid value
 * stays in effect and `error` describes the problem.
 *
 * @example
 * ```ts
 * import { z } from "zod";
 *
 * const Config = z.object({ pageSize: z.number() });
 * await using config = await client.live("config/app", Config, { fallback: { pageSize: 20 } });
 * console.log(config.value.pageSize);
 * for await (const { value, revision } of config) {
 *   console.log(revision, value.pageSize); // the current value first, then each change
 *   break;
 * }
 * ```
 */
export class Live<T> implements AsyncDisposable {
  readonly #key: string;
  readonly #transport: ClientContext["transport"];
  readonly #mirror: Mirror<LiveValue<T>>;
  readonly #fallback: LiveValue<T> | null;
  #shown: LiveValue<T> | null;

  /** @internal */
  constructor(context: ClientContext, key: Bytes, codec: ValueCodec<T>, options: LiveOptions<T>) {
    this.#transport = context.transport;
    this.#key = typeof key === "string" ? key : textOf(bytesFrom(key, "key"));
    const fallback = { value: options.fallback as T, revision: null, source: "fallback" } as const;
    this.#fallback = "fallback" in options ? fallback : null;
    this.#shown = this.#fallback;
    const decode = decoderOf(codec);
    const stored = (pair: KeyValue): LiveValue<T> => ({
      value: decode(pair),
      revision: pair.modRevision,
      source: "store",
    });
    const { invalid, signal, onError } = options;
    const given = { invalid, signal, onError };
    this.#mirror = new Mirror(context, { key }, stored, given, (batch) => this.#onBatch(batch));
  }

  /**
   * The latest valid value.
   * @throws ConclaveError INVALID_VALUE after an invalid write, if `invalid` is `"throw"`
   */
  get value(): T {
    return this.current.value;
  }

  /** The revision at which `value` was written, or `null` for the fallback. */
  get revision(): number | null {
    return this.current.revision;
  }

  /** The latest valid value, with its revision and source. @throws the same errors as `value` */
  get current(): LiveValue<T> {
    const { failure } = this.#mirror;
    if (hasCode(failure, "INVALID_VALUE")) throw failure;
    if (this.#shown === null) throw absentError(this.#key);
    return this.#shown;
  }

  /**
   * The validation error of the key's current value, or `null` if the value is valid or the key does not exist.
   * @example
   * ```ts
   * import { z } from "zod";
   *
   * await client.kv.put("config/app", '{ "pageSize": 20 }');
   * await using config = await client.live("config/app", z.object({ pageSize: z.number() }));
   * const { revision } = await client.kv.put("config/app", '{ "pageSize": "many" }');
   * await config.atLeast(revision);
   * console.log(config.value.pageSize, `of revision ${config.revision}`); // 20, the last valid value
   * console.log(config.error?.message, config.synced);
   * ```
   */
  get error(): ConclaveError | null {
    for (const error of this.#mirror.invalid.values()) return error;
    return null;
  }

  /** See {@link Mirror.synced}. */
  get synced(): boolean {
    return this.#mirror.synced;
  }

  /** Yields the current value, then each new one. A slow reader skips intermediate values. Ends when this object or the client is closed. */
  async *[Symbol.asyncIterator](): AsyncGenerator<LiveValue<T>, void, undefined> {
    let yielded = this.#shown;
    if (yielded !== null) yield yielded;
    for await (const _ of this.#mirror.changesUntilClosed()) {
      const shown = this.#shown;
      if (shown === null || shown === yielded) continue;
      yielded = shown;
      yield shown;
    }
  }

  /** Resolves when the value reflects `revision` or a later one. See {@link Mirror.atLeast}. */
  atLeast: Mirror<T>["atLeast"] = (...given) => this.#mirror.atLeast(...given);

  /** Stops updating the value. `await using` does this automatically. Never rejects. */
  close(): Promise<void> {
    return rejectSurplus(arguments, 0) ?? this[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#mirror[Symbol.asyncDispose]();
  }

  /** @internal Resolves when a value is available. */
  async start(): Promise<void> {
    try {
      await (this.#fallback === null ? this.#mirror.ready() : this.#untilReadyOrTimeout());
    } catch (error) {
      if (this.#fallback === null || this.#mirror.failure !== null) throw error;
    }
    if (this.#shown === null) throw this.error ?? absentError(this.#key);
  }

  /**
   * With a fallback, a program starts as soon on a slow link as in an outage. As for any call, the
   * wait behind a burst of the client does not count.
   */
  async #untilReadyOrTimeout(): Promise<void> {
    const { activeClock, timeoutMs, admission } = this.#transport;
    for (let isQueued = true; isQueued;) {
      isQueued = admission.hasWaiters;
      if (await waitAtMost(activeClock, timeoutMs, this.#mirror.ready())) return;
    }
  }

  #onBatch({ puts, deletes, invalid }: MirrorBatch<LiveValue<T>>): void {
    for (const stored of puts.values()) this.#shown = stored;
    if (deletes.size > 0 && this.#fallback !== null) this.#shown = this.#fallback;
    else if (deletes.size + invalid.size > 0 && this.#shown?.source === "store") {
      this.#shown = { ...this.#shown, source: "last-good" };
    }
  }
}

// The default output would show only the `atLeast` field.
printed(Live.prototype, ({ value, revision }: Live<unknown>) => ({ value, revision }));

/** Creates a live value, and waits until a value is available. */
export async function openLive<T>(
  context: ClientContext,
  key: Bytes,
  codec: ValueCodec<T>,
  options: LiveOptions<T>,
): Promise<Live<T>> {
  const rules: Rules<LiveOptions<T>> = { ...MIRROR_RULES, fallback: 0, fallbackFile: 0 };
  checkOptions(options, rules);
  const { fallbackFile } = options;
  let all = options;
  if (fallbackFile !== undefined) {
    if (options.fallback !== undefined)
      throw new TypeError("pass either fallback or fallbackFile, not both");
    all = { ...options, fallback: await readFallbackFile(fallbackFile, key, codec) };
  }
  return opened(new Live(context, key, codec, all), (live) => live.start());
}

function absentError(key: string): ConclaveError {
  const message = `the key ${JSON.stringify(key)} does not exist`;
  return new ConclaveError("KEY_NOT_FOUND", "not-applied", message);
}

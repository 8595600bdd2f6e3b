import { setTimeout as sleep } from "node:timers/promises";
import { nextBelow, nextChance, type Prng, Status } from "@conclave/base";
import { CompareResult, CompareTarget, type KeyValue, KV } from "@conclave/wire";
import { countChecked } from "../../simulation/checks/coverage.ts";
import type { CallResult } from "../call-unary.ts";
import type { Pair, Read, Write } from "../operations.ts";
import { bytesOf, prefixEnd, textOf } from "./bytes.ts";
import { PREFIX, SHARED_KEYS } from "./key-names.ts";
import type { RawClient } from "./raw-client.ts";
import { RecordedWrites } from "./recorded-writes.ts";
import type { RunContext, Worker } from "./worker.ts";

const THINK_MS_MAX = 4;
/** The delay after a failed operation, because a member that is down refuses connections immediately. */
const PAUSE_MS = 20;

/** Reads and writes the shared keys through the raw protocol. */
export class RawWorker implements Worker {
  readonly name: string;
  readonly #context: RunContext;
  readonly #prng: Prng;
  readonly #writes: RecordedWrites;
  readonly #client: RawClient;
  /** Mod revisions last seen, for compare-and-put. */
  readonly #seen = new Map<string, number>();
  #isStopping = false;
  /** Until then, it only tries the forbidden write, so that every run with users checks it. */
  #wasDenied = false;

  constructor(name: string, context: RunContext, client: RawClient) {
    this.name = name;
    this.#context = context;
    this.#prng = context.prng;
    this.#writes = new RecordedWrites(name, context);
    this.#client = client;
  }

  async run(): Promise<void> {
    while (!this.#isStopping) {
      const isAnswered = await this.#operate();
      const thinkMs = nextBelow(this.#prng, THINK_MS_MAX * this.#context.slowdown);
      await sleep(isAnswered ? thinkMs : Math.max(thinkMs, PAUSE_MS));
    }
  }

  stop(): void {
    this.#isStopping = true;
  }

  /** @returns whether there was a response */
  #operate(): Promise<boolean> {
    const key = `${PREFIX.shared}${nextBelow(this.#prng, SHARED_KEYS)}`;
    const { auth } = this.#context.cluster.app;
    if (auth && (nextChance(this.#prng, 0.02) || !this.#wasDenied)) return this.#putOutside();
    const draw = nextBelow(this.#prng, 10);
    if (draw < 3) return this.#put(key);
    if (draw < 5) return this.#compareAndPut(key);
    if (draw < 6) return this.#delete(key);
    return this.#range(draw < 9 ? "range" : "serializable-range");
  }

  /** The user has no permission for this key, so it must never appear in the ledger. */
  async #putOutside(): Promise<boolean> {
    const { status, response } = await this.#client.call(KV.Put, { key: bytesOf("outside") });
    if (status.code === Status.PERMISSION_DENIED) {
      this.#wasDenied = true;
      countChecked("permissions");
    }
    return response !== null;
  }

  async #put(key: string): Promise<boolean> {
    const write = this.#writes.begin("put", key, this.#writes.drawValue());
    const init = { key: this.#client.keyOf(key), value: bytesOf(write.value) };
    const answer = await this.#client.call(KV.Put, init);
    const { response } = answer;
    if (response === null) return this.#unanswered(write, answer);
    return this.#answered(write, response.header?.revision, true);
  }

  async #compareAndPut(key: string): Promise<boolean> {
    const expected = this.#seen.get(key) ?? 0;
    const value = this.#writes.drawValue();
    const write = this.#writes.begin("compare-and-put", key, value, expected);
    const answer = await this.#client.call(KV.Txn, {
      compare: [
        {
          result: CompareResult.EQUAL,
          target: CompareTarget.MOD,
          key: this.#client.keyOf(key),
          modRevision: expected,
        },
      ],
      success: [{ requestPut: { key: this.#client.keyOf(key), value: bytesOf(value) } }],
      failure: [{ requestRange: { key: this.#client.keyOf(key) } }],
    });
    const { response } = answer;
    if (response === null) return this.#unanswered(write, answer);
    const found = response.responses[0]?.responseRange?.kvs[0];
    if (found !== undefined) this.#seen.set(key, found.modRevision);
    return this.#answered(write, response.header?.revision, response.succeeded);
  }

  async #delete(key: string): Promise<boolean> {
    const write = this.#writes.begin("delete", key, "");
    const answer = await this.#client.call(KV.DeleteRange, { key: this.#client.keyOf(key) });
    const { response } = answer;
    if (response === null) return this.#unanswered(write, answer);
    this.#answered(write, response.header?.revision, response.deleted > 0);
    if (response.deleted > 0) this.#seen.set(key, 0);
    return true;
  }

  async #range(kind: Read["kind"]): Promise<boolean> {
    const invokedMs = this.#context.nowMs();
    const { response } = await this.#client.call(KV.Range, {
      key: this.#client.keyOf(PREFIX.shared),
      rangeEnd: prefixEnd(textOf(this.#client.keyOf(PREFIX.shared))),
      serializable: kind !== "range",
    });
    if (response === null) return false;
    const pairs = response.kvs.map((kv) => pairOf(this.#client.nameOf(kv.key), kv));
    this.#context.operations.reads.push({
      kind,
      client: this.name,
      prefix: PREFIX.shared,
      invokedMs,
      completedMs: this.#context.nowMs(),
      revision: response.header?.revision ?? 0,
      pairs,
    });
    for (const { key, modRevision } of pairs) this.#seen.set(key, modRevision);
    return true;
  }

  #answered(write: Write, revision = 0, succeeded: boolean): true {
    this.#writes.answered(write, revision, succeeded);
    if (succeeded) this.#seen.set(write.key, revision);
    return true;
  }

  #unanswered(write: Write, { status }: CallResult<unknown>): false {
    write.isRefused = !status.mayHaveReachedServer;
    return false;
  }
}

function pairOf(key: string, kv: KeyValue): Pair {
  return {
    key,
    value: textOf(kv.value),
    modRevision: kv.modRevision,
    createRevision: kv.createRevision,
    version: kv.version,
  };
}

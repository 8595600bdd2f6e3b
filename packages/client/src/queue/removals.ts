import type { ClientContext } from "../context.ts";
import { type Comparison, compare } from "../kv/compare.ts";
import type { KeyValue } from "../kv/key-value.ts";
import { op } from "../kv/op.ts";
import { headText, jobBytes, jobFrom, type QueueKeys } from "./format.ts";
import { Ledger, type Step } from "./ledger.ts";
import { readTogether } from "./read.ts";

/** Jobs added within transactions that are looked through at once. Count. */
const INBOX_READ_MAX = 100;

/** Removes jobs that no worker has, one after the other. */
export class Removals {
  readonly #context: ClientContext;
  readonly #keys: QueueKeys;
  readonly #ledger: Ledger;
  #last: Promise<unknown> = Promise.resolve();

  constructor(context: ClientContext, keys: QueueKeys) {
    this.#context = context;
    this.#keys = keys;
    this.#ledger = new Ledger(context, keys);
  }

  /** Resolves with false if there is no such job, or a worker has it. @throws ConclaveError */
  remove(id: string, signal: AbortSignal): Promise<boolean> {
    const removing = this.#last.then(() => this.#remove(id, signal));
    this.#last = removing.catch(() => {});
    return removing;
  }

  async #remove(id: string, signal: AbortSignal): Promise<boolean> {
    for (;;) {
      const known = await this.#context.kv.get(this.#keys.id(id), { signal });
      const step = await (known === null
        ? this.#stepFromInbox(id, signal)
        : this.#stepFrom(known, signal));
      if (step === null) return false;
      // Otherwise it went elsewhere meanwhile.
      if (step !== "moved" && (await this.#ledger.commit(step, signal)).isDone) return true;
    }
  }

  /** `known` says where the job is, and is written whenever the job moves. Null: it cannot be removed. */
  async #stepFrom(known: KeyValue, signal: AbortSignal): Promise<Step | "moved" | null> {
    const place = known.text;
    if (place === "") return null; // It was finished.
    const [kind, line] = place.split("/");
    const key = this.#keys.of(place);
    const headKey = this.#keys.of(`head/${line}`);
    const { results } = await readTogether(
      this.#context,
      { signal },
      op.get(known.key),
      op.get(key),
      op.get(headKey),
    );
    const [now, job, head] = results;
    if (now?.modRevision !== known.modRevision) return "moved";
    if (job === null) return null;
    const conditions: Comparison[] = [compare({ key: known.key }).modRevision.eq(now.modRevision)];
    const forget = op.delete(known.key);
    if (kind !== "job") {
      const change = kind === "later" ? { delayed: -1 } : { dead: -1 };
      return { conditions, writes: [forget, op.delete(key)], otherwise: [], change };
    }
    const position = headText(this.#keys.positionOf(key, job.createRevision));
    if (head !== null && head.text >= position) return null; // It was taken.
    const taken = compare({ key: headKey });
    conditions.push(head === null ? taken.absent() : taken.value.lt(position));
    // Workers may have seen its key: they find that there is nothing to do.
    const { priority, at } = jobFrom(key, job.value).header;
    const rest = jobBytes({ priority, at, removed: true }, new Uint8Array());
    const writes = [forget, op.put(key, rest)];
    return { conditions, writes, otherwise: [], change: { waiting: -1 } };
  }

  /** It may have been added within a transaction, and not be in its line yet. While a worker lives, few are. */
  async #stepFromInbox(id: string, signal: AbortSignal): Promise<Step | "moved" | null> {
    const to = this.#keys.of("in0");
    for (let from = this.#keys.of("in/"); ; ) {
      const read = { limit: INBOX_READ_MAX, signal };
      const { items, more } = await this.#context.kv.getAll({ from, to }, read);
      const job = items.find(({ keyText, value }) => jobFrom(keyText, value).header.id === id);
      if (job !== undefined) {
        const { key } = job;
        const conditions = [compare({ key }).exists()];
        return { conditions, writes: [op.delete(key)], otherwise: [], change: {} };
      }
      if (!more) {
        const known = await this.#context.kv.get(this.#keys.id(id), { signal });
        return known === null ? null : "moved";
      }
      from = `${items.at(-1)!.keyText}\0`;
    }
  }
}

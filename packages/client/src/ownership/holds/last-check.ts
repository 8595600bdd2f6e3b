/**
 * Reads the keys of the holds that end with a `close`, before their lease is revoked. A release
 * would show that a key was gone, but a revocation does not.
 */
import { DEFAULT_TXN_OPS_MAX } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import { op } from "../../etcd/kv/op.ts";
import type { Session } from "../../etcd/session/session.ts";
import type { Entry } from "../mutex/mutex.ts";

/** The default limit of operations in one transaction. Count. */
const KEYS_MAX = DEFAULT_TXN_OPS_MAX;

interface Check {
  readonly entry: Entry;
  readonly onGone: () => void;
}

export class LastChecks {
  readonly #context: ClientContext;
  readonly #checks = new WeakMap<Session, Check[]>();
  /** The revocations that a check has delayed, by the names of their holds. */
  readonly #revocations = new Map<string, Set<Promise<void>>>();

  constructor(context: ClientContext) {
    this.#context = context;
  }

  /** Calls `onGone` if a key of the entry is missing. Requires: its session is being closed. */
  add(entry: Entry, onGone: () => void): void {
    if (this.#context.connection.state === "disconnected") return;
    const checks = this.#checks.getOrInsertComputed(entry.session, () => []);
    checks.push({ entry, onGone });
    entry.session.beforeRevoke((timeoutMs) => {
      this.#remember(entry.session.end(), checks);
      return this.#run(checks, timeoutMs);
    });
  }

  /** The delayed revocations that will free these names. A later `try` must not overtake them. */
  revocationsOf(names: readonly string[]): readonly Promise<void>[] | null {
    if (this.#revocations.size === 0) return null;
    return names.flatMap((name) => [...(this.#revocations.get(name) ?? [])]);
  }

  #remember(revocation: Promise<void>, checks: readonly Check[]): void {
    const names = new Set(checks.flatMap(({ entry }) => entry.names));
    for (const name of names) {
      this.#revocations.getOrInsertComputed(name, () => new Set()).add(revocation);
    }
    void revocation.then(() => {
      for (const name of names) {
        const pending = this.#revocations.get(name)!;
        pending.delete(revocation);
        if (pending.size === 0) this.#revocations.delete(name);
      }
    });
  }

  /** Never rejects. */
  async #run(checks: readonly Check[], timeoutMs: number): Promise<void> {
    const all = checks.flatMap((check) => check.entry.keys.map((key) => ({ ...check, key })));
    const limits = { timeoutMs, hasPriority: true };
    const read = async (part: typeof all): Promise<void> => {
      const { results } = await this.#context.readAll(
        limits,
        ...part.map(({ key }) => op.get(key)),
      );
      for (const [at, { entry, onGone }] of part.entries()) {
        const own = results[at];
        if (own?.createRevision !== entry.createRevision || own.leaseId !== entry.leaseId) onGone();
      }
    };
    const reads: Promise<void>[] = [];
    while (all.length > 0) reads.push(read(all.splice(-KEYS_MAX)));
    await Promise.allSettled(reads);
  }
}

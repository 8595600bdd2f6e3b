import type { Clock, Timer } from "@conclave/base";
import {
  LockLostError,
  type LossReason,
  type Target,
  type Watch,
  type WatchOptions,
} from "@conclave/client";
import { type BegunHold, Client, checkSurplus, Namespace } from "@conclave/client/simulation";
import type { MemberNode } from "@conclave/server/simulation";
import { EventType, WatchCreateRequest, WatchResponse } from "@conclave/wire";
import { simulatedWaitMs } from "./cluster/clock.ts";
import type { Network } from "./cluster/index.ts";
import type { History, WatchRecord } from "./history.ts";

type ClientParts = ConstructorParameters<typeof Client>;

/** A client whose watches record the events that they deliver. */
export class RecordedClient extends Client {
  readonly #name: string;
  readonly #history: History;
  readonly #namespace: Namespace;
  readonly #namespaceText: string;

  constructor(name: string, history: History, parts: ClientParts) {
    super(...parts);
    this.#name = name;
    this.#history = history;
    this.#namespace = new Namespace(parts[1].namespace);
    this.#namespaceText = namespaceTextOf(parts[1]);
  }

  override watch(target: Target, options: WatchOptions = {}): Watch {
    checkSurplus(arguments, 2);
    const watch = super.watch(target, options);
    const history = this.#history;
    const record: WatchRecord = {
      client: this.#name,
      target: JSON.stringify(target),
      covers: coverOf(this.#namespace, target),
      fromRevision: options.from ?? null,
      delivered: [],
      waitingSinceMs: null,
      ...(this.#namespaceText !== "" && { namespace: this.#namespaceText }),
    };
    // A filtered watch cannot be compared with the full list of changes.
    if (options.only === undefined) history.watches.push(record);
    watch.started().then(
      (revision) => {
        record.fromRevision ??= revision + 1;
      },
      () => {},
    );
    const next = watch.next.bind(watch);
    watch.next = async () => {
      record.waitingSinceMs = history.nowMs;
      try {
        const result = await next();
        if (result.done !== true) {
          const { revision } = result.value;
          const key = Buffer.from(this.#namespace.keyOf(result.value.key)).toString();
          record.delivered.push({ revision, key, atMs: history.nowMs });
          history.note(`${this.#name} receives ${result.value.type} ${key} at ${revision}`);
        }
        return result;
      } finally {
        record.waitingSinceMs = null;
      }
    };
    return watch;
  }
}

export function namespaceTextOf({ namespace }: ClientParts[1]): string {
  return Buffer.from(namespace).toString();
}

function coverOf(namespace: Namespace, target: Target): (key: string) => boolean {
  const { key: from, rangeEnd: to } = namespace.rangeOf(target);
  return (key) => {
    const bytes = Buffer.from(key);
    if (to.length === 0) return bytes.equals(from);
    const hasNoEnd = to.length === 1 && to[0] === 0;
    return Buffer.compare(bytes, from) >= 0 && (hasNoEnd || Buffer.compare(bytes, to) < 0);
  };
}

/** Records when a hold begins and ends, and why. */
export function recordHold(
  history: History,
  client: string,
  hold: BegunHold,
  namespace = "",
): void {
  const { names, claim } = hold;
  const fence = hold.fence.revision;
  const record = {
    client,
    names,
    fence,
    fromMs: history.nowMs,
    toMs: Number.POSITIVE_INFINITY,
    end: null as string | null,
    ...(namespace !== "" && { namespace }),
    ...(claim !== undefined && claim.kind !== "exclusive" && { claim }),
  };
  history.holds.push(record);
  history.note(`${client} holds ${names} with fence ${fence}`);
  const lost = hold.ended ?? hold.lost;
  lost.addEventListener(
    "abort",
    () => {
      const reason: unknown = lost.reason;
      const end: LossReason | "released" =
        reason instanceof LockLostError ? reason.reason : "released";
      record.toMs = history.nowMs;
      record.end = end;
      history.note(`${client} no longer holds ${names} with fence ${fence}: ${end}`);
    },
    { once: true },
  );
}

/** The default wall-clock time at which a simulation starts. */
const EPOCH_MS = Date.UTC(2026, 0, 1);

/**
 * The process of a simulated client. While it is paused, its timers and messages are held; they are delivered in order when it resumes.
 * Its clock keeps running, as a monotonic clock does.
 */
export class SimulatedProcess implements Clock {
  readonly name: string;
  /** Its machine's wall-clock time at the start of the simulation. Ms since 1970. */
  #epochMs = EPOCH_MS;
  readonly #clock: Clock;
  readonly #network: Network;
  readonly #checks = new Set<() => void>();

  constructor(name: string, clock: Clock, network: Network) {
    this.name = name;
    this.#clock = clock;
    this.#network = network;
  }

  get isStopped(): boolean {
    return this.#network.isStopped(this.name);
  }

  nowMs(): number {
    return this.#clock.nowMs();
  }

  /** Its machine's wall-clock time. */
  get wallMs(): number {
    return this.#epochMs + this.#clock.nowMs();
  }

  set wallMs(nowMs: number) {
    this.#epochMs = nowMs - this.#clock.nowMs();
  }

  setTimer(delayMs: number, callback: () => void): Timer {
    let isCancelled = false;
    const fire = (): void => {
      if (isCancelled) return;
      this.#checkAll();
      callback();
    };
    const waitMs = simulatedWaitMs(delayMs);
    const timer = this.#clock.setTimer(waitMs, () => this.#network.whenRunning(this.name, fire));
    return {
      cancel: () => {
        isCancelled = true;
        timer.cancel();
      },
    };
  }

  stop(): void {
    this.#network.stop(this.name);
  }

  goOn(): void {
    this.#checkAll();
    this.#network.goOn(this.name);
  }

  /** Implements `Runtime.beforeContinuations`: the checks run first after a pause. */
  readonly beforeContinuations = (check: () => void): (() => void) => {
    this.#checks.add(check);
    return () => this.#checks.delete(check);
  };

  #checkAll(): void {
    for (const check of [...this.#checks]) check();
  }
}

const EVERYTHING = Uint8Array.of(0);

/** Records each change to the store once, from whichever member applies it first. */
export class StoreRecorder {
  readonly #history: History;
  #lastRevision = 1;

  constructor(history: History) {
    this.#history = history;
  }

  /** Call after a wipe. Revisions are then reused for other changes, so the recorded changes and watches are cleared. */
  reset(): void {
    this.#lastRevision = 1;
    this.#history.changes.length = 0;
    this.#history.watches.length = 0;
  }

  follow(node: MemberNode): void {
    const stream = node.state.machine.watchHub.openStream({
      send: (...pieces) => {
        this.#onResponse(WatchResponse.decode(Buffer.concat(pieces)));
        return true;
      },
    });
    const startRevision = this.#lastRevision + 1;
    const range = { key: EVERYTHING, rangeEnd: EVERYTHING, startRevision };
    stream.create(WatchCreateRequest.create(range));
  }

  #onResponse({ events }: WatchResponse): void {
    const known = this.#lastRevision;
    for (const { kv, type } of events) {
      if (kv === null || kv.modRevision <= known) continue;
      const key = textOf(kv.key);
      const value = type === EventType.DELETE ? null : textOf(kv.value);
      const { modRevision: revision } = kv;
      this.#history.changes.push({ atMs: this.#history.nowMs, revision, key, value });
      this.#history.note(
        `the store ${value === null ? "deletes" : "writes"} ${key} at ${revision}`,
      );
      this.#lastRevision = revision;
    }
  }
}

function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}

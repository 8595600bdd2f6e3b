import { assert, byteStringOf, TransientMap } from "@conclave/base";
import { bytesToSend } from "../../etcd/kv/keys.ts";
import { untilEvent } from "../../etcd/watch/until-event.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { Runtime } from "../../support/runtime/runtime.ts";
import type { StoredEntry } from "../mutex/entry.ts";
import type { SeenEntry } from "../mutex/order.ts";

/**
 * The maximum number of one client's tasks that wait for one name. Beyond it, a task is refused
 * with LOCAL_QUEUE_FULL.
 */
export const LOCAL_WAITERS_MAX = 10_000;
/**
 * Tasks of one client that may be in the server's queue of one name at a time. The others wait
 * locally.
 */
export const LOCAL_SLOTS = 8;

type Checks = Pick<Runtime, "checkAfterStep">;

/** The local queues of one client. */
export class LocalQueues {
  readonly #queues = new TransientMap<string, LocalQueue>();
  readonly #runtime: Checks;

  constructor({ runtime }: { readonly runtime: Checks }) {
    this.#runtime = runtime;
  }

  /** The queue of a name. Use it immediately: an idle queue is dropped. */
  of(name: string): LocalQueue {
    const known = this.#queues.get(name);
    if (known !== undefined) return known;
    const queue = new LocalQueue(name, this.#queues, this.#runtime);
    this.#queues.set(name, queue);
    return queue;
  }

  /** Whether a task of this client has a slot for the name. */
  isInUse(name: string): boolean {
    const queue = this.#queues.get(name);
    return queue !== undefined && queue.freeSlots < LOCAL_SLOTS;
  }

  /** Whether a task of this client waits for a slot. */
  hasWaiters(name: string): boolean {
    return this.#queues.get(name)?.hasWaiters ?? false;
  }

  /**
   * The ticket whose entry is `seen` in the queue of `name`. Entries of other names do not count:
   * the holder of `order/42` blocks `order`, but cannot hand it over.
   */
  find(name: string, seen: Omit<SeenEntry, "claim">): Ticket | undefined {
    return this.#queues.get(name)?.find(seen);
  }
}

/**
 * The tasks of one client that want one name. Only a few of them have entries at the server
 * (failure mode 16); the others wait here. A task that releases gives its slot to the next, which
 * queues behind the waiters of other clients, so no client monopolises a lock.
 */
export class LocalQueue {
  /**
   * The tickets that have not ended, in order. They are arrays, because a queue is created for
   * every uncontended lock, and sets cost more.
   */
  readonly #active: Ticket[] = [];
  readonly #waiting: Ticket[] = [];
  /** The last ticket to hand over. The next task may look for it only after it has ended. */
  #handedOver: Ticket | undefined;
  #freeSlots = LOCAL_SLOTS;
  readonly #name: string;
  readonly #table: TransientMap<string, LocalQueue>;
  readonly #runtime: Checks;
  readonly #listeners: (() => void)[] = [];

  constructor(name: string, table: TransientMap<string, LocalQueue>, runtime: Checks) {
    this.#name = name;
    this.#table = table;
    this.#runtime = runtime;
  }

  get freeSlots(): number {
    return this.#freeSlots;
  }

  get hasWaiters(): boolean {
    return this.#waiting.length > 0;
  }

  /**
   * Appends a ticket, which has to be ended.
   * @param slots 1 to queue next to other tasks at the server and take over from them;
   *   {@link LOCAL_SLOTS} to be there alone
   * @throws ConclaveError LOCAL_QUEUE_FULL
   */
  join(slots: number): Ticket {
    if (this.#waiting.length >= LOCAL_WAITERS_MAX) {
      const message = `${LOCAL_WAITERS_MAX} tasks of this client are already waiting for ${JSON.stringify(this.#name)}`;
      throw new ConclaveError("LOCAL_QUEUE_FULL", "not-applied", message);
    }
    const ticket = new Ticket(this, slots);
    this.#waiting.push(ticket);
    this.#assignSlots();
    if (ticket.state === "waiting") for (const listener of [...this.#listeners]) listener();
    return ticket;
  }

  /**
   * Waits until no earlier task has a slot.
   * @throws the signal's reason; ConclaveError LOCAL_QUEUE_FULL
   */
  async enter(signal: AbortSignal): Promise<Ticket> {
    const ticket = this.join(LOCAL_SLOTS);
    if (ticket.state === "waiting") await ticket.untilChanged(signal).catch(() => {});
    if (signal.aborted) ticket.end();
    signal.throwIfAborted();
    return ticket;
  }

  /** Calls back whenever a task starts to wait, immediately if one is waiting. */
  onWaiting(callback: () => void): { close(): void } {
    this.#listeners.push(callback);
    if (this.#waiting.length > 0) callback();
    const close = (): void => {
      if (remove(this.#listeners, callback)) this.#assignSlots();
    };
    return { close };
  }

  find(seen: Omit<SeenEntry, "claim">): Ticket | undefined {
    if (this.#handedOver?.hasEntry(seen)) return this.#handedOver;
    return this.#active.find((ticket) => ticket.hasEntry(seen));
  }

  /** The active ticket directly before this one. */
  before(ticket: Ticket): Ticket | null {
    const at = this.#active.indexOf(ticket);
    return at > 0 ? this.#active[at - 1]! : null;
  }

  /** Only for {@link Ticket}. Takes back the slots of an active ticket. */
  returnSlots(slots: number): void {
    this.#freeSlots += slots;
    assert(this.#freeSlots <= LOCAL_SLOTS, "slots are returned once");
    this.#assignSlots();
  }

  /** Only for {@link Ticket}. @returns false if the ticket had been removed before */
  remove(ticket: Ticket): boolean {
    const wasHere = remove(ticket.state === "waiting" ? this.#waiting : this.#active, ticket);
    if (wasHere && ticket.state === "handed-over") this.#handedOver = ticket;
    return wasHere;
  }

  /**
   * Gives free slots to the waiting tickets in order, so that none overtakes one that needs more.
   * Drops the queue if it is idle.
   */
  #assignSlots(): void {
    while (this.#waiting.length > 0 && this.#waiting[0]!.slots <= this.#freeSlots) {
      const ticket = this.#waiting.shift()!;
      this.#freeSlots -= ticket.slots;
      this.#active.push(ticket);
      ticket.setState("ready");
    }
    if (this.#isIdle) this.#table.delete(this.#name);
    this.#runtime.checkAfterStep?.(this);
  }

  get #isIdle(): boolean {
    return this.#active.length + this.#listeners.length === 0;
  }

  assertInvariants(): void {
    const usedSlots = this.#active.reduce((sum, { slots }) => sum + slots, 0);
    assert(usedSlots + this.#freeSlots === LOCAL_SLOTS, "every slot is free or has one ticket");
    assert(this.#freeSlots >= 0, "no more tickets are active than there are slots");
    const [next] = this.#waiting;
    assert(next === undefined || next.slots > this.#freeSlots, "no task waits for a free slot");
    const isListed = this.#table.get(this.#name) === this;
    assert(isListed !== this.#isIdle, "a queue is in the table exactly while it is in use");
    for (const { state, entry } of this.#active) {
      assert(state !== "waiting" && state !== "ended", "an active ticket is in progress");
      assert(state !== "queued" || entry!.createRevision > 0, "a queued ticket has an entry");
    }
  }
}

/**
 * - `waiting`: it has no slot
 * - `ready`: it has its slots, and its entry has not been requested, or has to be requested again
 * - `sent`: the request has no response yet
 * - `queued`: its entry is in the server's queue
 * - `handed-over`: it has held the lock, and none of its guarded writes can still be applied
 * - `ended`: it is over in any other way
 */
type TicketState = "waiting" | "ready" | "sent" | "queued" | "handed-over" | "ended";

const NEXT_STATES: Readonly<Record<TicketState, readonly TicketState[]>> = {
  waiting: ["ready", "ended"],
  ready: ["sent", "ended"],
  sent: ["queued", "ready", "ended"],
  queued: ["handed-over", "ended"],
  "handed-over": [],
  ended: [],
};

type TicketEntry = Pick<StoredEntry, "keys" | "createRevision">;

/**
 * One task in a local queue, from before its entry is requested until the entry has left the
 * server's queue.
 */
export class Ticket {
  #state: TicketState = "waiting";
  #slots: number;
  #entry: TicketEntry | null = null;
  #sentAtMs = 0;
  readonly #queue: LocalQueue;
  readonly #listeners: (() => void)[] = [];

  constructor(queue: LocalQueue, slots: number) {
    this.#queue = queue;
    this.#slots = slots;
  }

  get state(): TicketState {
    return this.#state;
  }

  get isOver(): boolean {
    return this.#state === "handed-over" || this.#state === "ended";
  }

  /** The slots that it needs or has; 0 once it has returned them. */
  get slots(): number {
    return this.#slots;
  }

  /** Null until it is requested. */
  get entry(): TicketEntry | null {
    return this.#entry;
  }

  /** When the entry was last requested, on the client's clock. */
  get sentAtMs(): number {
    assert(this.#entry !== null, "the entry has been requested");
    return this.#sentAtMs;
  }

  /** The task before it, while that one's entry is not known to be in the server's queue. */
  get previous(): Ticket | null {
    const ticket = this.#queue.before(this);
    if (ticket === null || ticket.slots === 0) return null;
    return ticket.state === "ready" || ticket.state === "sent" ? ticket : null;
  }

  /** Keys are reused, but a key and its create revision are unique. */
  hasEntry({ key, createRevision }: Omit<SeenEntry, "claim">): boolean {
    if (this.#entry?.createRevision !== createRevision) return false;
    return byteStringOf(bytesToSend(this.#entry.keys[0]!)) === key;
  }

  /** Records that the request for its entry is about to be sent. */
  send(entry: TicketEntry, sentAtMs: number): void {
    this.#entry = entry;
    this.#sentAtMs = sentAtMs;
    this.setState("sent");
  }

  /** Every change of state happens here. A ticket that is over stays as it is. */
  setState(state: TicketState): void {
    if (this.isOver) return;
    assert(NEXT_STATES[this.#state].includes(state), "a ticket skips no state");
    this.#state = state;
    if (this.#listeners.length === 0) return;
    for (const listener of this.#listeners.splice(0)) listener();
  }

  /** @throws the signal's reason */
  untilChanged(signal: AbortSignal): Promise<void> {
    return untilEvent(signal, (resolve) => {
      this.#listeners.push(resolve);
      return [{ close: () => remove(this.#listeners, resolve) }];
    });
  }

  /** Frees its slots for other tasks. Idempotent. */
  leave(): void {
    assert(this.#state !== "waiting", "only an active ticket has slots to free");
    const slots = this.#slots;
    this.#slots = 0;
    if (slots > 0) this.#queue.returnSlots(slots);
  }

  /** Ends the ticket once its entry has left the server's queue. Idempotent. */
  end(): void {
    if (!this.#queue.remove(this)) return;
    const slots = this.#state === "waiting" ? 0 : this.#slots;
    this.#slots = 0;
    this.setState("ended");
    // Even without slots to return, the ticket may have kept smaller requests waiting.
    this.#queue.returnSlots(slots);
  }
}

function remove<T>(list: T[], one: T): boolean {
  const at = list.indexOf(one);
  if (at === -1) return false;
  if (at === list.length - 1) list.pop();
  else list.splice(at, 1);
  return true;
}

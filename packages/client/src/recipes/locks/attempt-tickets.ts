import { compare } from "../../etcd/kv/compare.ts";
import type { Acquisition } from "../../ownership/acquisition/acquisition.ts";
import type { Hold } from "../../ownership/holds/hold.ts";
import type { Entry } from "../../ownership/mutex/mutex.ts";
import { LocalQueues, type Ticket } from "../../ownership/waiting/local-queue.ts";
import { awaitedHolds } from "./task-holds.ts";

const NO_HOLDS: readonly Hold[] = [];

/** The tickets of one attempt, which order it among the other tasks of its client. */
export class AttemptTickets {
  /** The locks whose bodies were found to await the task while it waited locally. */
  awaitedHolds: readonly Hold[] = NO_HOLDS;
  readonly #acquisition: Acquisition;
  readonly #names: readonly string[];
  /** One for each name that it has joined so far. */
  readonly #tickets: Ticket[] = [];
  #slots = 0;

  constructor(acquisition: Acquisition, names: readonly string[]) {
    this.#acquisition = acquisition;
    this.#names = names;
  }

  /** Its only ticket, if it queues next to other tasks of this client and takes over from them. */
  get forHandover(): Ticket | undefined {
    return this.#slots === 1 ? this.#tickets[0] : undefined;
  }

  /**
   * Joins the local queue of each name, one after the other. The names are sorted, so two tasks
   * cannot wait for each other's slots.
   * @returns null if there is no need to wait
   * @throws ConclaveError LOCAL_QUEUE_FULL
   */
  join(slots: number): Promise<void> | null {
    this.#slots = slots;
    const queues = this.#acquisition.context.singleton(LocalQueues);
    while (this.#tickets.length < this.#names.length) {
      const ticket = queues.of(this.#names[this.#tickets.length]!).join(slots);
      this.#tickets.push(ticket);
      if (ticket.state === "waiting") return this.#joinRestAfter(ticket);
    }
    return null;
  }

  async #joinRestAfter(ticket: Ticket): Promise<void> {
    const { context, signal } = this.#acquisition;
    this.#acquisition.onWaitingForOthers();
    const ready = ticket.untilChanged(signal);
    this.awaitedHolds = await awaitedHolds(context, ready);
    // A wait inside a client is invisible to deadlock detection, so a task that holds other locks
    // gives up its tickets, and waits at the server instead.
    const holdsOthers = this.awaitedHolds.length > 0;
    if (holdsOthers) for (const each of this.#tickets.splice(0)) each.end();
    await ready;
    const rest = holdsOthers ? null : this.join(this.#slots);
    if (rest !== null) await rest;
  }

  /** Records that the request for the entry is about to be sent. */
  onSending(entry: Entry): void {
    this.forHandover?.send(entry, entry.context.runtime.clock.nowMs());
  }

  /** Creates the entry behind those of the earlier tasks. */
  createInOrder(entry: Entry): Promise<unknown> {
    const ticket = this.forHandover;
    this.#acquisition.checkDeadline();
    if (ticket?.previous) return this.#createAfterPrevious(entry, ticket);
    this.onSending(entry);
    return entry.create(this.#acquisition.signal);
  }

  /**
   * A Conclave server applies requests in the order in which they were sent, so the first request
   * follows the previous task's at once, on the condition that that task's key exists. etcd handles
   * each request on its own thread, so there it waits for the previous response.
   */
  async #createAfterPrevious(entry: Entry, ticket: Ticket): Promise<void> {
    const { context, signal } = this.#acquisition;
    for (let mayFollow = context.transport.server.isConclave; ; mayFollow = false) {
      while (mustWait(ticket, mayFollow)) await ticket.previous!.untilChanged(signal);
      this.#acquisition.checkDeadline();
      const key = ticket.previous?.entry?.keys[0];
      this.onSending(entry);
      await entry.create(signal, key === undefined ? [] : [compare({ key }).exists()]);
      if (entry.createRevision > 0) return;
      ticket.setState("ready");
    }
  }

  /** Lets the next tasks request their entries. */
  leave(): void {
    for (const ticket of this.#tickets) ticket.leave();
  }

  end(): void {
    for (const ticket of this.#tickets) ticket.end();
  }
}

/** @param mayFollow whether it is enough that the previous task has sent its request */
function mustWait({ previous }: Ticket, mayFollow: boolean): boolean {
  if (previous === null) return false;
  return !mayFollow || previous.state !== "sent";
}

import type { Clock, Timer } from "@conclave/base";

/** The resolution of deadlines. */
export const DEADLINE_TICK_MS = 8;
const SLOTS = 1024;

/** An item with a deadline. The {@link DeadlineWheel} owns `nextExpiring`, `previousExpiring` and `expirySlot`. */
export interface Expiring {
  /** Monotonic ms. */
  deadlineMs: number;
  onDeadline(): void;
  nextExpiring: Expiring | null;
  previousExpiring: Expiring | null;
  /** The item's slot in the wheel, or -1. */
  expirySlot: number;
}

/**
 * A timing wheel (Varghese and Lauck, 1987) for the deadlines of many short calls. Adding and removing do not allocate. It uses a single
 * timer, which is not rearmed when the wheel is empty.
 */
export class DeadlineWheel {
  readonly #clock: Clock;
  readonly #slots: (Expiring | null)[] = new Array<Expiring | null>(SLOTS).fill(null);
  #count = 0;
  /** The next tick to process. */
  #tick = 0;
  #timer: Timer | null = null;
  /** The tick that the timer is set for, Infinity without one. */
  #armedTick = Number.POSITIVE_INFINITY;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get size(): number {
    return this.#count;
  }

  add(item: Expiring): void {
    if (this.#count === 0) this.#tick = Math.floor(this.#clock.nowMs() / DEADLINE_TICK_MS);
    const tick = Math.max(this.#tick, Math.ceil(item.deadlineMs / DEADLINE_TICK_MS));
    const slot = tick % SLOTS;
    const head = this.#slots[slot]!;
    item.expirySlot = slot;
    item.previousExpiring = null;
    item.nextExpiring = head;
    if (head !== null) head.previousExpiring = item;
    this.#slots[slot] = item;
    this.#count += 1;
    if (tick < this.#armedTick) this.#arm(Math.min(tick, this.#tick + SLOTS));
  }

  remove(item: Expiring): void {
    if (item.expirySlot < 0) return;
    const { nextExpiring: next, previousExpiring: previous } = item;
    if (previous === null) this.#slots[item.expirySlot] = next;
    else previous.nextExpiring = next;
    if (next !== null) next.previousExpiring = previous;
    item.expirySlot = -1;
    item.nextExpiring = null;
    item.previousExpiring = null;
    this.#count -= 1;
  }

  /**
   * Cancels the timer if the wheel is empty. Call this on shutdown, because the timer may keep the process alive. Otherwise it is cheaper
   * to let the timer fire.
   */
  rest(): void {
    if (this.#count > 0) return;
    this.#timer?.cancel();
    this.#timer = null;
    this.#armedTick = Number.POSITIVE_INFINITY;
  }

  #arm(tick: number): void {
    this.#timer?.cancel();
    this.#armedTick = tick;
    const delayMs = tick * DEADLINE_TICK_MS - this.#clock.nowMs();
    this.#timer = this.#clock.setTimer(delayMs, () => {
      this.#timer = null;
      this.#armedTick = Number.POSITIVE_INFINITY;
      this.#advance();
      this.#armForNext();
    });
  }

  /** Sets the timer for the next non-empty slot, even if its items are due in a later revolution. */
  #armForNext(): void {
    if (this.#count === 0) return;
    let tick = this.#tick;
    while (this.#slots[tick % SLOTS] === null) tick += 1;
    // A callback may have added an item, and so have set the timer for a later slot.
    if (tick < this.#armedTick) this.#arm(tick);
  }

  #advance(): void {
    const nowMs = this.#clock.nowMs();
    const current = Math.floor(nowMs / DEADLINE_TICK_MS);
    // After a long pause, visit each slot once, not once per missed revolution.
    const from = Math.max(this.#tick, current - SLOTS + 1);
    const due: Expiring[] = [];
    for (let tick = from; tick <= current; tick += 1) {
      for (let item = this.#slots[tick % SLOTS] ?? null; item !== null; item = item.nextExpiring) {
        if (item.deadlineMs <= nowMs) due.push(item);
      }
    }
    this.#tick = current + 1;
    for (const item of due) {
      // An earlier callback may have ended this call.
      if (item.expirySlot < 0) continue;
      this.remove(item);
      item.onDeadline();
    }
  }
}

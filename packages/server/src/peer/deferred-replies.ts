import type { Clock } from "@conclave/base";
import type { UnaryCall } from "@conclave/rpc";
import { sealFrame } from "./peer-frame.ts";

/** How long a reply may wait. Milliseconds. */
export const REPLY_DELAY_MS = 50;
/** This many waiting replies are sent at once. Count. */
export const DEFERRED_REPLIES_MAX = 32;

const NOTHING = sealFrame(new Uint8Array(0));

/** Sends the empty replies that no caller waits for together, so that each does not cost a write and a wake-up of the caller. */
export class DeferredReplies {
  readonly #clock: Clock;
  readonly #calls: UnaryCall[] = [];
  #isTimerSet = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(call: UnaryCall): void {
    if (this.#calls.push(call) >= DEFERRED_REPLIES_MAX) this.#replyToAll();
    if (this.#isTimerSet) return;
    this.#isTimerSet = true;
    this.#clock.setTimer(REPLY_DELAY_MS, () => {
      this.#isTimerSet = false;
      this.#replyToAll();
    });
  }

  #replyToAll(): void {
    for (const call of this.#calls.splice(0)) call.reply(NOTHING);
  }
}

import type { Clock, Timer } from "@conclave/base";

interface Handle {
  unref?(): unknown;
}

/**
 * The sockets of one client, and the timers with which it keeps its sessions and watches going.
 * They keep the process alive until {@link unref}. A call has timers of its own.
 */
export class Upkeep {
  readonly #handles = new Set<Handle>();
  #isUnreferenced = false;

  readonly addSocket = (
    socket: Handle & { once(event: "close", on: () => void): unknown },
  ): void => {
    this.#add(socket);
    socket.once("close", () => this.#handles.delete(socket));
  };

  /** A clock like `clock`, whose timers belong to this. */
  clockOf(clock: Clock): Clock {
    const setTimer = (delayMs: number, callback: () => void, isSkippable?: boolean): Timer => {
      const fire = (): void => {
        this.#handles.delete(timer);
        callback();
      };
      const timer = clock.setTimer(delayMs, fire, isSkippable);
      this.#add(timer);
      const cancel = (): void => {
        this.#handles.delete(timer);
        timer.cancel();
      };
      return { cancel };
    };
    return { nowMs: () => clock.nowMs(), setTimer };
  }

  /** From now on, the process may exit in spite of them. */
  unref(): void {
    this.#isUnreferenced = true;
    for (const handle of this.#handles) handle.unref?.();
    this.#handles.clear();
  }

  #add(handle: Handle): void {
    if (this.#isUnreferenced) handle.unref?.();
    else this.#handles.add(handle);
  }
}

/** The package's manifest does not export its type declarations. These cover what the tests use. */
declare module "redlock" {
  import type { Redis } from "ioredis";

  interface Settings {
    readonly retryCount?: number;
    /** ms. */
    readonly retryDelay?: number;
    /** ms. */
    readonly retryJitter?: number;
  }

  interface HeldLock {
    release(): Promise<unknown>;
  }

  export default class Redlock {
    constructor(clients: Iterable<Redis>, settings?: Settings);
    acquire(resources: string[], durationMs: number): Promise<HeldLock>;
    using<T>(
      resources: string[],
      durationMs: number,
      routine: (signal: AbortSignal) => Promise<T>,
    ): Promise<T>;
  }
}

/// <reference path="../../bundle/script.d.ts" />

import { access } from "node:fs";
import { Worker } from "node:worker_threads";
import { assert } from "@conclave/base";
import { DIRECT_BYTES_MAX } from "./direct-file.ts";
import script from "./disk-thread-main.ts?script";
import {
  type CallMessage,
  Cell,
  Request,
  type ResultMessage,
  type SharedMemory,
  Waiter,
} from "./disk-thread-protocol.ts";
import { type FileCalls, poolCalls } from "./file-calls.ts";

/** The log's largest usual group. A longer write is short, and its caller continues it. Bytes. */
export const WRITE_BYTES_MAX = 4 * 1024 * 1024 + 4096;
assert(WRITE_BYTES_MAX >= DIRECT_BYTES_MAX, "a full group must be one write");
/** The event loop waits for a write of at most this size, for at most this time. */
const BLOCKING = { bytesMax: 8 * 1024, msMax: 1 } as const;
/** A pool that takes longer for an empty job is busy. Milliseconds. */
const POOL_IDLE_MS_MAX = 10;

/** A call that has not completed. */
interface PendingCall {
  /** Gives the call to the thread. */
  readonly start: () => void;
  readonly inPool: () => Promise<unknown>;
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/**
 * Makes file system calls on a thread of its own. Node's thread pool is shared with the
 * application, whose hashing or compression would otherwise delay every commit.
 *
 * The thread makes one call at a time, and a second thread would cost too much memory. A concurrent
 * call, such as the write of a vote beside that of the log, therefore goes to the pool if that is
 * idle, and otherwise waits for the thread. Without a thread, all calls go to the pool.
 */
export class DiskThread {
  readonly calls: FileCalls = {
    open: (...args) => this.#call("open", args),
    close: (...args) => this.#call("close", args),
    write: (descriptor, bytes, offset) =>
      this.#submit(
        () => this.#startWrite(descriptor, bytes, offset),
        () => poolCalls.write(descriptor, bytes, offset),
      ),
    fdatasync: (...args) => this.#call("fdatasync", args),
    fsync: (...args) => this.#call("fsync", args),
    rename: (...args) => this.#call("rename", args),
    unlink: (...args) => this.#call("unlink", args),
    readdir: (...args) => this.#call("readdir", args),
    statfs: (...args) => this.#call("statfs", args),
  };
  readonly #memory = sharedMemory();
  /** Null if it could not be started, or has ended. */
  #worker: Worker | null = null;
  /** What the thread is doing; null if it is idle. */
  #running: PendingCall | "starting" | null = "starting";
  /**
   * Bounded by the callers, each of which awaits its call: the log, its segments and a few files.
   */
  readonly #waiting: PendingCall[] = [];
  #isTestingPool = false;
  #isClosed = false;

  /** @param onFailure the thread cannot be used, so calls go to the pool from now on */
  constructor(onFailure: (error: Error) => void) {
    try {
      this.#worker = startWorker(this.#memory);
    } catch (error) {
      onFailure(error as Error);
      return;
    }
    this.#worker.on("message", (result: ResultMessage) => this.#complete(result));
    this.#worker.on("error", (error: Error) => {
      this.#worker = null;
      // The call may have taken effect, so it must not be repeated.
      if (this.#running !== "starting") this.#running?.reject(error);
      this.#moveToPool();
      onFailure(error);
    });
  }

  /** Ends the thread once it has completed the calls made so far. Later calls go to the pool. */
  close(): void {
    this.#isClosed = true;
    if (this.#running === null) this.#startNext();
  }

  #call<Result>(name: CallMessage["name"], args: readonly unknown[]): Promise<Result> {
    const start = (): void => {
      this.#worker?.postMessage({ name, args } satisfies CallMessage);
      this.#wake(Request.message);
    };
    return this.#submit(start, () => Reflect.apply(poolCalls[name], poolCalls, args));
  }

  #submit<Result>(start: () => void, inPool: () => Promise<Result>): Promise<Result> {
    if (this.#worker === null) return inPool();
    return new Promise((resolve, reject) => {
      this.#waiting.push({ start, inPool, resolve: resolve as PendingCall["resolve"], reject });
      if (this.#running === null) this.#startNext();
      else this.#testPool();
    });
  }

  /** Requires: the thread is idle. It keeps the process alive only while it has a call. */
  #startNext(): void {
    const next = this.#waiting.shift();
    this.#running = next ?? null;
    if (next !== undefined) {
      this.#worker?.ref();
      next.start();
    } else if (this.#isClosed) {
      void this.#worker?.terminate();
      this.#worker = null;
    } else this.#worker?.unref();
  }

  /**
   * On a fast disk, waking the event loop takes about as long as a small write. The loop therefore
   * waits for such a write, but so briefly that a disk that has become slow delays no heartbeat.
   */
  #startWrite(descriptor: number, all: Uint8Array, offset: number): void {
    const { cells } = this.#memory;
    const bytes = all.subarray(0, WRITE_BYTES_MAX);
    const isDiskFast = cells[Cell.tookUs]! < 1_000 * BLOCKING.msMax;
    const isBlocking = isDiskFast && bytes.length <= BLOCKING.bytesMax;
    this.#memory.bytes.set(bytes);
    this.#memory.offset[0] = offset;
    cells[Cell.descriptor] = descriptor;
    cells[Cell.length] = bytes.length;
    cells[Cell.waiter] = isBlocking ? Waiter.blocked : Waiter.none;
    this.#wake(Request.write);
    if (!isBlocking) return;
    Atomics.wait(cells, Cell.waiter, Waiter.blocked, BLOCKING.msMax);
    const waiter = Atomics.exchange(cells, Cell.waiter, Waiter.none);
    if (waiter === Waiter.answered) this.#complete({ value: cells[Cell.length] });
  }

  #wake(request: number): void {
    Atomics.store(this.#memory.cells, Cell.request, request);
    Atomics.notify(this.#memory.cells, Cell.request);
  }

  #complete(result: ResultMessage): void {
    const call = this.#running;
    if (call !== "starting") {
      if ("value" in result) call?.resolve(result.value);
      else call?.reject(Object.assign(new Error(result.message), result.properties));
    }
    this.#startNext();
  }

  /** A call cannot be taken back from the pool, so an empty job goes first. */
  #testPool(): void {
    if (this.#isTestingPool) return;
    this.#isTestingPool = true;
    const sentMs = performance.now();
    access("", () => {
      this.#isTestingPool = false;
      if (performance.now() - sentMs <= POOL_IDLE_MS_MAX) this.#moveToPool();
      else if (this.#waiting.length > 0) this.#testPool();
    });
  }

  #moveToPool(): void {
    for (const { inPool, resolve, reject } of this.#waiting.splice(0))
      inPool().then(resolve, reject);
  }
}

function startWorker(workerData: SharedMemory): Worker {
  return new Worker(script, {
    eval: true,
    name: "conclave-disk",
    workerData,
    // The application's preloaded modules and its output have no use here.
    execArgv: [],
    env: {},
    stdout: true,
    stderr: true,
    // Descriptors may be closed in the pool, and must outlive the thread.
    trackUnmanagedFds: false,
    resourceLimits: { maxYoungGenerationSizeMb: 1 },
  });
}

/** V8 page-aligns growable buffers. Pages that are never written take no memory. */
function sharedMemory(): SharedMemory {
  const Growable = SharedArrayBuffer as new (
    sizeBytes: number,
    options: { readonly maxByteLength: number },
  ) => SharedArrayBuffer;
  const buffer = new Growable(WRITE_BYTES_MAX, { maxByteLength: WRITE_BYTES_MAX });
  const cellsBytes = Object.keys(Cell).length * Int32Array.BYTES_PER_ELEMENT;
  return {
    cells: new Int32Array(new SharedArrayBuffer(cellsBytes)),
    offset: new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT)),
    bytes: new Uint8Array(buffer, 0, WRITE_BYTES_MAX),
  };
}

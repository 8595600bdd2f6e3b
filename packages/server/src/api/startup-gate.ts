import type { Clock, StatusCode } from "@conclave/base";
import type { ServerStream, ServerStreamHandler, StreamOpener, UnaryHandler } from "@conclave/rpc";
import type { EtcdError } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { CatchUp } from "../member/readiness/catch-up.ts";
import { failWith } from "./answers.ts";
import { HeldStream, IGNORING } from "./held-stream.ts";
import type { Layer } from "./method-registry.ts";
import type { ClientMethod } from "./method-table.ts";
import {
  isFromGo,
  isSerializable,
  requiresLeader,
  retryElsewhere,
  wantsCurrent,
} from "./move-client.ts";

/** How long a call is held if its client will retry on another member. It keeps such clients from spinning. Milliseconds. */
const BRIEF_HOLD_MS = 100;
/** Memory for held calls; further calls are refused at once. Bytes. */
export const HELD_BYTES_MAX = 64 * 1024 * 1024;
/** What a held call counts for, in addition to its request. Bytes. */
const CALL_BYTES = 1024;

type Call = Pick<ServerStream, "metadata" | "deadlineMs">;

interface HeldCall {
  readonly call: Call;
  readonly untilMs: number;
  readonly sizeBytes: number;
  /** Null: serve the call. */
  readonly release: (refusal: EtcdError | null) => void;
}

export interface StartupGateOptions {
  readonly catchUp: Pick<CatchUp, "done" | "isDone" | "hasState" | "lacksUsers" | "check">;
  /** Whether the member refuses all calls for another reason, which clients should see. */
  readonly isRefusing: () => boolean;
  readonly clock: Clock;
  /** The longest that a call is held. Milliseconds. */
  readonly holdMsMax: number;
}

/**
 * Keeps calls away from a member that has not caught up since it started. Its writes would time out with an unknown outcome, and a new
 * member does not know the users yet. A call is held for a limited time, then refused with an error that means "not applied".
 *
 * etcd accepts no connection until it is ready. That would prevent saving a snapshot from a member without a majority.
 */
export class StartupGate implements Layer {
  readonly #o: StartupGateOptions;
  readonly #held = new Set<HeldCall>();
  #heldBytes = 0;

  constructor(options: StartupGateOptions) {
    this.#o = options;
    void options.catchUp.done.then(() => {
      for (const held of this.#held) this.#release(held, null);
    });
  }

  /** Refuses the calls that were held until `nowMs` or earlier. */
  expire(nowMs: number): void {
    for (const held of this.#held) {
      if (held.untilMs <= nowMs) this.#release(held, retryElsewhere(held.call.metadata));
    }
  }

  wrapUnary(handler: UnaryHandler, method: ClientMethod): UnaryHandler {
    return (call, message) => {
      if (this.#canServe(method, message)) return handler(call, message);
      const owned = Uint8Array.from(message);
      this.#hold(call, owned.length, (refusal) => {
        if (refusal !== null) failWith(call, refusal);
        else if (call.cancelled) failWith(call, EtcdErrors.requestCanceled);
        else handler(call, owned);
      });
    };
  }

  wrapStream(opener: StreamOpener, method: ClientMethod): StreamOpener {
    return (stream) => {
      if (this.#canServe(method, null)) return opener(stream);
      const released = new Promise<EtcdError | null>((resolve) => this.#hold(stream, 0, resolve));
      const opening = released.then((refusal): ServerStreamHandler => {
        if (refusal === null) return opener(stream);
        stream.end(refusal.code as StatusCode, refusal.message);
        return IGNORING;
      });
      return new HeldStream(stream, opening);
    };
  }

  #canServe({ path, startupNeeds }: ClientMethod, message: Uint8Array | null): boolean {
    const { catchUp, isRefusing } = this.#o;
    if (catchUp.isDone || startupNeeds === "nothing") return true;
    if (catchUp.lacksUsers) return false;
    if (isRefusing() || startupNeeds === "users") return true;
    if (!catchUp.hasState) return false;
    return startupNeeds === "own-state" || (message !== null && isSerializable(path, message));
  }

  #hold(call: Call, requestBytes: number, release: HeldCall["release"]): void {
    const { catchUp, clock, holdMsMax } = this.#o;
    const sizeBytes = CALL_BYTES + requestBytes;
    if (this.#heldBytes + sizeBytes > HELD_BYTES_MAX) {
      release(retryElsewhere(call.metadata));
      return;
    }
    const nowMs = clock.nowMs();
    const { metadata } = call;
    const canMove = isFromGo(metadata) || requiresLeader(metadata) || wantsCurrent(metadata);
    const holdMs = canMove ? BRIEF_HOLD_MS : holdMsMax;
    // The refusal must arrive before the deadline, with time left to try another member.
    const untilMs = nowMs + Math.min(holdMs, (call.deadlineMs - nowMs) / 2);
    this.#held.add({ call, untilMs, sizeBytes, release });
    this.#heldBytes += sizeBytes;
    catchUp.check();
  }

  #release(held: HeldCall, refusal: EtcdError | null): void {
    this.#held.delete(held);
    this.#heldBytes -= held.sizeBytes;
    held.release(refusal);
  }
}

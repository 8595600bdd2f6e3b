import type { Timer } from "@conclave/base";
import type { Failure } from "../grpc/call.ts";
import type { ConnectionContext } from "../http2/connection.ts";
import type { ConnectionLimits } from "../http2/limits.ts";
import type { ByteLink } from "../http2/link.ts";
import type { ClientCall } from "./client-call.ts";
import { ClientConnection } from "./client-connection.ts";
import type { Dial, Target } from "./dial.ts";
import { type Attempt, type Link, Path } from "./member-table.ts";
import type { PathEvent } from "./step.ts";

export interface SubchannelContext extends ConnectionContext {
  readonly dial: Dial;
  readonly limits: ConnectionLimits;
  /** Timeout for connecting, including the TLS handshake. ms */
  readonly connectTimeoutMs: number;
  onEvent(path: Path, event: PathEvent): void;
  /** A pending call may be sendable now. */
  onRoom(): void;
}

const silence = (waitedMs: number): Failure => ({
  message: `no response within ${waitedMs} ms`,
  waitedMs,
});

/** The sockets and the timer of one path. It reports what happens to them, and decides nothing. */
export class Subchannel implements Link {
  readonly path: Path;
  /** The connection to make calls on. */
  connection: ClientConnection | null = null;
  readonly #target: Target;
  readonly #context: SubchannelContext;
  /** All open connections. A draining connection coexists with its successor. */
  readonly #connections = new Set<ClientConnection>();
  /** For each attempt, the function that cancels its dial, and later its connection. */
  readonly #attempts = new Map<Attempt, (() => void) | ClientConnection>();
  #timer: Timer | null = null;
  #limits: ConnectionLimits;

  constructor(target: Target, context: SubchannelContext) {
    this.path = new Path(target.endpoint, this);
    this.#target = target;
    this.#context = context;
    this.#limits = context.limits;
  }

  get calls(): readonly ClientCall[] {
    if (this.connection !== null && !this.isDraining) return this.connection.calls;
    return [...this.#connections].flatMap(({ calls }) => calls);
  }

  get isDraining(): boolean {
    return this.#connections.size > 1;
  }

  wait(delayMs: number): void {
    this.#timer?.cancel();
    if (delayMs === Number.POSITIVE_INFINITY) return;
    this.#timer = this.#context.clock.setTimer(delayMs, () => this.#report({ kind: "due" }));
  }

  dial(attempt: Attempt): void {
    const { clock, connectTimeoutMs, dial } = this.#context;
    const fail = (failure: Failure): void => this.#report({ kind: "dialFailed", attempt, failure });
    const timer = clock.setTimer(connectTimeoutMs, () =>
      fail({ message: `not connected within ${connectTimeoutMs} ms`, waitedMs: connectTimeoutMs }),
    );
    const stopDialling = dial(this.#target, {
      onReached: () => this.#report({ kind: "reached", attempt }),
      onLink: (link) => {
        timer.cancel();
        this.#onLink(attempt, link);
      },
      onFailed: (message, _isRefused, isCertificate = false) => fail({ message, isCertificate }),
    });
    this.#attempts.set(attempt, () => {
      timer.cancel();
      stopDialling();
    });
  }

  #onLink(attempt: Attempt, link: ByteLink): void {
    const { endpoint, authority } = this.#target;
    const { clock } = this.#context;
    const { handshakeTimeoutMs, keepaliveTimeoutMs } = this.#limits;
    const linkedAtMs = clock.nowMs();
    const onGone = (message: string): void => {
      if (this.connection === connection) {
        this.connection = null;
        const failure = connection.wasSilent ? silence(keepaliveTimeoutMs) : { message };
        this.#report({ kind: "lost", failure, wasRecycled: connection.wasRecycled });
      } else if (this.#attempts.has(attempt)) {
        const [isOpening, ageMs] = [attempt.stage !== "established", clock.nowMs() - linkedAtMs];
        // In TLS 1.3, a server rejects a client's certificate by closing the connection soon after the handshake.
        const isCertificate = link.encrypted && isOpening && ageMs < handshakeTimeoutMs / 2;
        const isSilent = isOpening && ageMs >= handshakeTimeoutMs;
        const failure = isSilent ? silence(handshakeTimeoutMs) : { message, isCertificate };
        this.#report({ kind: "dialFailed", attempt, failure });
      }
    };
    const connection: ClientConnection = new ClientConnection(
      link,
      endpoint,
      authority,
      this.#limits,
      this.#context,
      {
        onReady: () => {
          if (attempt.stage === "established") this.#context.onRoom();
          else this.#report({ kind: "established", attempt });
        },
        onRoom: () => this.#context.onRoom(),
        onDraining: onGone,
        onGone: (reason) => {
          this.#connections.delete(connection);
          onGone(reason);
        },
        // A client that the server disconnects for too many pings must double its interval.
        onTooManyPings: () => {
          this.#limits = { ...this.#limits, keepaliveTimeMs: this.#limits.keepaliveTimeMs * 2 };
        },
      },
    );
    this.#attempts.set(attempt, connection);
    this.#connections.add(connection);
    this.#report({ kind: "reached", attempt });
    link.start(connection);
  }

  abandon(attempt: Attempt): void {
    const progress = this.#attempts.get(attempt);
    this.#attempts.delete(attempt);
    if (typeof progress === "function") progress();
    else if (attempt.stage === "established") progress?.retire();
    else progress?.destroy("connection not needed");
  }

  /** Drains the current connection. With an established attempt, that becomes its successor. */
  replace(attempt?: Attempt): void {
    const previous = this.connection;
    this.connection = attempt ? (this.#attempts.get(attempt) as ClientConnection) : null;
    if (attempt) this.#attempts.delete(attempt);
    previous?.retire();
  }

  /** Closes all connections immediately. */
  close(reason: string): void {
    this.#timer?.cancel();
    for (const attempt of [...this.#attempts.keys()]) this.abandon(attempt);
    for (const connection of [...this.#connections]) connection.destroy(reason);
  }

  #report(event: PathEvent): void {
    this.#context.onEvent(this.path, event);
  }
}

import { isMainThread } from "node:worker_threads";
import { type CallStatus, Channel, type Dial, type Route, routeText } from "@conclave/rpc";
import { FailoverBind, Lease, PROCESS_ID_HEADER } from "@conclave/wire";
import { onAbort } from "../../support/async/abort.ts";
import { isOutage } from "../../support/runtime/retry.ts";
import type { BindingNetwork, Runtime } from "../../support/runtime/runtime.ts";
import type { Upkeep } from "../../support/runtime/upkeep.ts";
import { tlsDial } from "../transport/tls-files.ts";
import type { Transport } from "../transport/transport.ts";
import type { WorkerConnection } from "./shared-cells.ts";

/** Returns the network of this process, or the reason why a closed socket would not prove that the process has exited. */
export function systemNetwork(
  connection: WorkerConnection | null,
  upkeep?: Upkeep,
): BindingNetwork | "custom-transport" | "worker-thread" | "platform" {
  if (connection === null) return "custom-transport";
  // Node closes the sockets of a terminated thread without running any of its code.
  if (!isMainThread) return "worker-thread";
  // Windows resets the connections of a dead process, and macOS may close those of a living one.
  if (process.platform === "win32" || process.platform === "darwin") return "platform";
  // Bun and Deno have sockets of their own.
  const { bun, deno } = process.versions;
  if (bun !== undefined || deno !== undefined) return "platform";
  const dial = tlsDial(connection.tls, { announcesClose: true, onSocket: upkeep?.addSocket });
  return {
    endpoints: [...new Set(connection.endpoints)],
    dial,
    processId: `${process.pid} ${performance.timeOrigin}`,
  };
}

/** What is released when the process exits: a lease, or only one of its keys. */
export interface BindingTarget {
  readonly lease: bigint;
  /** Includes the namespace. */
  readonly key?: Uint8Array;
}

/**
 * The connection that carries a client's bindings, to one member. It is silent, and sends no pings: the kernel resets a
 * connection that has unread data when its process dies, and a reset proves nothing. An idle stream on the client's ordinary
 * connection to that member has it probed instead, and this connection closes when that stream ends.
 */
export class BindingConnection {
  readonly endpoint: string;
  readonly #channel: Channel;
  readonly #processId: string | undefined;
  readonly #monitored: { cancel(): void };
  /** One request per binding, waiting for the route, which is known once the socket is connected. */
  readonly #waiting: ((route: Route | null) => void)[] = [];
  #route: Route | null | undefined;

  constructor(
    network: BindingNetwork,
    endpoint: string,
    { clock, prng }: Runtime,
    transport: Transport,
  ) {
    this.endpoint = endpoint;
    this.#processId = network.processId;
    const dial: Dial = (target, result) => {
      // The route belongs to one socket. Its successor is a new BindingConnection, usually to another member.
      if (this.#route !== undefined) {
        const timer = clock.setTimer(0, () => result.onFailed("the connection was closed"));
        return () => timer.cancel();
      }
      return network.dial(target, {
        onFailed: (...failure) => result.onFailed(...failure),
        onLink: (link) => {
          this.#route = link.route?.() ?? null;
          for (const send of this.#waiting.splice(0)) send(this.#route);
          result.onLink(link);
        },
      });
    };
    const limits = { keepaliveTimeMs: Number.POSITIVE_INFINITY };
    this.#channel = new Channel({ ...network, endpoints: [endpoint], dial, clock, prng, limits });
    const onEnd = (error: unknown) => isOutage(error) && this.close();
    this.#monitored = transport.stream(
      Lease.LeaseKeepAlive,
      { onMessage: () => {}, onNewToken: () => {}, onEnd },
      { endpoint, needsLeader: false, failover: { isSubscribed: () => true } },
    );
  }

  /** Keeps `target` bound until `signal` aborts or the binding fails. Resolves with how it ended. */
  bind(
    target: BindingTarget,
    token: string,
    signal: AbortSignal,
    onBound: () => void,
  ): Promise<CallStatus> {
    return new Promise((resolve) => {
      // A member that has lost its leader could not release anything, so it ends the stream.
      const metadata = {
        hasleader: "true",
        ...(token !== "" && { token }),
        ...(this.#processId && { [PROCESS_ID_HEADER]: this.#processId }),
      };
      const onEnd = (status: CallStatus): void => {
        stopListening();
        resolve(status);
      };
      const handler = { onMessage: onBound, onEnd };
      const stream = this.#channel.stream(FailoverBind.path, { metadata }, handler);
      const stopListening = onAbort(signal, () => stream.cancel());
      const send = (route: Route | null): void => {
        const value = Buffer.from(route === null ? "" : routeText(route.local, route.remote));
        stream.send(FailoverBind.request.encode({ ...target, value }));
      };
      if (this.#route === undefined) this.#waiting.push(send);
      else send(this.#route);
    });
  }

  close(): void {
    this.#monitored.cancel();
    this.#channel.close();
  }
}

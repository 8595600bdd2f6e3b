import { Status, type StatusCode } from "@conclave/base";
import {
  isForwarded,
  isStranger,
  type Metadata,
  type PeerAddress,
  type ServerStream,
  type StreamOpener,
  type UnaryHandler,
} from "@conclave/rpc";
import type { UserDirectory } from "@conclave/state-machine";
import { type EtcdError, NO_AUTHENTICATION } from "@conclave/wire";
import { isLoopback } from "../config/addresses.ts";
import { type EndpointUrl, isUnixSocket } from "../config/values.ts";
import type { CatchUp } from "../member/readiness/catch-up.ts";
import type { Logger } from "../observe/logger.ts";
import { failWith } from "./answers.ts";
import { IGNORING } from "./held-stream.ts";
import type { Layer } from "./method-registry.ts";
import type { MethodTraits } from "./method-table.ts";
import { retryElsewhere } from "./move-client.ts";

/** Each also accepts connections to 127.0.0.1. */
const WILDCARD_HOSTS: readonly string[] = ["0.0.0.0", "::"];

export interface ProtectedModeOptions {
  readonly trustNetwork: boolean;
  readonly listenClientUrls: readonly EndpointUrl[];
  readonly users: Pick<UserDirectory, "isEnabled">;
  readonly catchUp: Pick<CatchUp, "isDone">;
  /** Rate-limited, because anyone can cause a message. */
  readonly logger: Logger;
}

type Call = Pick<ServerStream, "peer" | "metadata">;

/**
 * Refuses callers from other machines while nothing identifies them. It checks each call, because a
 * member can lose its users with its data, in a restore, or by `auth disable`.
 */
export class ProtectedMode implements Layer {
  readonly #o: ProtectedModeOptions;
  readonly #remedy: string;

  constructor(options: ProtectedModeOptions) {
    this.#o = options;
    this.#remedy = remedyOf(options.listenClientUrls);
  }

  refuses(peer: PeerAddress, headers: Metadata): boolean {
    return !this.#o.trustNetwork && !this.#o.users.isEnabled && isStranger(peer, headers);
  }

  /** Logs a request that is refused. @returns the reason and the remedy, for its caller */
  reportRefusal(peer: PeerAddress, headers: Metadata): string {
    const source = isForwarded(headers)
      ? "that a proxy has forwarded"
      : "from another machine or a network address";
    this.#o.logger.warn(`refused a call ${source}; ${this.#remedy}`, {
      address: peer.remoteAddress,
    });
    return `${NO_AUTHENTICATION}, so it refuses calls ${source}; ${this.#remedy}`;
  }

  /** @returns why an open stream must end, or null */
  streamRefusal(stream: Call & { readonly method: MethodTraits }): EtcdError | null {
    return stream.method.outlivesRights ? null : this.#refusalOf(stream, stream.method);
  }

  #refusalOf({ peer, metadata }: Call, { isCodeless }: MethodTraits): EtcdError | null {
    if (!this.refuses(peer, metadata)) return null;
    // The cluster may have users that this member does not know yet.
    if (!this.#o.catchUp.isDone) return retryElsewhere(metadata);
    const message = `etcdserver: ${this.reportRefusal(peer, metadata)}`;
    return { code: isCodeless ? Status.UNKNOWN : Status.PERMISSION_DENIED, message };
  }

  wrapUnary(next: UnaryHandler, method: MethodTraits): UnaryHandler {
    if (this.#isExempt(method)) return next;
    return (call, message) => {
      const refusal = this.#refusalOf(call, method);
      return refusal === null ? next(call, message) : failWith(call, refusal);
    };
  }

  wrapStream(next: StreamOpener, method: MethodTraits): StreamOpener {
    if (this.#isExempt(method)) return next;
    return (stream) => {
      const refusal = this.#refusalOf(stream, method);
      if (refusal === null) return next(stream);
      stream.end(refusal.code as StatusCode, refusal.message);
      return IGNORING;
    };
  }

  #isExempt({ isProbe }: MethodTraits): boolean {
    return isProbe || this.#o.trustNetwork;
  }
}

function remedyOf(listenClientUrls: readonly EndpointUrl[]): string {
  const local = listenClientUrls.map(localUrlOf).find((url) => url !== null);
  // Another member on the machine may have the default port.
  const added = `http://127.0.0.1:${listenClientUrls[0]?.port || "PORT"}`;
  const first = local === undefined ? `add ${added} to --listen-client-urls, and then ` : "";
  // The certificate may not name loopback, and the connection stays on the machine.
  const unverified = /^(https|unixs):/.test(local ?? "") ? " --insecure-skip-tls-verify" : "";
  const endpoint = `--endpoints ${local ?? added}${unverified}`;
  return `${first}run "conclave user add root" and "conclave auth enable" with ${endpoint} on the member's machine or in its container; or serve https client URLs with --cert-file and --key-file, and require client certificates with --trusted-ca-file; or start the member with --trust-network (ETCD_TRUST_NETWORK=true, or the option trustNetwork) if everyone who can reach it may read and delete all keys`;
}

/** The URL through which the member's own machine reaches a listener as a local caller, or null. */
function localUrlOf(url: EndpointUrl): string | null {
  if (isUnixSocket(url)) return url.text;
  const host = WILDCARD_HOSTS.includes(url.host) ? "127.0.0.1" : url.host;
  if (!isLoopback(host)) return null;
  return `${url.scheme}://${host.includes(":") ? `[${host}]` : host}:${url.port || "PORT"}`;
}

import { Status } from "@conclave/base";
import { Auth, Lease } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { LoopbackServer, streamHandler } from "./loopback-server.ts";

/**
 * A server that grants and renews leases only for a token that it issued. It checks the token on each renewal, like etcd 3.6.12
 * (`LeaseRenew` in etcdserver/v3_server.go) and unlike etcd 3.4.
 */
export class TokenServer extends LoopbackServer {
  /** How many Authenticate calls were made. */
  signIns = 0;
  /** How many renewals were acknowledged. */
  renewals = 0;
  #valid = "";
  readonly #ttls = new Map<bigint, number>();

  constructor() {
    super();
    this.rpc.unary(Auth.Authenticate.path, (call) => {
      this.signIns += 1;
      this.#valid = `token.${this.signIns}`;
      call.reply(Auth.Authenticate.response.encode({ token: this.#valid }));
    });
    this.rpc.unary(Lease.LeaseGrant.path, (call, message) => {
      const { ID, TTL } = Lease.LeaseGrant.request.decode(message);
      if (!this.#knows(call)) return call.fail(Status.UNAUTHENTICATED, REFUSAL);
      this.#ttls.set(ID, TTL);
      call.reply(Lease.LeaseGrant.response.encode({ ID, TTL }));
    });
    this.rpc.unary(Lease.LeaseRevoke.path, (call) =>
      call.reply(Lease.LeaseRevoke.response.encode({})),
    );
    this.rpc.stream(Lease.LeaseKeepAlive.path, (stream) =>
      streamHandler({
        onMessage: (message) => {
          const { ID } = Lease.LeaseKeepAlive.request.decode(message);
          if (!this.#knows(stream)) return stream.end(Status.UNAUTHENTICATED, REFUSAL);
          this.renewals += 1;
          stream.send(Lease.LeaseKeepAlive.response.encode({ ID, TTL: this.#ttls.get(ID) ?? 0 }));
        },
        onHalfClose: () => stream.end(Status.OK),
      }),
    );
  }

  /** Invalidates all tokens, as a password change does or, with signed tokens, any change to a user or role. */
  forgetTokens(): void {
    this.#valid = "";
  }

  #knows({ metadata }: { readonly metadata: { get(name: string): string | undefined } }): boolean {
    return this.#valid !== "" && metadata.get("token") === this.#valid;
  }
}

const REFUSAL = EtcdErrors.invalidAuthToken.message;

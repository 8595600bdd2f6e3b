import { once } from "node:events";
import { NO_BYTES, prefixEnd, utf8ByteString } from "@conclave/base";
import type { Metadata, PeerAddress } from "@conclave/rpc";
import type { Callers } from "../auth/callers.ts";
import type { SiteCheck } from "../gateway/site-check.ts";
import type { EndpointRequest } from "../http/http-service.ts";
import type { Logger } from "../observe/logger.ts";
import { ANONYMOUS, type Audience } from "../observe/metrics.ts";
import type { UsersView } from "../reporting/member-view.ts";

export interface AudienceOptions {
  readonly users: UsersView;
  readonly callers: Pick<Callers, "identify">;
  /** Whether the API would refuse this caller, or does not know the users yet. */
  readonly refuses: (peer: PeerAddress, headers: Metadata) => boolean;
  readonly sites: Pick<SiteCheck, "refusalOf">;
  /** Rate-limited, because anyone can cause a message. */
  readonly logger: Logger;
}

/**
 * The metrics show a caller only the names that the API would show it. Wrong credentials do not
 * fail the scrape, because the other metrics need none.
 */
export async function audienceOf(
  { users, callers, refuses, sites, logger }: AudienceOptions,
  request: EndpointRequest,
): Promise<Audience> {
  const { headers, peer, signal } = request;
  const caller = { metadata: headers, peer, user: NO_BYTES, authRevision: 0 };
  if (users.isEnabled) {
    const timedOut = once(signal, "abort").then(() => ({ message: "timed out" }));
    const rejection = await Promise.race([callers.identify(caller), timedOut]);
    if (rejection !== null) {
      logger.warn("the credentials for /metrics were rejected, so it names no user or service", {
        address: peer.remoteAddress,
        reason: rejection.message,
      });
      return ANONYMOUS;
    }
  }
  if (refuses(peer, headers)) return ANONYMOUS;
  // A page of another site has neither credentials nor a certificate, so those need no known host name.
  const isIdentified = users.isEnabled || peer.hasCertificate === true;
  if (!isIdentified && sites.refusalOf(request) !== null) return foreignAudience(request, logger);
  const { user } = caller;
  return {
    maySeeUser: (name) => name === user || users.refusalButRoot(user) === null,
    maySeeService(name) {
      const key = utf8ByteString(`${name}/`);
      const range = { key, isSingle: false, end: prefixEnd(key) };
      return users.refusal(user, (rights) => rights.mayWatch(range)) === null;
    },
  };
}

/** Prometheus cannot be told from a web page, so its operator learns when a name is withheld. */
function foreignAudience({ host }: EndpointRequest, logger: Logger): Audience {
  const withhold = (): boolean => {
    logger.warn(
      "/metrics names no user or service, because the request may come from a web page of another site; scrape an IP address, or a name in --advertise-client-urls or --host-whitelist",
      { host },
    );
    return false;
  };
  return { maySeeUser: withhold, maySeeService: withhold };
}

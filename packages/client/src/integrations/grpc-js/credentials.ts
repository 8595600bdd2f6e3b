import { isIP } from "node:net";
import type { ConnectionOptions } from "node:tls";
import { onDemand } from "@conclave/rpc";
import { type ChannelCredentials, credentials } from "@grpc/grpc-js";
import type { TlsOptions } from "../../etcd/transport/h2.ts";

/** Converts TLS options to grpc-js credentials. */
export function credentialsOf(tls: TlsOptions): ChannelCredentials {
  const { checkServerIdentity, rejectUnauthorized, secureContext, ...context } = tls;
  return credentials.createFromSecureContext(
    secureContext ?? onDemand.tls.createSecureContext({ minVersion: "TLSv1.2", ...context }),
    {
      ...(checkServerIdentity && { checkServerIdentity }),
      ...(rejectUnauthorized !== undefined && { rejectUnauthorized }),
    },
  );
}

/**
 * grpc-js sends an IP address as the TLS server name, which RFC 6066 forbids and Node refuses.
 * It has no option to send none, so this removes the name from its connector. The certificate is
 * still verified against the address, which the connector also has as `host`.
 */
export function withoutAddressAsName(given: ChannelCredentials): ChannelCredentials {
  const derived: ChannelCredentials & EarlierCredentials = Object.create(given);
  derived._createSecureConnector = (...args) => {
    const connector = given._createSecureConnector(...args);
    const { connectionOptions: options } = connector as { connectionOptions?: ConnectionOptions };
    if (options?.servername !== undefined && isIP(options.servername)) options.servername = "";
    return connector;
  };
  const optionsOf = derived._getConnectionOptions?.bind(given);
  if (optionsOf) derived._getConnectionOptions = () => ignoringAddressAsName(optionsOf());
  return derived;
}

/** Before 1.13, grpc-js has no connector. It takes these options, and assigns the name to them. */
interface EarlierCredentials {
  _getConnectionOptions?: () => ConnectionOptions | null;
}

function ignoringAddressAsName(options: ConnectionOptions | null): ConnectionOptions | null {
  if (options === null) return null;
  return new Proxy(options, {
    set: (target, key, value) =>
      Reflect.set(target, key, key === "servername" && isIP(value) ? "" : value),
  });
}

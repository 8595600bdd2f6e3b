/** Creates clients: validates the arguments, opens the channel and checks that a member responds. */

import { whyUnsupported } from "@conclave/base";
import { KV } from "@conclave/wire";
import { Client } from "./client.ts";
import { type ConnectOptions, checkConnectOptions, clientSettings } from "./etcd/options.ts";
import type { WorkerConnection } from "./etcd/session/shared-cells.ts";
import { withAuth } from "./etcd/transport/auth-caller.ts";
import { withCauses } from "./etcd/transport/custom-caller.ts";
import { openChannel } from "./etcd/transport/h2.ts";
import {
  type LastingFailure,
  MisconfigurationDetector,
} from "./etcd/transport/misconfiguration.ts";
import { errorOfStatus, methodOf } from "./etcd/transport/status-errors.ts";
import { hasUnreadFile, loadedTls, type TlsOptions } from "./etcd/transport/tls-files.ts";
import type { Tokens } from "./etcd/transport/tokens.ts";
import type { CallLimits, ClosableCaller } from "./etcd/transport/transport.ts";
import { systemRuntime } from "./host/system-runtime.ts";
import { withChaos } from "./ownership/holds/chaos.ts";
import { must } from "./support/arguments/arguments.ts";
import { checkSurplus } from "./support/arguments/surplus.ts";
import { onAbort, orAborted } from "./support/async/abort.ts";
import { type ConclaveError, hasCode } from "./support/errors/errors.ts";
import { warn } from "./support/errors/warn.ts";
import type { Wording } from "./support/errors/wording.ts";
import { isKind } from "./support/runtime/retry.ts";
import type { Runtime } from "./support/runtime/runtime.ts";

/** A key that is not expected to exist. It is read only to get a response. */
const NO_KEY = Uint8Array.of(0);

/**
 * Connects to a cluster, and waits until one of its members responds: for about five seconds, or
 * for `options.timeout`. If every endpoint has the wrong scheme, it rejects within about two
 * seconds. If certificates are rejected, it emits the warning `CONCLAVE_TLS` and keeps trying.
 *
 * Most programs use {@link createClient}, which lets them start while the cluster is unavailable.
 *
 * @param endpoints the client URLs of the members, such as `"http://10.0.0.1:2379"` or `"https://…"`. The default scheme is `http:`.
 * @throws TypeError or RangeError for an invalid argument; ConclaveError UNAVAILABLE or TIMEOUT if
 * no member responds; CANCELLED if `options.signal` aborts, or the signal's reason if it aborts
 * during the sign-in
 * @example
 * ```ts
 * import { connect } from "conclave/client";
 *
 * await using client = await connect(["http://127.0.0.1:2379"], { namespace: "shop/" });
 * await client.kv.put("greeting", "hello");
 * ```
 */
export async function connect(
  endpoints: string | readonly string[],
  options: ConnectOptions = {},
): Promise<Client> {
  checkSurplus(arguments, 2);
  const prepared = prepareFor(endpoints, options);
  void prepared.detector
    ?.found("tls")
    .then((failure) => warnOfTlsFailure(errorOf(prepared, failure)));
  return connected(prepared, options.signal);
}

/**
 * Creates a client without waiting for the cluster, for example at the top of a module. Until its first use, it opens no connection, reads no
 * TLS file unless it has a custom transport, and does not keep the process running. Until the cluster first answers, single calls fail after their
 * timeout, and everything that keeps running waits: leaders, workers, schedules, watches, mirrors, service views and registrations. To fail at startup
 * if the cluster is unavailable, use {@link connect}.
 *
 * @param endpoints the client URLs of the members, such as `"http://10.0.0.1:2379"` or `"https://…"`. The default scheme is `http:`.
 * @throws TypeError or RangeError for an invalid argument
 * @example
 * ```ts
 * import { createClient } from "conclave/client";
 *
 * await using client = createClient("http://127.0.0.1:2379");
 * await client.kv.put("greeting", "hello"); // connects
 * ```
 */
export function createClient(
  endpoints: string | readonly string[],
  options: ConnectOptions = {},
): Client {
  checkSurplus(arguments, 2);
  const { client } = prepareFor(endpoints, options, { isLazy: true });
  client.context.isLazy = true;
  return client;
}

/**
 * Like {@link connect}, for the command line. Its users know the options by other names, and get no
 * process warning. So if `options.signal` ends the wait, it rejects with the failure of the
 * handshake or of the connection.
 */
export async function connectWithWording(
  endpoints: readonly string[],
  options: ConnectOptions,
  wording: Wording,
): Promise<Client> {
  const prepared = prepareFor(endpoints, options, { wording });
  // Read before the abort cancels the attempt in progress, which would replace the failure.
  let failure = null as ConclaveError | null;
  const stopListening = onAbort(options.signal, () => {
    const lasting = prepared.detector?.current;
    failure = lasting ? errorOf(prepared, lasting) : prepared.client.connection.outage;
  });
  try {
    return await connected(prepared, options.signal);
  } catch (error) {
    throw failure ?? error;
  } finally {
    stopListening();
  }
}

/** A client that has not been used, and what {@link connected} needs to try it. */
interface Prepared {
  readonly client: Client;
  readonly tokens: Tokens | null;
  readonly limits: CallLimits;
  readonly detector?: MisconfigurationDetector;
}

function prepareFor(
  endpoints: string | readonly string[],
  options: ConnectOptions,
  { isLazy = false, wording }: { readonly isLazy?: boolean; readonly wording?: Wording } = {},
): Prepared {
  const unsupported = whyUnsupported();
  if (unsupported !== null) throw new Error(unsupported);
  const list = typeof endpoints === "string" ? [endpoints] : endpoints;
  const isList =
    Array.isArray(list) && list.length > 0 && list.every((each) => typeof each === "string");
  const expected = 'a string such as "http://127.0.0.1:2379", or an array of strings';
  must(isList, "endpoints", expected, endpoints);
  checkConnectOptions(options);
  const { transport } = options;
  const readsLater = isLazy && !transport && options.tls && hasUnreadFile(options.tls);
  const tls = readsLater
    ? (options.tls as TlsOptions)
    : options.tls && loadedTls(options.tls, wording);
  const worker = transport === undefined ? { endpoints: [...list], tls } : null;
  const checked = { ...options, ...(tls && { tls }) };
  const { CONCLAVE_CHAOS: chaos } = process.env;
  const system = { ...systemRuntime(), ...(wording && { wording }) };
  const runtime = chaos ? withChaos(system, chaos) : system;
  const open = () =>
    transport ? withCauses(transport(list, tls)) : openChannel(list, tls, runtime.upkeep);
  const unique = [...new Set(list)];
  if (isLazy) return prepare(open, checked, runtime, worker, unique);
  const detector = new MisconfigurationDetector(unique, tls !== undefined, system.clock);
  return { ...prepare(() => detector.observe(open()), checked, runtime, worker, unique), detector };
}

/** {@link connect} over another channel. @internal */
export async function connectOver(
  openCaller: () => ClosableCaller,
  options: ConnectOptions,
  runtime: Runtime = systemRuntime(),
): Promise<Client> {
  return connected(prepare(openCaller, options, runtime, null, []), options.signal);
}

function prepare(
  openCaller: () => ClosableCaller,
  options: ConnectOptions,
  runtime: Runtime,
  worker: WorkerConnection | null,
  endpoints: readonly string[],
): Prepared {
  const settings = clientSettings(options, worker, endpoints);
  const { auth, signal, timeout } = options;
  // A call with a timeout of its own is retried until that timeout.
  const limits = timeout === undefined ? {} : { timeoutMs: settings.transport.timeoutMs };
  if (auth === undefined) {
    return { client: new Client(openCaller(), settings, runtime, signal), tokens: null, limits };
  }
  const { caller, tokens } = withAuth(openCaller(), auth, runtime, settings.transport, limits);
  const withTokens = { ...settings, worker: worker && { ...worker, tokens } };
  return { client: new Client(caller, withTokens, runtime, signal), tokens, limits };
}

/** A server may show a placeholder until its certificate has been issued. */
function warnOfTlsFailure({ message }: ConclaveError): void {
  const warning = `the TLS handshake failed, and connect keeps trying until its timeout: ${message}`;
  warn("CONCLAVE_TLS", warning);
}

function errorOf({ client }: Prepared, { methodPath, status }: LastingFailure): ConclaveError {
  const error = errorOfStatus(status, "read", methodPath);
  return client.context.transport.explained(error, methodOf(methodPath), {});
}

/** Waits until a member responds, or until waiting is of no use. Closes the client if none does. */
async function connected(prepared: Prepared, signal: AbortSignal | undefined): Promise<Client> {
  const { client, detector } = prepared;
  try {
    await new Promise<void>((resolve, reject) => {
      reachMember(prepared, signal).then(resolve, reject);
      void detector?.found("scheme").then((failure) => reject(errorOf(prepared, failure)));
    });
    return client;
  } catch (error) {
    await client.close();
    throw error;
  } finally {
    detector?.stop();
  }
}

/** Authenticates, and makes one round trip. */
async function reachMember(
  { client, tokens, limits }: Prepared,
  signal: AbortSignal | undefined,
): Promise<void> {
  const signingIn = tokens?.replace("");
  if (signingIn) await (signal ? orAborted(signingIn, signal) : signingIn);
  const request = { key: NO_KEY, serializable: true, countOnly: true };
  const { transport } = client.context;
  const { activeClock } = transport;
  const probe = transport.call(KV.Range, request, "read", { ...limits, activeClock, signal });
  await probe.catch((error: unknown) => {
    // A rejection also proves that the member is reachable.
    if (!hasCode(error, "INVALID_ARGUMENT") && !isKind(error, "denied")) throw error;
  });
}

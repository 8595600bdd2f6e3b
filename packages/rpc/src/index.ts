export {
  Channel,
  type ChannelOptions,
  createChannel,
  type EndpointState,
} from "./client/channel.ts";
export {
  type Dial,
  type DialResult,
  parseTarget,
  socketDial,
  type Target,
  type TlsClientOptions,
  withoutCredentials,
} from "./client/dial.ts";
export { type Resolve, systemResolve } from "./client/names.ts";
export type { BackoffOptions } from "./client/routing/backoff.ts";
export { bufferToKeep, KEPT_BLOCK_BYTES } from "./client/small-buffers.ts";
export { type Abortable, AbortRegistry, keepListening } from "./grpc/abort-registry.ts";
export type * from "./grpc/call.ts";
export { DeadlineWheel, type Expiring } from "./grpc/deadlines.ts";
export { parseTimeoutMs } from "./grpc/heads.ts";
export { firstValueOf, type Metadata } from "./http2/header-field.ts";
export type { RateLimit } from "./http2/limits.ts";
export {
  CLIENT_LIMITS,
  type ConnectionLimits,
  SERVER_LIMITS,
  type ServerLimits,
} from "./http2/limits.ts";
export { type ByteLink, type LinkReceiver, type PeerAddress, peerOf } from "./http2/link.ts";
export { GOODBYE } from "./http2/peer-exit.ts";
export { type Route, routeText } from "./http2/route.ts";
export { type AtTurnEnd, clockTurn, eventLoopTurn } from "./http2/turn.ts";
export { type MemoryNetwork, memoryChannel, memoryDial, memoryLinks } from "./in-memory.ts";
export { onDemand } from "./on-demand.ts";
export {
  callDirectly,
  type DirectCall,
  type DirectCaller,
  type DirectRequest,
} from "./server/direct-call.ts";
export type { ArrivingRequest, InputBudget } from "./server/input-budget.ts";
export type { MethodCounts } from "./server/method-counts.ts";
export { createRpcServer, RpcServer, type RpcServerOptions } from "./server/server.ts";
export type { ExitWatch } from "./server/server-connection.ts";
export type { Fallback } from "./server/server-core.ts";
export {
  createPort,
  type PortOptions,
  type ProtocolHandlers,
  type SniffOptions,
  sniff,
} from "./server/sniff.ts";
export { FORWARDING_HEADERS, isForwarded, isStranger } from "./server/strangers.ts";
export type { BodyReader, WebAnswer, WebHead, WebRequest } from "./server/web-call.ts";
export { lacksDigitalSignature } from "./tls/key-usage.ts";
export { type PemBlock, pemBlocksOf } from "./tls/pem.ts";
export { verifyingName } from "./tls/server-name.ts";

import type { Socket } from "node:net";
import { callDirectly, type RpcServer } from "@conclave/rpc";
import { version } from "../../package.json";
import type { ServerConfig } from "../config/options.ts";
import { clusterVersionOf } from "../config/values.ts";
import { ConsoleRouter } from "../console/router.ts";
import { Gateway, jsonBytesMaxOf } from "../gateway/gateway.ts";
import { SiteCheck } from "../gateway/site-check.ts";
import { registerAdmissionMetrics } from "../http/admission-metrics.ts";
import { registerCallMetrics } from "../http/call-metrics.ts";
import { registerCapacityMetrics } from "../http/capacity-metrics.ts";
import type { GuardedRequest } from "../http/guarded-request.ts";
import { healthSourceOf, textAnswer } from "../http/health.ts";
import { HttpCounts } from "../http/http-counts.ts";
import {
  defaultHttpLimits,
  type EndpointRequest,
  HostCheck,
  HttpService,
} from "../http/http-service.ts";
import { registerMemberMetrics } from "../http/member-metrics.ts";
import { registerUserMetrics } from "../http/user-metrics.ts";
import type { Member } from "../member/member.ts";
import type { CatchUp } from "../member/readiness/catch-up.ts";
import { limitsInForce } from "../member/resources/limits-in-force.ts";
import type { Logger } from "../observe/logger.ts";
import type { MetricsRegistry } from "../observe/metrics.ts";
import { rateLimited } from "../observe/rate-limited.ts";
import type { Boundary } from "../reporting/boundary.ts";
import { MemberView } from "../reporting/member-view.ts";
import { registerOwnershipMetrics } from "../surveys/ownership-survey.ts";
import { type ClientApi, createClientServer } from "./client-api.ts";
import type { ConnectionSlots } from "./connection-slots.ts";
import type { Listener } from "./listener.ts";
import { type AudienceOptions, audienceOf } from "./metrics-audience.ts";
import { redirectClients, redirectHttp1 } from "./redirect-clients.ts";

const FULL = "this member has too many connections; try another member\n";

export interface ClientListenersOptions {
  readonly config: ServerConfig;
  /** The advertised client URLs. */
  readonly clientUrls: readonly string[];
  readonly member: Member;
  readonly slots: ConnectionSlots;
  readonly catchUp: CatchUp;
  readonly metrics: MetricsRegistry;
  readonly boundary: Boundary;
  readonly clientApi: ClientApi;
  readonly logger: Logger;
}

/** Serves the client, HTTP and metrics URLs of a member. */
export class ClientListeners {
  readonly #api: RpcServer;
  /** Serves HTTP/2 on the metrics URLs. Has no gRPC services. */
  readonly #metrics: RpcServer;
  /** Serves HTTP/2 on the separate HTTP URLs, if any. Has no gRPC services. */
  readonly #web: RpcServer;
  /** Includes the gateway, unlike `#probes`. */
  readonly #http: HttpService;
  readonly #probes: HttpService;
  /** Serves the connections beyond the limit. */
  readonly #overflow: HttpService;
  readonly #console: ConsoleRouter;
  readonly #boundary: Boundary;

  constructor(options: ClientListenersOptions) {
    const { config, clientUrls, member, clientApi, catchUp, metrics, logger } = options;
    const { capacity, clock } = member;
    const { protectedMode } = clientApi.services;
    this.#api = clientApi.server;
    this.#boundary = options.boundary;
    const view = new MemberView(member, options.boundary);
    const hostNames = [
      ...config.allowedHosts,
      ...config.advertiseClientUrls.map((url) => url.host),
    ];
    const isLimitedToHosts = config.allowedHosts.length > 0;
    const { corsOrigins: origins, enableGrpcGateway } = config;
    const { emulatedVersion, quotaBackendBytes: quotaBytes } = config;
    const clusterVersion = (): string | null => {
      if (member.consensus.raft.leader === 0n) return null;
      return clusterVersionOf(emulatedVersion, member.state.machine.downgradeTarget);
    };
    const counts = new HttpCounts();
    counts.register(metrics);
    registerCallMetrics(metrics, this.#api);
    const settings = { version: emulatedVersion, clusterVersion, quotaBytes };
    registerMemberMetrics(metrics, member, settings);
    registerOwnershipMetrics(metrics, view);
    registerAdmissionMetrics(metrics, clientApi.services.admission);
    registerUserMetrics(metrics, member.limits);
    const { index } = member.health;
    const used = {
      connections: () => options.slots.clientCount,
      indexBytes: () => index.sizeBytes,
      requiredIndexBytes: () => index.requiredBytes,
      isIndexFull: () => index.isFull,
    };
    registerCapacityMetrics(metrics, capacity, used, limitsInForce(config, capacity.limits));
    const { machine } = member.state;
    const audiences: AudienceOptions = {
      users: machine.users,
      callers: clientApi.services.callers,
      refuses: (peer, headers) =>
        catchUp.lacksUsers || !machine.isLoaded || protectedMode.refuses(peer, headers),
      sites: new SiteCheck(new HostCheck(hostNames), isLimitedToHosts, origins),
      logger: rateLimited(logger, clock),
    };
    const httpOptions = {
      audienceOf: (request: EndpointRequest) => audienceOf(audiences, request),
      health: healthSourceOf(member, catchUp, () => clientApi.isDismissing, options.boundary),
      version: emulatedVersion,
      clusterVersion,
      metrics,
      counts,
      logger: rateLimited(logger, clock),
      boundary: options.boundary,
      hostNames,
      limits: {
        ...defaultHttpLimits,
        outputBytesMax: capacity.bufferBytes(defaultHttpLimits.outputBytesMax),
      },
      messageLimits: { bytesMax: jsonBytesMaxOf(this.#api), budget: this.#api.inputBudget },
      isLimitedToHosts,
    };
    const gateway = new Gateway({
      server: this.#api,
      clock,
      version: config.emulatedVersion.text,
      hostNames,
      isLimitedToHosts,
      origins,
      // Until a cluster has its identity, any key may be a restored one.
      inheritedRevision: () => member.state.machine.identity?.parentRevision ?? Infinity,
      // A member loads the SDK only if it is needed.
      loadDiscovery: async () => {
        const { answerPrometheus } = await import("../discovery/prometheus.ts");
        return (text) => answerPrometheus(view, text);
      },
    });
    const page = new ConsoleRouter({
      member: view,
      protectedMode,
      callApi: (request, caller) => callDirectly(this.#api, request, caller),
      inputBudget: this.#api.inputBudget,
      countRequests: () =>
        [...this.#api.methods.values()].reduce(
          (sum, { counts }) => sum + counts.messagesReceived,
          0,
        ),
      config,
      version,
      hostNames,
      logger,
    });
    const web = {
      // The console reads the state directly, so the startup gate does not protect it.
      answer: (request: GuardedRequest) =>
        (!catchUp.lacksUsers && page.answer(request)) || gateway.answer(request),
    };
    this.#console = page;
    this.#http = new HttpService({ ...httpOptions, ...(enableGrpcGateway && { gateway: web }) });
    this.#probes = new HttpService(httpOptions);
    const otherwise = textAnswer(503, FULL, { Connection: "close" });
    this.#overflow = new HttpService({ ...httpOptions, otherwise });
    this.#metrics = createClientServer(member);
    redirectClients(this.#metrics, "health and metrics", clientUrls);
    this.#web = createClientServer(member);
    redirectClients(this.#web, "HTTP", clientUrls);
    this.#web.onWebRequest = this.#http.onWebRequest;
    if (config.listenClientHttpUrls.length === 0) this.#api.onWebRequest = this.#http.onWebRequest;
    this.#metrics.onWebRequest = this.#probes.onWebRequest;
  }

  /**
   * @param metrics listeners that serve only health and metrics
   * @param web listeners that serve only HTTP. If there are any, the `client` listeners serve only
   *   gRPC.
   */
  open(
    client: readonly Listener[],
    metrics: readonly Listener[],
    web: readonly Listener[] = [],
  ): void {
    const serve = (http: HttpService) => (socket: Socket) => http.accept(socket);
    const onProbe = serve(this.#overflow);
    const webUrls = web.map(({ urlText }) => urlText);
    for (const [listeners, server, onHttp1] of [
      [client, this.#api, web.length === 0 ? serve(this.#http) : redirectHttp1(webUrls)],
      [metrics, this.#metrics, serve(this.#probes)],
      [web, this.#web, serve(this.#http)],
    ] as const) {
      const onHttp2 = server.acceptSocket.bind(server);
      for (const listener of listeners) listener.serve({ onHttp2, onHttp1, onProbe });
    }
  }

  /** Ends the console's streams, and lets other HTTP requests finish. */
  drainHttp(): Promise<void> {
    this.#console.close();
    return this.#http.drain();
  }

  close(): void {
    this.#api.close();
    this.#metrics.close();
    this.#web.close();
    this.#http.close();
    this.#probes.close();
    this.#overflow.close();
    this.#boundary.close();
  }
}

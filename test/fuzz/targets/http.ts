import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { assert, Status, systemClock } from "@conclave/base";
import { createRpcServer } from "@conclave/rpc";
import { KV, Lease } from "@conclave/wire";
import { parseEtcdVersion } from "../../../packages/server/src/config/values.ts";
import { answerPrometheus } from "../../../packages/server/src/discovery/prometheus.ts";
import { Gateway } from "../../../packages/server/src/gateway/gateway.ts";
import { HttpService } from "../../../packages/server/src/http/http-service.ts";
import { silentLogger } from "../../../packages/server/src/observe/logger.ts";
import { MetricsRegistry } from "../../../packages/server/src/observe/metrics.ts";
import { viewedMachine } from "../../../packages/server/src/testing/viewed-machine.ts";
import type { FuzzTarget } from "../fuzzer.ts";
import { textInputs } from "../inputs.ts";

const TURNS_MAX = 50;
/** The client half-closes the connection after this many turns. */
const ANSWERED_AFTER_TURNS = 5;

/** A connection whose client sends one input. */
class ScriptedConnection extends Duplex {
  readonly answered: Buffer[] = [];

  constructor(input: Uint8Array) {
    super({ autoDestroy: true });
    this.on("error", () => {});
    this.push(Buffer.from(input));
  }

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: string, done: () => void): void {
    this.answered.push(chunk);
    done();
  }
}

const clock = systemClock();
/** Responds to each method with an empty message. */
const server = createRpcServer({ clock });
for (const { path } of [...Object.values(KV), Lease.LeaseRevoke]) {
  server.unary(path, (call) => call.reply(Buffer.alloc(0)));
}
server.stream(Lease.LeaseKeepAlive.path, (stream) => ({
  onMessage: () => void stream.send(Buffer.alloc(0)),
  onHalfClose: () => stream.end(Status.OK),
  onCancel() {},
  onDrain() {},
}));

const { view, boundary } = viewedMachine({});
const caught: unknown[] = [];
boundary.record = (_, thrown) => void caught.push(thrown);
const service = new HttpService({
  gateway: new Gateway({
    server,
    clock,
    version: "3.6.14",
    hostNames: [],
    isLimitedToHosts: false,
    origins: [],
    loadDiscovery: async () => (text) => answerPrometheus(view, text),
    inheritedRevision: () => 0,
  }),
  health: {
    hasLeader: () => true,
    isLearner: () => false,
    activeAlarms: () => [],
    linearizableRead: () => Promise.resolve(),
    serializableRead: () => Promise.resolve(),
  },
  version: parseEtcdVersion("3.6.14", "emulateVersion"),
  clusterVersion: () => "3.6.0",
  metrics: new MetricsRegistry(),
  logger: silentLogger,
  boundary,
  hostNames: [],
  messageLimits: { bytesMax: 1_024, budget: server.inputBudget },
});

/** The HTTP/1 side of a client port, without a socket. */
export const httpTargets: readonly FuzzTarget[] = [
  {
    name: "HTTP/1 request",
    corpus: textInputs(
      "GET /health?serializable=true HTTP/1.1\r\nHost: localhost\r\n\r\n",
      "GET /discovery/prometheus?service=a%2Fb&namespace=c/ HTTP/1.1\r\nHost: localhost\r\n\r\n",
      "GET /version HTTP/1.1\r\nHost: [::1]:2379\r\nConnection: close\r\n\r\n",
      "POST /v3/kv/put HTTP/1.1\r\nHost: localhost\r\nContent-Length: 2\r\n\r\n{}",
      'POST /v3/lease/keepalive HTTP/1.1\r\nHost: localhost\r\nContent-Length: 16\r\n\r\n{"ID":5}{"ID":6}',
      'PUT /v3/text/keys/a%20b?lease=5 HTTP/1.1\r\nHost: localhost\r\nIf-Match: "7"\r\nContent-Length: 2\r\n\r\nab',
      "GET /readyz?verbose&exclude=x HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n",
    ),
    share: 0.2,
    run: async (input) => {
      const connection = new ScriptedConnection(input);
      service.accept(connection as unknown as Socket);
      for (let turns = 0; service.connectionCount > 0; turns++) {
        assert(turns < TURNS_MAX, "the connection is closed");
        await nextTurn();
        if (turns === ANSWERED_AFTER_TURNS) connection.push(null);
      }
      if (caught.length > 0) throw caught.splice(0)[0];
      const [answer] = connection.answered;
      if (answer === undefined) return "no response";
      const [, status] = /^HTTP\/1\.1 (\d{3}) /.exec(answer.toString()) ?? [];
      assert(status !== undefined, "the response is valid HTTP");
      return status;
    },
    refusals: [],
  },
];

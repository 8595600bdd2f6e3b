import { codeName, Histogram, Status } from "@conclave/base";
import type { MethodCounts, RpcServer } from "@conclave/rpc";
import {
  Auth,
  Cluster,
  Election,
  Health,
  KV,
  Lease,
  Lock,
  Maintenance,
  Watch,
} from "@conclave/wire";
import type { LabelledReading, MetricsRegistry } from "../observe/metrics.ts";

const SERVICES = [KV, Watch, Lease, Cluster, Maintenance, Auth, Lock, Election, Health];

/** The labels of `go-grpc-prometheus`, which etcd uses. */
const LABELS = ["grpc_type", "grpc_service", "grpc_method"];

const CODES = Object.values(Status).map((code) => [code, codeName(code)] as const);

interface CountedMethod {
  /** In the order of {@link LABELS}. */
  readonly labels: readonly string[];
  readonly counts: MethodCounts;
}

/** Metrics of gRPC and gateway calls. Every method has its series from the start, because `rate()` needs an initial zero. */
export function registerCallMetrics(registry: MetricsRegistry, server: RpcServer): void {
  const methods = countedMethods(server);
  const counter = (name: string, help: string, read: (counts: MethodCounts) => number): void => {
    registry.addFamily({ name, type: "counter", help, labels: LABELS }, () =>
      methods.map(({ labels, counts }): LabelledReading => [labels, read(counts)]),
    );
  };
  counter("grpc_server_started_total", "Total number of RPCs started.", ({ started }) => started);
  counter(
    "grpc_server_msg_received_total",
    "Total number of gRPC messages received.",
    ({ messagesReceived }) => messagesReceived,
  );
  counter(
    "grpc_server_msg_sent_total",
    "Total number of gRPC messages sent.",
    ({ messagesSent }) => messagesSent,
  );
  registry.addFamily(
    {
      name: "grpc_server_handled_total",
      type: "counter",
      help: "Total number of RPCs completed, by status code.",
      labels: [...LABELS, "grpc_code"],
    },
    () =>
      methods.flatMap(({ labels, counts }) =>
        CODES.map(([code, name]): LabelledReading => [[...labels, name], counts.ended[code]!]),
      ),
  );
  registry.addFamily(
    {
      name: "grpc_server_handling_seconds",
      type: "histogram",
      help: "Duration of RPCs. Methods that were never called are omitted.",
      labels: LABELS,
    },
    () =>
      methods
        .filter(({ counts }) => counts.started > 0)
        .map(({ labels, counts }): LabelledReading => [labels, counts.durations]),
  );
  const sum = (name: string, help: string, read: (counts: MethodCounts) => number): void => {
    registry.counter(name, help, () =>
      methods.reduce((total, { counts }) => total + read(counts), 0),
    );
  };
  sum(
    "etcd_network_client_grpc_received_bytes_total",
    "Bytes of all messages received from clients.",
    ({ bytesReceived }) => bytesReceived,
  );
  sum(
    "etcd_network_client_grpc_sent_bytes_total",
    "Bytes of all messages sent to clients.",
    ({ bytesSent }) => bytesSent,
  );
  registerLongCalls(registry, server);
}

/** etcd has separate metrics for some long-running calls. */
function registerLongCalls(registry: MetricsRegistry, { methods }: RpcServer): void {
  const duration = (name: string, { path }: { readonly path: string }, help: string): void => {
    const counts = methods.get(path)?.counts;
    const durations = counts?.durations ?? new Histogram([]);
    registry.histogram(name, help, () => durations);
  };
  const { Defragment, Snapshot, Hash, HashKV } = Maintenance;
  duration("etcd_disk_backend_defrag_duration_seconds", Defragment, "Time to defragment.");
  duration("etcd_disk_backend_snapshot_duration_seconds", Snapshot, "Time to send a backup.");
  duration("etcd_mvcc_hash_duration_seconds", Hash, "Time to hash the store.");
  duration("etcd_mvcc_hash_rev_duration_seconds", HashKV, "Time to hash the keys.");
  const name = "etcd_disk_defrag_inflight";
  registry.gauge(name, "Number of defragmentations in progress.", () => {
    const { started = 0, durations } = methods.get(Defragment.path)?.counts ?? {};
    return started - (durations?.count ?? 0);
  });
}

function countedMethods({ methods }: RpcServer): readonly CountedMethod[] {
  const types = new Map(
    SERVICES.flatMap((service) => Object.values(service)).map((method) => [
      method.path,
      typeOf(method),
    ]),
  );
  return [...methods].map(([path, { counts }]) => {
    const [, service = "", method = ""] = path.split("/");
    return { labels: [types.get(path) ?? "bidi_stream", service, method], counts };
  });
}

function typeOf(method: {
  readonly requestStream: boolean;
  readonly responseStream: boolean;
}): string {
  if (method.requestStream) return method.responseStream ? "bidi_stream" : "client_stream";
  return method.responseStream ? "server_stream" : "unary";
}

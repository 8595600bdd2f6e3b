import type { Member } from "../member/member.ts";
import type { LabelledReading, MetricsRegistry, Reading } from "../observe/metrics.ts";
import { formatId } from "../peer/peer-protocol.ts";
import type { PeerTraffic } from "../peer/peer-traffic.ts";

/** The names, types and labels are etcd's. `To` and `From` are a peer's ID. */
const METRICS: readonly (readonly [
  name: string,
  type: "counter" | "gauge" | "histogram",
  label: "To" | "From",
  help: string,
  read: (traffic: PeerTraffic) => Reading,
])[] = [
  [
    "etcd_network_peer_sent_bytes_total",
    "counter",
    "To",
    "Bytes sent to a peer.",
    ({ bytesSent }) => bytesSent,
  ],
  [
    "etcd_network_peer_received_bytes_total",
    "counter",
    "From",
    "Bytes received from a peer.",
    ({ bytesReceived }) => bytesReceived,
  ],
  [
    "etcd_network_peer_sent_failures_total",
    "counter",
    "To",
    "Messages that could not be sent immediately because the peer was unreachable or too slow.",
    ({ sendFailures }) => sendFailures,
  ],
  [
    "etcd_network_peer_round_trip_time_seconds",
    "histogram",
    "To",
    "Round-trip time to a peer, measured every 5 s.",
    ({ roundTrips }) => roundTrips,
  ],
  [
    "etcd_network_snapshot_send_inflights_total",
    "gauge",
    "To",
    "Snapshots that are being sent to a peer.",
    ({ snapshots }) => snapshots.sending,
  ],
  [
    "etcd_network_snapshot_send_success",
    "counter",
    "To",
    "Snapshots sent to a peer successfully.",
    ({ snapshots }) => snapshots.sent,
  ],
  [
    "etcd_network_snapshot_send_failures",
    "counter",
    "To",
    "Snapshots that could not be sent to a peer completely.",
    ({ snapshots }) => snapshots.failed,
  ],
];

/** Registers the metrics of a member's peer connections. */
export function registerPeerMetrics(registry: MetricsRegistry, { id, peers }: Member): void {
  const others = (): (readonly [bigint, PeerTraffic])[] => [...peers.traffic.all()];
  for (const [name, type, label, help, read] of METRICS) {
    registry.addFamily({ name, type, help, labels: [label] }, () =>
      others().map(([peer, traffic]): LabelledReading => [[formatId(peer)], read(traffic)]),
    );
  }
  const labels = ["Local", "Remote"];
  const local = formatId(id);
  registry.addFamily(
    {
      name: "etcd_network_active_peers",
      type: "gauge",
      help: "Whether this member is connected to a peer: 1 or 0.",
      labels,
    },
    () => {
      const connected = new Set(peers.links.connected);
      return others().map(([peer]) => [[local, formatId(peer)], Number(connected.has(peer))]);
    },
  );
  registry.addFamily(
    {
      name: "etcd_network_disconnected_peers_total",
      type: "counter",
      help: "Times that the connection to a peer ended.",
      labels,
    },
    () => others().map(([peer, { disconnects }]) => [[local, formatId(peer)], disconnects]),
  );
}

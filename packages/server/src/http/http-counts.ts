import { Histogram } from "@conclave/base";
import type { LabelledReading, MetricsRegistry } from "../observe/metrics.ts";

/** Other methods share one label, because clients can send arbitrary method names. */
const METHODS: ReadonlySet<string> = new Set(["GET", "HEAD", "POST", "PUT", "DELETE", "OPTIONS"]);
/** `prometheus.ExponentialBuckets(0.0005, 2, 13)` of etcd. Seconds. */
const DURATION_BOUNDS = Array.from({ length: 13 }, (_, power) => 0.0005 * 2 ** power);

class CheckCounts {
  passed = 0;
  failed = 0;
  hasPassedLast = false;
}

/** Counts of plain HTTP requests and of health check results. */
export class HttpCounts {
  readonly health = new CheckCounts();
  /** By probe, such as `readyz`, and the name of the check. */
  readonly checks = new Map<string, CheckCounts>();
  readonly #received = new Map<string, number>();
  /** By method and status. */
  readonly #failed = new Map<string, number>();
  readonly #durations = new Map<string, Histogram>();

  onCheck(probe: string, name: string, hasPassed: boolean): void {
    const key = `${probe}/${name}`;
    const counts = this.checks.getOrInsertComputed(key, () => new CheckCounts());
    tally(counts, hasPassed);
  }

  onHealth(hasPassed: boolean): void {
    tally(this.health, hasPassed);
  }

  onAnswer(rawMethod: string, status: number, durationMs: number): void {
    const method = METHODS.has(rawMethod) ? rawMethod : "other";
    this.#received.set(method, (this.#received.get(method) ?? 0) + 1);
    if (status >= 400) {
      const key = `${method} ${status}`;
      this.#failed.set(key, (this.#failed.get(key) ?? 0) + 1);
      return;
    }
    const durations = this.#durations.getOrInsertComputed(
      method,
      () => new Histogram(DURATION_BOUNDS),
    );
    durations.observe(durationMs / 1_000);
  }

  /** Uses etcd's metric names. In etcd, `etcd_http_…` counted requests to the v2 API. */
  register(registry: MetricsRegistry): void {
    registry.counter(
      "etcd_server_health_success",
      "Total number of successful /health checks.",
      () => this.health.passed,
    );
    registry.counter(
      "etcd_server_health_failures",
      "Total number of failed /health checks.",
      () => this.health.failed,
    );
    const labels = ["type", "name"];
    registry.addFamily(
      {
        name: "etcd_server_healthcheck",
        type: "gauge",
        help: "Whether the latest /livez or /readyz check passed: 1 or 0.",
        labels,
      },
      () => [...this.checks].map(([key, check]) => [key.split("/"), Number(check.hasPassedLast)]),
    );
    registry.addFamily(
      {
        name: "etcd_server_healthchecks_total",
        type: "counter",
        help: "Total number of /livez and /readyz checks, by result.",
        labels: [...labels, "status"],
      },
      () =>
        [...this.checks].flatMap(([key, { passed, failed }]): LabelledReading[] => [
          [[...key.split("/"), "success"], passed],
          [[...key.split("/"), "error"], failed],
        ]),
    );
    this.#registerRequests(registry);
  }

  #registerRequests(registry: MetricsRegistry): void {
    registry.addFamily(
      {
        name: "etcd_http_received_total",
        type: "counter",
        help: "Requests for health, version, metrics and unknown paths.",
        labels: ["method"],
      },
      () => [...this.#received].map(([method, count]) => [[method], count]),
    );
    registry.addFamily(
      {
        name: "etcd_http_failed_total",
        type: "counter",
        help: "Failed requests for health, version, metrics and unknown paths.",
        labels: ["method", "code"],
      },
      () => [...this.#failed].map(([key, count]) => [key.split(" "), count]),
    );
    registry.addFamily(
      {
        name: "etcd_http_successful_duration_seconds",
        type: "histogram",
        help: "Duration of successful requests for health, version and metrics.",
        labels: ["method"],
      },
      () => [...this.#durations].map(([method, durations]) => [[method], durations]),
    );
  }
}

function tally(counts: CheckCounts, hasPassed: boolean): void {
  if (hasPassed) counts.passed += 1;
  else counts.failed += 1;
  counts.hasPassedLast = hasPassed;
}

import { Histogram, Status, type StatusCode } from "@conclave/base";

/** The default buckets of the Prometheus clients, which etcd also uses. In seconds. */
const DURATION_BOUNDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** Cumulative statistics of one method. They are plain numbers, because every request updates them. */
export class MethodCounts {
  started = 0;
  messagesReceived = 0;
  messagesSent = 0;
  /** Message bytes, excluding framing. */
  bytesReceived = 0;
  bytesSent = 0;
  /** Calls that ended, by their status code. */
  readonly ended: Float64Array = new Float64Array(Status.UNAUTHENTICATED + 1);
  /** Seconds from a call's start to its end. */
  readonly durations = new Histogram(DURATION_BOUNDS);

  onReceived(bytes: number): void {
    this.messagesReceived += 1;
    this.bytesReceived += bytes;
  }

  onSent(bytes: number): void {
    this.messagesSent += 1;
    this.bytesSent += bytes;
  }

  onEnd(code: StatusCode, durationMs: number): void {
    this.ended[code]! += 1;
    this.durations.observe(durationMs / 1_000);
  }
}

import { exponentialBounds, Histogram } from "@conclave/base";

/** A histogram of disk write durations in seconds, with etcd's buckets. */
export function diskDurations(): Histogram {
  return new Histogram(exponentialBounds(0.001, 2, 14));
}

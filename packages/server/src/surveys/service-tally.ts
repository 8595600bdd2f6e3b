import { type ByteString, bytesOf } from "@conclave/base";
import { listingOf, type StoredEndpoint, serviceOf } from "@conclave/wire";
import type { Audience, LabelledReading } from "../observe/metrics.ts";

type Status = StoredEndpoint["status"];

/** Instances that are counted, because each takes memory. Count. */
const INSTANCES_MAX = 200_000;
/** A longer name is not used as a label. Characters. */
const NAME_MAX = 256;
/** How a registration or a health record begins, both in Go's `naming/endpoints` and in the SDK. */
const VALUE_START = Buffer.from('{"Op":');
/** The SDK's other keys, which may be numerous, and whose values need not be read. */
const NO_INSTANCE = /conclave\.(jobs|limits|queue|shards|transact|transfer)\//;

/** Counts the instances of each service among leased keys. */
export class ServiceTally {
  /** The status of each instance, by its key and by service. */
  readonly #services = new Map<string, Map<string, Status>>();
  #count = 0;

  add(key: ByteString, readValue: () => Uint8Array | null): void {
    const value = this.#count < INSTANCES_MAX && !NO_INSTANCE.test(key) ? readValue() : null;
    if (value === null || !VALUE_START.equals(value.subarray(0, VALUE_START.length))) return;
    const listing = listingOf(bytesOf(key).toString(), Buffer.from(value).toString());
    const name = listing === null ? "" : serviceOf(listing.endpoint);
    if (listing === null || name === "" || name.length > NAME_MAX) return;
    const instances = this.#services.getOrInsertComputed(name, () => new Map<string, Status>());
    const { endpoint, isRegistered } = listing;
    if (isRegistered || !instances.has(endpoint.key)) instances.set(endpoint.key, endpoint.status);
    this.#count += 1;
  }

  /** Every service has a series for `up`. Series beyond the limit of a metric are omitted, so those that alerts need come first. */
  readings(): LabelledReading[] {
    const readings: [values: [string, Status], count: number][] = [];
    for (const name of [...this.#services.keys()].sort()) {
      const counts = new Map<Status, number>([["up", 0]]);
      for (const status of this.#services.get(name)!.values())
        counts.set(status, (counts.get(status) ?? 0) + 1);
      for (const [status, count] of counts) readings.push([[name, status], count]);
    }
    const rankOf = ([[, status], count]: (typeof readings)[number]): number =>
      status === "up" ? Math.sign(count) : 2;
    return readings.sort((a, b) => rankOf(a) - rankOf(b));
  }
}

/**
 * The series of the services that the audience may see. The others share one without a name, with
 * the lowest count of instances that are up, so that an alert still notices an outage of any.
 */
export function readingsFor(
  audience: Audience,
  readings: readonly LabelledReading[],
): readonly LabelledReading[] {
  let lowest = Infinity;
  const visible = readings.filter(([[name = "", status], count]) => {
    if (audience.maySeeService(name)) return true;
    if (status === "up") lowest = Math.min(lowest, count as number);
    return false;
  });
  return lowest === Infinity ? visible : [[["", "up"], lowest], ...visible];
}

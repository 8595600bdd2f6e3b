import type { MemberProcess } from "../../support/member-process.ts";

/** One member's `/metrics` values, by name and labels. Null if it did not respond. */
type Scrape = ReadonlyMap<string, number> | null;

interface MemberRecording {
  readonly instance: string;
  readonly before: Scrape;
  readonly after: Scrape;
  readonly seconds: number;
}

/** The Prometheus job name. It matches the selectors of both etcd's alerts and ours. */
export const JOB = "conclave-etcd";
/** The duration of a replay, with one sample per minute. */
export const REPLAYED_MINUTES = 60;

/** Metrics that are extrapolated. All others keep their last value. */
const GROWING = /_(total|bytes|seconds|bucket|sum|count)$/;

/**
 * Two scrapes of running members. Alerts need minutes to fire, so a replay extrapolates: each growing metric continues at the rate that it had
 * between the scrapes.
 */
export class Recording {
  readonly #members: readonly MemberRecording[];

  private constructor(members: readonly MemberRecording[]) {
    this.#members = members;
  }

  /** @param during runs between the scrapes */
  static async of(
    members: readonly MemberProcess[],
    during: () => Promise<void>,
  ): Promise<Recording> {
    const startedMs = performance.now();
    const before = await Promise.all(members.map(scrape));
    await during();
    const after = await Promise.all(members.map(scrape));
    const seconds = (performance.now() - startedMs) / 1_000;
    return new Recording(
      members.map(({ name }, at) => ({
        instance: name,
        before: before[at] ?? null,
        after: after[at] ?? null,
        seconds,
      })),
    );
  }

  /**
   * The series of these metrics, in the notation of `promtool test rules`.
   * @param values overrides by metric, for conditions that a test cannot create quickly
   * @param isBusyOnly omits gRPC series without calls, which are most of the series and trigger no alerts
   */
  series(
    metrics: ReadonlySet<string>,
    values: Readonly<Record<string, number>> = {},
    isBusyOnly = false,
  ): { readonly series: string; readonly values: string }[] {
    return this.#members.flatMap(({ instance, before, after, seconds }) => {
      const place = `job="${JOB}",instance="${instance}"`;
      const up = after === null ? 0 : 1;
      const series = [{ series: `up{${place}}`, values: `${up}x${REPLAYED_MINUTES}` }];
      const given = new Set(Object.keys(values));
      for (const [name, scraped] of after ?? []) {
        const [, metric = "", labels = ""] = /^(\w+)(?:\{(.*)\})?$/.exec(name) ?? [];
        if (!metrics.has(metric)) continue;
        if (isBusyOnly && scraped === 0 && metric.startsWith("grpc_server_")) continue;
        if (given.has(metric)) continue;
        // Other programs fill and free the same volume.
        const isGrowing = GROWING.test(metric) && metric !== "conclave_disk_available_bytes";
        const perMinute = isGrowing ? ((scraped - (before?.get(name) ?? 0)) * 60) / seconds : 0;
        const all = labels === "" ? place : `${labels},${place}`;
        series.push({
          series: `${metric}{${all}}`,
          values: progression(metric, scraped, perMinute),
        });
      }
      for (const [name, value] of Object.entries(values)) {
        series.push({ series: `${name}{${place}}`, values: progression(name, value, 0) });
      }
      return series;
    });
  }
}

/** promtool's clock starts in 1970, so timestamps are made relative to now. */
function progression(metric: string, value: number, perMinute: number): string {
  const start = metric.endsWith("_timestamp_seconds") ? value - Date.now() / 1_000 : value;
  const step = `${perMinute < 0 ? "-" : "+"}${decimal(Math.abs(perMinute))}`;
  return `${decimal(start)}${step}x${REPLAYED_MINUTES}`;
}

/** promtool does not accept exponents here. */
function decimal(value: number): string {
  return value.toFixed(9).replace(/\.?0+$/, "");
}

async function scrape({ endpoint }: MemberProcess): Promise<Scrape> {
  const text = await textOf(endpoint);
  if (text === null) return null;
  const samples = text.split("\n").filter((line) => line !== "" && !line.startsWith("#"));
  return new Map(
    samples.map((line) => {
      const space = line.lastIndexOf(" ");
      return [line.slice(0, space), Number(line.slice(space + 1))];
    }),
  );
}

/** A member's `/metrics` response, or null if it does not respond. */
export async function textOf(endpoint: string): Promise<string | null> {
  try {
    const signal = AbortSignal.timeout(5_000);
    return await (await fetch(`http://${endpoint}/metrics`, { signal })).text();
  } catch {
    return null;
  }
}

import { assert, Histogram } from "@conclave/base";

/**
 * Numbers for operators, in Prometheus' text format. Whoever does the work counts in fields of its own; nothing here is on the way of a
 * request. All is read when somebody asks.
 */

export interface MetricDescription {
  /** As Prometheus wants it: letters, digits and underscores, ending in a unit or `_total`. */
  readonly name: string;
  readonly type: "counter" | "gauge" | "histogram";
  readonly help: string;
}

export interface FamilyDescription extends MetricDescription {
  readonly labels: readonly string[];
}

export type Reading = number | Histogram;

/** The values of a family's labels, in their order, and what is read for them. */
export type LabelledReading = readonly [values: readonly string[], reading: Reading];

/** Different label values under one name. What is beyond is left out: a server that takes thousands from its clients stops its Prometheus. */
export const SERIES_MAX = 1_000;
/** A scrape waits no longer for what takes time to find out: a disk that hangs must not hide the metrics that tell so. Milliseconds. */
const REFRESH_MS_MAX = 1_000;

const LEFT_OUT: MetricDescription = {
  name: "conclave_metric_series_left_out",
  type: "gauge",
  help: `Time series omitted from this response, because their metric has more than ${SERIES_MAX} label values.`,
};

interface Family extends FamilyDescription {
  readonly read: () => Iterable<LabelledReading>;
}

/** All metrics of one server; two servers in one process have one each. */
export class MetricsRegistry {
  readonly #families = new Map<string, Family>();
  readonly #refreshers: (() => Promise<void>)[] = [];
  #leftOut = 0;

  constructor() {
    this.add(LEFT_OUT, () => this.#leftOut);
  }

  /** @param read called at each scrape; null: there is nothing to tell now */
  add(description: MetricDescription, read: () => Reading | null): void {
    this.addFamily({ ...description, labels: [] }, () => {
      const reading = read();
      return reading === null ? [] : [[[], reading]];
    });
  }

  /** A metric that is read several times, told apart by labels. */
  addFamily(description: FamilyDescription, read: () => Iterable<LabelledReading>): void {
    const { name } = description;
    assert(/^[a-z][a-z0-9_]*$/.test(name), `${name} is no metric name`);
    assert(!this.#families.has(name), `${name} is registered twice`);
    this.#families.set(name, { ...description, read });
  }

  /**
   * Runs before each scrape, for what takes time to find out; one at a time. If it fails, or takes too long, what was found out last is
   * told again.
   */
  beforeScrape(refresh: () => Promise<void>): void {
    let running: Promise<void> | null = null;
    this.#refreshers.push(() => {
      running ??= refresh()
        .catch(() => {})
        .finally(() => {
          running = null;
        });
      return running;
    });
  }

  /** Prometheus' text format 0.0.4, metrics in order of name. */
  async scrape(): Promise<string> {
    await this.#refresh();
    const families = [...this.#families.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
    this.#leftOut = 0;
    // Last, as it counts what the others leave out.
    const texts = new Map(families.map((family) => [family.name, this.#render(family)]));
    texts.set(LEFT_OUT.name, this.#render(this.#families.get(LEFT_OUT.name)!));
    return [...texts.values()].join("");
  }

  #refresh(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, REFRESH_MS_MAX);
      void Promise.all(this.#refreshers.map((refresh) => refresh())).then(() => {
        clearTimeout(timer);
        resolve();
      });
    });
  }

  #render({ name, help, type, labels, read }: Family): string {
    const shownHelp = help.replace(/[\\\n]/g, (found) => (found === "\n" ? "\\n" : "\\\\"));
    let text = `# HELP ${name} ${shownHelp}\n# TYPE ${name} ${type}\n`;
    let count = 0;
    for (const [values, reading] of read()) {
      count += 1;
      if (count > SERIES_MAX) {
        this.#leftOut += 1;
        continue;
      }
      const pairs = labelText(name, labels, values);
      text +=
        reading instanceof Histogram
          ? renderHistogram(name, pairs, reading)
          : `${name}${braced(pairs)} ${renderNumber(reading)}\n`;
    }
    return text;
  }
}

function labelText(name: string, labels: readonly string[], values: readonly string[]): string {
  assert(labels.length === values.length, `${name}: wrong labels`);
  return labels.map((label, at) => `${label}="${escapeLabelValue(values[at]!)}"`).join(",");
}

function renderHistogram(name: string, labels: string, histogram: Histogram): string {
  const prefix = labels === "" ? "" : `${labels},`;
  let text = "";
  let cumulative = 0;
  for (const [bucket, count] of histogram.counts.entries()) {
    cumulative += count;
    const bound = histogram.upperBounds[bucket] ?? Infinity;
    text += `${name}_bucket{${prefix}le="${renderNumber(bound)}"} ${cumulative}\n`;
  }
  text += `${name}_sum${braced(labels)} ${renderNumber(histogram.sum)}\n`;
  return `${text}${name}_count${braced(labels)} ${cumulative}\n`;
}

function braced(labels: string): string {
  return labels === "" ? "" : `{${labels}}`;
}

function renderNumber(value: number): string {
  if (value === Infinity) return "+Inf";
  if (value === -Infinity) return "-Inf";
  return String(value);
}

function escapeLabelValue(value: string): string {
  return value.replace(/[\\"\n]/g, (found) => (found === "\n" ? "\\n" : `\\${found}`));
}

import { mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runCommand } from "../../support/run-command.ts";
import { promtool } from "../../support/tools.ts";
import { JOB, REPLAYED_MINUTES, type Recording } from "./recording.ts";

interface Sample {
  readonly labels: string;
  readonly value: number;
}

/** Evaluates rules and queries on a recording with promtool. */
export class Evaluation {
  readonly #recording: Recording;
  readonly #values: Readonly<Record<string, number>>;

  constructor(recording: Recording, values: Readonly<Record<string, number>> = {}) {
    this.#recording = recording;
    this.#values = values;
  }

  /**
   * The sorted names of the alerts that fire after the recording has been replayed for an hour.
   * @param rules the contents of Prometheus rule files
   */
  async firing(rules: readonly string[]): Promise<readonly string[]> {
    const found = rules.flatMap((text) => [...text.matchAll(/\balert"?: ?"?(\w+)/g)]);
    const names = [...new Set(found.map(([, name = ""]) => name))].sort();
    // One check per alert, because promtool only compares results and does not print them.
    const questions = names.map((name) => ({
      expr: `count(ALERTS{alertname="${name}",alertstate="firing"}) > bool 0`,
      samples: [{ labels: "{}", value: 1 }],
    }));
    const failed = await this.#failing(questions, rules);
    return names.filter((_, at) => !failed.has(at));
  }

  /** The queries that return no series. Grafana variables are substituted. */
  async empty(queries: readonly string[]): Promise<readonly string[]> {
    const questions = queries.map((query) => ({
      expr: `count(${filledIn(query)}) > bool 0`,
      samples: [{ labels: "{}", value: 1 }],
    }));
    const failed = await this.#failing(questions, []);
    return queries.filter((_, at) => failed.has(at));
  }

  /** @returns the indexes of the checks that failed */
  async #failing(
    questions: readonly { readonly expr: string; readonly samples: readonly Sample[] }[],
    rules: readonly string[],
  ): Promise<ReadonlySet<number>> {
    const asked = [...rules, ...questions.map(({ expr }) => expr)];
    const words = new Set(asked.flatMap((text) => text.match(/\w+/g) ?? []));
    const test = {
      rule_files: rules.map((_, at) => `rules-${at}.yml`),
      evaluation_interval: "1m",
      tests: [
        {
          interval: "1m",
          input_series: this.#recording.series(words, this.#values, rules.length > 0),
          promql_expr_test: questions.map(({ expr, samples }) => ({
            expr,
            eval_time: `${REPLAYED_MINUTES}m`,
            exp_samples: samples,
          })),
        },
      ],
    };
    await using directory = await mkdtempDisposable(join(tmpdir(), "promtool-"));
    for (const [at, text] of rules.entries()) {
      await writeFile(join(directory.path, `rules-${at}.yml`), text);
    }
    await writeFile(join(directory.path, "test.yml"), JSON.stringify(test)); // JSON is valid YAML
    const args = ["test", "rules", join(directory.path, "test.yml")];
    const { code, stdout, stderr } = await runCommand(promtool.path, args, {
      timeoutMs: 120_000,
    });
    const output = `${stdout}${stderr}`;
    const failures = [...output.matchAll(/expr: "((?:[^"\\]|\\.)*)"/g)].map(([, text]) => text);
    const places = questions.flatMap(({ expr }, at) =>
      failures.includes(JSON.stringify(expr).slice(1, -1)) ? [at] : [],
    );
    if (code !== 0 && places.length === 0) throw new Error(output.slice(0, 4_000));
    return new Set(places);
  }
}

function filledIn(query: string): string {
  return query
    .replaceAll("$cluster", JOB)
    .replaceAll("$job", JOB)
    .replaceAll("$instance", ".*")
    .replaceAll("$__rate_interval", "5m");
}

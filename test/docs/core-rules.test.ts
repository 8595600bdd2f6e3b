// @module-tag docs
// @module-tag needs/processes
// @module-tag ci

/** Every sentence of the core that says "any", "always" or "never" has a test. */
import { readFileSync } from "node:fs";
import { ConclaveError, type RegisterOptions } from "@conclave/client";
import { simulate } from "@conclave/testing";
import { expect, test, vi } from "vitest";

const ONE_MEMBER = { members: 1, seed: 1 };

vi.setConfig({ testTimeout: 60_000 });

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

/** Words of the sentence, a file below `test`, and words of the title of its test or check. */
const RULES: readonly (readonly [string, string, string])[] = [
  ["3 s at any moment", "simulation/client/outage-limits.test.ts", "outage at every phase"],
  ["durable on a majority", "simulation/checks/README.md", "and durable on a majority"],
  ["see the leaders in order", "contract/client/election.test.ts", "observers see every leader"],
  ["never shows a part", "contract/client/mirror.test.ts", "never partially visible"],
  ["after any restart", "docs/simulated-loops.test.ts", "steps stay in order if a party dies"],
  ["applied at most once", "contract/client/transact.test.ts", "is applied exactly once"],
  ["misses no change", "simulation/client/transact-wait.test.ts", "across %s"],
  ["in any interval", "simulation/client/limiter-random.test.ts", "never exceeded in any interval"],
  ["the fence of any name", "compat/postgresql/migration.test.ts", "the fence of any name"],
  ["never starts a term", "contract/client/election.test.ts", "never twice concurrently"],
  ["is never sent twice", "contract/client/fetch-once.test.ts", "a POST arrives once"],
  ["Any process can `wait`", "docs/core-rules.test.ts", "a latch stays open for any process"],
  ["can restart at any point", "docs/simulated-loops.test.ts", "steps stay in order if a party"],
  ["any number of times", "contract/client/barrier.test.ts", "a barrier is reusable"],
  ["Any other result", "contract/client/mistakes.test.ts", "a health check that returns a"],
  ["never opens for parties", "contract/client/barrier-steps.test.ts", "at different steps fail"],
  ["never applies it twice", "contract/client/transact.test.ts", "is applied exactly once"],
];

/** Instructions and titles, which claim nothing about the product. */
const NO_CLAIM = [
  "work that can stop at any point",
  "Put any cleanup",
  "monitor any program",
  "Always give `fetch`",
];

test('every sentence of the core with "any", "always" or "never" is listed with its test', () => {
  const row = /^\| core \|.*/m.exec(read("docs/README.md"))![0];
  const sentences = [...row.matchAll(/\]\((.*?)\)/g)]
    .flatMap(([, page]) => read(`docs/${page}`).split(/\n\n|\n(?=[-|])|(?<=\.\**) (?=[A-Z])/))
    .map((sentence) => sentence.replaceAll(/\s+/g, " "))
    .filter((sentence) => /\b(any|always|never)\b/i.test(sentence));
  const listed = [...RULES.map(([words]) => words), ...NO_CLAIM];
  expect(sentences.filter((each) => !listed.some((words) => each.includes(words)))).toEqual([]);
});

test.each(RULES)("the test of %j is in %s", (_, file, title) => {
  expect(read(`test/${file}`)).toContain(title);
});

const sdkError = (code: ConclaveError["code"]) => new ConclaveError(code, "not-applied", code);

test.each([
  Object.assign(new Error("the database is down"), { code: "ECONNREFUSED" }),
  new DOMException("a request took too long", "TimeoutError"),
  sdkError("PERMISSION_DENIED"),
  sdkError("UNAVAILABLE"),
])("without onError, lead continues after %s", (error) =>
  simulate(ONE_MEMBER, async (sim) => {
    using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    const stop = new AbortController();
    let terms = 0;
    const body = () => (++terms === 1 ? Promise.reject(error) : stop.abort());
    await sim.client().election("billing").lead(body, { signal: stop.signal });
    expect(terms).toBe(2);
  }),
);

test("a latch stays open for any process, after its parties have exited", () =>
  simulate(ONE_MEMBER, async (sim) => {
    const party = sim.client();
    await party.latch("load", { count: 1 }).countDown({ by: "europe" });
    await party.close();
    await sim.advance("1m");
    const latch = sim.client().latch("load");
    await latch.wait({ timeout: "1s" });
    expect(await latch.left()).toBe(0);
  }));

test.each<[string, number, () => unknown]>([
  ["returns true", 1, () => true],
  ["returns false", 0, () => false],
  ["throws", 0, () => Promise.reject(new Error("the database is down"))],
  ["hangs", 0, () => new Promise(() => {})],
])("a health check that %s leaves %i instances listed", (_, count, health) =>
  simulate(ONE_MEMBER, async (sim) => {
    using _warn = vi.spyOn(process, "emitWarning").mockReturnValue();
    const client = sim.client();
    await client.services.register("catalog", { addr: "a:80" }, { health } as RegisterOptions);
    expect((await client.services.use("catalog")).endpoints).toHaveLength(count);
  }),
);

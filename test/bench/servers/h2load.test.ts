// @module-tag tooling
// @module-tag needs/processes

import { expect, test } from "vitest";
import { reportIn } from "./h2load.ts";

/** The summary that nghttp2 1.52 prints after a timed run. */
const outputOf = ({ failed = 0, unexpected = 0 }) => `
finished in 2.00s, 51234.50 req/s, 17.60MB/s
requests: 102469 total, 102725 started, 102469 done, 102469 succeeded, ${failed} failed, ${failed} errored, 0 timeout
status codes: 102469 2xx, 0 3xx, ${unexpected} 4xx, 0 5xx
traffic: 35.21MB (36915840) total, 6.45MB (6763554) headers (space savings 46.67%), 24.43MB (25617250) data
                     min         max         mean         sd        +/- sd
time for request:      612us     21.03ms      4.98ms      1.80ms    78.15%
time for connect:      104us       612us       310us       120us    62.50%
`;

test("parses the counts, rate, response bytes and mean latency from the output of h2load", () => {
  expect(reportIn(outputOf({}))).toEqual({
    answered: 102_469,
    perSecond: 51_234.5,
    bodyBytes: 25_617_250,
    meanMs: 4.98,
  });
});

test("rejects a run with a failed request or a status other than 200", () => {
  expect(() => reportIn(outputOf({ failed: 1 }))).toThrow(/failed or unexpected responses/);
  expect(() => reportIn(outputOf({ unexpected: 3 }))).toThrow(/failed or unexpected responses/);
  expect(() => reportIn("something else")).toThrow(/failed or unexpected responses/);
});

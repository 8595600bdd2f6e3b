// @module-tag cli
// @module-tag needs/processes

import { connect } from "@conclave/client";
import { expect, test, vi } from "vitest";
import { runConclave } from "../../testing/run-conclave.ts";
import { runningMember } from "../../testing/running-member.ts";

vi.setConfig({ testTimeout: 120_000 });

const options = (...urls: readonly string[]) => urls.map((url) => `--endpoints=${url}`);

test("only the last --endpoints is used, with a warning", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const [production, staging] = [(await runningMember()).server, (await runningMember()).server];
  const both = options(production.clientUrls[0]!, staging.clientUrls[0]!);
  await using client = await connect(production.clientUrls);
  expect(await runConclave("put", "k", "v", ...both)).toMatchObject({ code: 0, output: "OK\n" });
  expect(warn).toHaveBeenCalledWith(expect.stringContaining("--endpoints is given twice"));
  await staging.close();
  expect(await runConclave("put", "k", "v", ...both)).toMatchObject({ code: 1, output: "" });
  expect(await client.kv.get("k")).toBeNull();
});

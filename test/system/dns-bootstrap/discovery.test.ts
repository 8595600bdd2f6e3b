// @module-tag membership
// @module-tag needs/processes

import { mkdtemp, rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { describe, onTestFinished, test } from "vitest";
import { sandbox } from "../../chaos/sandbox.ts";
import { dataPlace } from "../../support/data-place.ts";
import { conclaveServer } from "../../support/tools.ts";
import { JOB_TIMEOUT_MS, launch } from "./launch.ts";

const worker = fileURLToPath(
  new URL("../../../examples/worker-cluster/worker.mjs", import.meta.url),
);
const missing = conclaveServer.present ? sandbox().missing : "conclave: not built";
const because = missing === null ? "" : ` (${missing})`;

describe.skipIf(missing !== null)(`processes that know only DNS names${because}`, () => {
  test.each([
    {
      title:
        "workers elect a leader among themselves, and one that is replaced comes back with its disk or without",
      job: "workers",
      program: worker,
    },
    {
      title: "members form a cluster from etcd's SRV records once the records exist",
      job: "records",
      program: conclaveServer.path,
    },
  ] as const)(
    "$title",
    async ({ job, program }) => {
      const directory = await mkdtemp(join(await dataPlace(), "conclave-names-"));
      onTestFinished(() => rm(directory, { recursive: true, force: true }));
      await launch({ job, program, directory });
    },
    JOB_TIMEOUT_MS + 20_000,
  );
});

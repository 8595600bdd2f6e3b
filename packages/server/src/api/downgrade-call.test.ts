// @module-tag compatibility
// @module-tag needs/node

import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Status } from "@conclave/base";
import { DowngradeAction, type EtcdError, Maintenance } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { expect, onTestFinished, test } from "vitest";
import type { ServerOptions } from "../config/options.ts";
import { type RunningServer, startServer } from "../lifecycle/server.ts";
import { clientOf, IN_MEMORY } from "../testing/running-member.ts";

const { VALIDATE, ENABLE, CANCEL } = DowngradeAction;

/** The versions that a member reports, through each interface. */
function versionsOf(server: RunningServer) {
  const { call } = clientOf(server);
  const downgrade = async (action: DowngradeAction, version = ""): Promise<string> =>
    (await call(Maintenance.Downgrade, { action, version })).version;
  const told = async () => {
    const { downgradeInfo, storageVersion } = await call(Maintenance.Status, {});
    const { etcdcluster, storage } = (await (
      await fetch(`${server.clientUrls[0]}/version`)
    ).json()) as Record<string, string>;
    expect([etcdcluster, storage]).toEqual([storageVersion, storageVersion]);
    return [storageVersion, downgradeInfo?.enabled, downgradeInfo?.targetVersion];
  };
  return { downgrade, told };
}

async function started(options: ServerOptions = {}) {
  const server = await startServer({ ...IN_MEMORY, ...options });
  onTestFinished(() => server.close());
  return versionsOf(server);
}

test("a downgrade by one minor version and its cancellation respond like etcd 3.6", async () => {
  const { downgrade, told } = await started();
  const refused = (action: DowngradeAction, version: string, { code, message }: EtcdError) =>
    expect(downgrade(action, version)).rejects.toMatchObject({ code, message });
  for (const action of [VALIDATE, ENABLE]) {
    for (const text of ["", "3", "v3.5", "3.5.x", "3.5-"]) {
      await refused(action, text, EtcdErrors.wrongDowngradeVersionFormat);
    }
    for (const text of ["3.4", "3.6.0", "3.7", "2.5.0"]) {
      await refused(action, text, EtcdErrors.invalidDowngradeTargetVersion);
    }
  }
  expect(await downgrade(CANCEL)).toBe("3.6");
  expect(await downgrade(VALIDATE, "3.5.9")).toBe("3.6");
  expect(await told()).toEqual(["3.6.0", false, ""]);
  expect(await downgrade(ENABLE, "3.5")).toBe("3.6");
  expect(await told()).toEqual(["3.5.0", true, "3.5.0"]);
  await refused(ENABLE, "3.5.0", EtcdErrors.invalidDowngradeTargetVersion);
  await refused(ENABLE, "3.4.0", EtcdErrors.downgradeInProcess);
  expect(await downgrade(CANCEL)).toBe("3.5");
  expect(await told()).toEqual(["3.6.0", false, ""]);
  await refused(7 as DowngradeAction, "3.5", EtcdErrors.unknownMethod);
});

test("a downgrade survives a restart", async () => {
  const path = await mkdtemp(join(tmpdir(), "downgrade-"));
  onTestFinished(() => rm(path, { recursive: true, force: true }));
  const options = { ...IN_MEMORY, dataDirectory: path };
  const before = await startServer(options);
  await versionsOf(before).downgrade(ENABLE, "3.5.0");
  await before.close();
  const { told } = await started(options);
  expect(await told()).toEqual(["3.5.0", true, "3.5.0"]);
});

test("a member that emulates etcd 3.5 responds like it, and 3.4 has no Downgrade method", async () => {
  const { downgrade } = await started({ emulateVersion: "3.5.21" });
  await expect(downgrade(CANCEL)).rejects.toThrow(EtcdErrors.noInflightDowngrade.message);
  expect(await downgrade(ENABLE, "3.4.0")).toBe("3.5.0");
  expect(await downgrade(CANCEL)).toBe("3.4.0");
  const old = await started({ emulateVersion: "3.4.23" });
  await expect(old.downgrade(CANCEL)).rejects.toMatchObject({ code: Status.UNIMPLEMENTED });
});

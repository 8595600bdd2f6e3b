// @module-tag leases
// @module-tag needs/node

import { expect, onTestFinished, test } from "vitest";
import { systemNetwork } from "./binding-connection.ts";
import type { WorkerConnection } from "./shared-cells.ts";

const connection = { endpoints: ["127.0.0.1:2379"] } as unknown as WorkerConnection;

test.each([
  { platform: "linux", isOff: false },
  { platform: "darwin", isOff: true },
  { platform: "win32", isOff: true },
])("fast failover is off on $platform: $isOff", ({ platform, isOff }) => {
  const real = Object.getOwnPropertyDescriptor(process, "platform")!;
  onTestFinished(() => void Object.defineProperty(process, "platform", real));
  Object.defineProperty(process, "platform", { value: platform, configurable: true });
  expect(systemNetwork(connection) === "platform").toBe(isOff);
});

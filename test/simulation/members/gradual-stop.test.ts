// @module-tag shutdown
// @module-tag needs/cpu

import { RpcServer } from "@conclave/rpc";
import { simulate } from "@conclave/testing";
import { expect, onTestFinished, test, vi } from "vitest";

test.each([
  { count: 6_666, isClosedEarly: false },
  { count: 6_667, isClosedEarly: true },
])(
  "a stopping member with $count connections closes its port early: $isClosedEarly",
  ({ count, isClosedEarly }) =>
    simulate({ seed: 1 }, async (sim) => {
      onTestFinished(() => void vi.restoreAllMocks());
      const connections = Array.from({ length: count }, () => ({
        hasCalls: true,
        closeIfIdle: () => true,
      }));
      vi.spyOn(RpcServer.prototype, "connectionCount", "get").mockReturnValue(count);
      vi.spyOn(RpcServer.prototype, "listConnections").mockReturnValue(connections);
      const closePort = vi.spyOn(sim.network, "closePort");
      sim.member(0).stop();
      await sim.sleep("15s");
      expect(closePort).toHaveBeenCalledTimes(isClosedEarly ? 1 : 0);
      await sim.sleep("10s");
      expect(sim.member(0).isUp).toBe(false);
    }),
);

// @module-tag discovery
// @module-tag needs/node

import { connectivityState, experimental } from "@grpc/grpc-js";
import { expect, test } from "vitest";
import { resolveBalancerOptions } from "../../fleets/discovery/options.ts";
import { Policy, PolicyConfig } from "./policy.ts";

const { CONNECTING, READY } = connectivityState;

/** A connection that stays in one state, and ignores every request. */
function connectionIn(state: connectivityState): experimental.SubchannelInterface {
  const answers = { getConnectivityState: () => state, isHealthy: () => true };
  return new Proxy(Object(answers), { get: (known, name) => known[name] ?? (() => {}) });
}

test("calls start with the first ready connection, without waiting for the others", () => {
  const states: connectivityState[] = [];
  const policy = new Policy({
    createSubchannel: (address) => connectionIn(Object(address).port === 2 ? READY : CONNECTING),
    updateState: (state) => states.push(state),
    requestReresolution() {},
    addChannelzChild() {},
    removeChannelzChild() {},
  });
  const found = [1, 2].map((port) => ({
    addresses: [{ host: "127.0.0.1", port }],
    instance: { key: `${port}`, addr: `127.0.0.1:${port}`, status: "up", weight: 1 },
  }));
  const config = new PolicyConfig(resolveBalancerOptions({ balance: "round-robin" }));
  policy.updateAddressList(experimental.statusOrFromValue(found), config, {}, "");
  policy.destroy();
  expect(states).toEqual([READY]);
});

// @module-tag auth
// @module-tag network
// @module-tag needs/node

import { credentials } from "@grpc/grpc-js";
import { expect, test } from "vitest";
import { withoutAddressAsName } from "./credentials.ts";

test.each([
  ["127.0.0.1", ""],
  ["::1", ""],
  ["etcd.test", "etcd.test"],
])("for the host %s, grpc-js before 1.13 sends the server name %j", (host, servername) => {
  const earlier = Object.assign(credentials.createInsecure(), {
    _getConnectionOptions: () => ({}),
  });
  const options = (withoutAddressAsName(earlier) as typeof earlier)._getConnectionOptions();
  Object.assign(options, { host, servername: host });
  expect({ ...options }).toEqual({ host, servername });
});

// @module-tag monitoring
// @module-tag needs/node

import { userNotFound } from "@conclave/wire/etcd-errors";
import { expect, test } from "vitest";
import { ConclaveError } from "../../support/errors/errors.ts";
import { withRemedy } from "./refusal.ts";

test("the error for a caller that does not exist gets no remedy, because the request names no user", async () => {
  const message = `Auth/UserList: ${userNotFound.message}`;
  const error = new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
  await expect(withRemedy(Promise.reject(error))).rejects.toBe(error);
});

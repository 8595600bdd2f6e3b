// @module-tag fencing
// @module-tag needs/node

import { expect, onTestFinished, test, vi } from "vitest";
import { FENCE_SCOPE, type FenceScope } from "./fence-scope.ts";
import { StaleFenceError } from "./fence-token.ts";
import { presentFence, SEARCHED_OBJECTS_MAX } from "./postgres-fence.ts";

const scope: FenceScope = {
  namespace: { keyOf: (name) => Buffer.from(`shop/${name}`) },
  names: ["a", "b"],
  refusal: null,
};
const fence = { revision: 7, [FENCE_SCOPE]: scope };
const failingWith = (error: unknown) => presentFence({ fence }, () => Promise.reject(error));
const MESSAGE = 'fence 7 of "shop/b" is stale: the highest fence is 8';

test("the names and the fence are parameters, in both forms of the statement", async () => {
  expect.assertions(3);
  await presentFence({ fence }, async ({ text, values, template }) => {
    expect(text).toBe("SELECT conclave_fencing.present(ARRAY[$1::text, $2::text], $3::bigint)");
    expect(values).toEqual(["shop/a", "shop/b", "7"]);
    expect(String.raw(...template)).toBe(text.replace(/\$(\d)/g, (_, at) => values[at - 1]!));
  });
});

test.each([
  ["a cause", new Error("query failed", { cause: new Error(MESSAGE) })],
  ["another property", { meta: { errors: [{ original: MESSAGE }] } }],
  ["a longer message", new Error(`Raw query failed. Message: \`${MESSAGE}\``)],
  ["a string", MESSAGE],
])("the database's error is found in %s", async (_, cause) => {
  const error = await failingWith(cause).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(StaleFenceError);
  expect(error).toMatchObject({ resource: "shop/b", fence: 7, highest: 8, cause });
});

test("the SQLSTATE is enough", async () => {
  const failing = failingWith({ driverError: { sqlState: "ZF001" } });
  await expect(failing).rejects.toMatchObject({ code: "STALE_FENCE", highest: null });
});

test("any other error is passed on, even if it is circular or has the SQLSTATE as a parameter", async () => {
  const error = Object.assign(new Error("could not serialize"), {
    code: "40001",
    params: ["ZF001"],
  });
  await expect(failingWith(Object.assign(error, { error }))).rejects.toBe(error);
});

test("the search of an error is limited", async () => {
  let error = new Error(MESSAGE);
  for (let count = 0; count < SEARCHED_OBJECTS_MAX; count += 1)
    error = new Error("", { cause: error });
  await expect(failingWith(error)).rejects.toBe(error);
});

test("a callback that does not return the promise of its query is an error", async () => {
  for (const result of [undefined, { execute: () => {} }]) {
    const presenting = presentFence({ fence }, () => result as never);
    await expect(presenting).rejects.toThrow(
      "the result of execute must be the promise of the query",
    );
  }
});

test.each([null, 7, fence, { fence: { revision: 7 } }])("%j is not a holder", async (holder) => {
  await expect(presentFence(holder as never, async () => {})).rejects.toThrow(
    "holder must be a lock",
  );
});

test("a wait of 10 s is reported once with its remedy, and continues", async () => {
  vi.useFakeTimers();
  const warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  onTestFinished(() => void vi.useRealTimers().restoreAllMocks());
  await presentFence({ fence }, async () => {});
  await failingWith(new Error("refused")).catch(() => {});
  const query = Promise.withResolvers<void>();
  const presenting = presentFence({ fence }, () => query.promise);
  vi.advanceTimersByTime(9_999);
  expect(warn).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  const message = expect.stringMatching(/"shop\/a, shop\/b".*idle_in_transaction_session_timeout/);
  expect(warn).toHaveBeenCalledExactlyOnceWith(message, { code: "CONCLAVE_HOLD" });
  query.resolve();
  await presenting;
});

import type { Client, TransactBody, TransactOptions } from "@conclave/client";

/** A committed transaction, as its body saw it. */
export interface Traced<Value> {
  readonly value: Value;
  readonly revision: number;
  readonly attempts: number;
}

/** `client.transact`, for tests that check the revision of the commit or the number of attempts. */
export async function tracedTransact<Value>(
  client: Client,
  body: TransactBody<Value>,
  options: TransactOptions = {},
): Promise<Traced<Value>> {
  const commit = { revision: 0, attempts: 0 };
  const value = await client.transact((tx) => {
    tx.onCommit((revision) => Object.assign(commit, { revision, attempts: tx.attempt }));
    return body(tx);
  }, options);
  return { value, ...commit };
}

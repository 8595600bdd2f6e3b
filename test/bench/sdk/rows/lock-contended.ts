import { setTimeout as sleep } from "node:timers/promises";
import { conclave, etcd3, uniqueName } from "../libraries.ts";
import type { Row } from "../row.ts";

/** npm etcd3 has no queue, so waiters must poll. */
const RETRY_MS = 10;
const name = uniqueName("lock-contended");

export const lockContended: Row = {
  name: "lock-contended",
  title: "Lock, acquire and release, 8 tasks, one lock",
  tasks: 8,
  libraries: {
    conclave: conclave((client) => () => client.locks.request(name, () => {})),
    etcd3: etcd3(async (client) => {
      const { EtcdLockFailedError } = await import("etcd3");
      return async () => {
        for (;;) {
          try {
            return await client
              .lock(name)
              .ttl(10)
              .do(() => {});
          } catch (error) {
            if (!(error instanceof EtcdLockFailedError)) throw error;
            await sleep(RETRY_MS);
          }
        }
      };
    }),
  },
};

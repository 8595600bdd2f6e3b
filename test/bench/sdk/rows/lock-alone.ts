import { conclave, etcd3, uniqueName } from "../libraries.ts";
import type { Row } from "../row.ts";

const name = uniqueName("lock-alone");

export const lockAlone: Row = {
  name: "lock-alone",
  title: "Lock, acquire and release, one task",
  tasks: 1,
  libraries: {
    conclave: conclave((client) => () => client.locks.request(name, () => {})),
    etcd3: etcd3(
      (client) => () =>
        client
          .lock(name)
          .ttl(10)
          .do(() => {}),
    ),
  },
};

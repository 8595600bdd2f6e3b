import { once } from "node:events";
import { connect } from "node:net";
import { conclave, loadOf, redlock, uniqueName } from "../sdk/libraries.ts";
import type { Load, Row } from "../sdk/row.ts";

type Body = () => Promise<void>;

export const TTL_MS = 10_000;
const yieldOnce = async (): Promise<void> => {
  await null;
};

let count = 0;
export const newName = (): string => `${uniqueName("lock")}/${count++}`;

/** Advisory locks belong to a connection, so each task has its own. */
function postgres(tasks: number, nextName: () => string, body: Body) {
  return async (url: string): Promise<Load> => {
    const { default: pg } = await import("pg");
    const clients = Array.from({ length: tasks }, () => new pg.Client(url));
    await Promise.all(clients.map((client) => client.connect()));
    const operate = async (task: number): Promise<void> => {
      const values = [nextName()];
      const call = (name: string) =>
        clients[task]!.query({ name, text: `select ${name}(hashtextextended($1, 0))`, values });
      await call("pg_advisory_lock");
      await body();
      await call("pg_advisory_unlock");
    };
    return loadOf(operate, () => Promise.all(clients.map((client) => client.end())));
  };
}

/** The client of `floor-server.ts`. */
function floor(nextName: () => string, body: Body) {
  return async (address: string): Promise<Load> => {
    const socket = connect({ host: "127.0.0.1", port: Number(address), noDelay: true });
    await once(socket, "connect");
    const waiting: (() => void)[] = [];
    let rest = "";
    socket.setEncoding("latin1").on("data", (text: string) => {
      const ids = (rest + text).split("\n");
      rest = ids.pop()!;
      for (const id of ids) waiting[Number(id)]!();
    });
    const call = (task: number, request: string): Promise<void> =>
      new Promise((resolve) => {
        waiting[task] = resolve;
        socket.cork();
        socket.write(`${task} ${request}\n`);
        process.nextTick(() => socket.uncork());
      });
    const operate = async (task: number): Promise<void> => {
      const name = nextName();
      await call(task, `acquire ${name}`);
      await body();
      await call(task, `release ${name}`);
    };
    return loadOf(operate, () => socket.destroy());
  };
}

export function lockRow(
  shape: Omit<Row, "libraries">,
  nextName: () => string,
  body: Body = yieldOnce,
): Row {
  return {
    ...shape,
    libraries: {
      conclave: conclave((client) => () => client.locks.request(nextName(), body)),
      redlock: redlock((locks) => () => locks.using([nextName()], TTL_MS, body)),
      postgres: postgres(shape.tasks, nextName, body),
      floor: floor(nextName, body),
    },
  };
}

export const lockRows: readonly Row[] = [
  lockRow({ name: "one-task", title: "One task, a new name each time", tasks: 1 }, newName),
  lockRow({ name: "64-tasks", title: "64 tasks, a new name each time", tasks: 64 }, newName),
  lockRow(
    { name: "handover", title: "Four processes contending for one lock", tasks: 1, processes: 4 },
    () => "bench/handover",
  ),
];

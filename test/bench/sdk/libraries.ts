/** Each worker process uses one library, so the others are imported on demand. */
import { type Client, connect } from "@conclave/client";
import type { Etcd3 } from "etcd3";
import type Redlock from "redlock";
import type { Load } from "./row.ts";

/** The value that all rows write. */
export const VALUE = "v".repeat(256);

/** A name that no other process of the benchmark uses. */
export function uniqueName(word: string): string {
  return `bench/${word}/${process.pid}`;
}

/** Takes a connected client and returns the operation to repeat. */
type Prepare<Library> = (client: Library) => Operate | Promise<Operate>;
type Operate = (task: number) => Promise<unknown>;

export async function loadOf(operate: Operate, close: () => unknown): Promise<Load> {
  return {
    async operate(task) {
      const done = await operate(task);
      return typeof done === "number" ? done : 1;
    },
    async [Symbol.asyncDispose]() {
      await close();
    },
  };
}

export function conclave(prepare: Prepare<Client>) {
  return async (address: string): Promise<Load> => {
    const client = await connect(address.split(","));
    return loadOf(await prepare(client), () => client.close());
  };
}

export function etcd3(prepare: Prepare<Etcd3>) {
  return async (address: string): Promise<Load> => {
    const { Etcd3 } = await import("etcd3");
    const client = new Etcd3({ hosts: address });
    return loadOf(await prepare(client), () => client.close());
  };
}

/** redlock retries every 10 ms under contention. Its default is 200 ms. */
export function redlock(prepare: Prepare<Redlock>, retryCount = 100_000) {
  return async (address: string): Promise<Load> => {
    const { Redis } = await import("ioredis");
    const { default: Redlock } = await import("redlock");
    const servers = address.split(",").map((each) => new Redis(`redis://${each}`));
    const settings = { retryCount, retryDelay: 10, retryJitter: 5 };
    const close = () => servers.map((server) => server.disconnect());
    return loadOf(await prepare(new Redlock(servers, settings)), close);
  };
}

import { type Client, connect } from "@conclave/client";
import { Etcd3 } from "etcd3";
import { Redis } from "ioredis";
import Redlock from "redlock";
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
    const client = new Etcd3({ hosts: address });
    return loadOf(await prepare(client), () => client.close());
  };
}

/** redlock retries every 10 ms under contention. Its default is 200 ms. */
export function redlock(prepare: Prepare<Redlock>) {
  return async (address: string): Promise<Load> => {
    const [host = "", port] = address.split(":");
    const redis = new Redis(Number(port), host);
    const settings = { retryCount: 100_000, retryDelay: 10, retryJitter: 5 };
    return loadOf(await prepare(new Redlock([redis], settings)), () => redis.disconnect());
  };
}

import { rm } from "node:fs/promises";
import { join } from "node:path";
import { KV } from "@conclave/wire";
import { expect, onTestFinished } from "vitest";
import { freePorts } from "../../../../test/support/free-ports.ts";
import type { ServerOptions } from "../config/options.ts";
import { type RunningServer, startServer } from "../lifecycle/server.ts";
import { type Logger, silentLogger } from "../observe/logger.ts";
import { temporaryDirectory } from "../storage/testing/directory-run.ts";
import { runConclave } from "./run-conclave.ts";
import { bytes, clientOf } from "./running-member.ts";

export const KEY: { readonly key: Uint8Array } = { key: bytes("key") };

/** Members in this process, at fixed addresses, that can be stopped, restored and started again. Default `members`: all. */
export interface RestorableCluster {
  readonly directory: string;
  /** The file that `save` writes and `restore` reads. */
  readonly backup: string;
  pathOf(at: number): string;
  peerUrl(at: number): string;
  clientUrl(at: number): string;
  /** Starts a member without waiting until it is ready. */
  launch(at: number, options?: ServerOptions, logger?: Logger): Promise<RunningServer>;
  start(members?: readonly number[], options?: ServerOptions): Promise<void>;
  stop(members?: readonly number[]): Promise<void>;
  erase(at: number): Promise<void>;
  conclave(...args: readonly string[]): Promise<void>;
  save(...flags: readonly string[]): Promise<void>;
  restore(members?: readonly number[], ...flags: readonly string[]): Promise<void>;
  callAt(at: number): ReturnType<typeof clientOf>["call"];
  /** Writes {@link KEY}. @returns its revision, which a lock would use as its fence */
  fence(): Promise<number>;
}

/** Rejects with the error of a member that fails first, and so never becomes ready. */
export async function readyOrFailed({ ready, failed }: RunningServer): Promise<void> {
  const error = await Promise.race([ready, failed]);
  if (error !== undefined) throw error;
}

/** Starts a cluster for the current test. With `certFile`, all its URLs use TLS. */
export async function clusterOf(
  size: number,
  common: ServerOptions = {},
  firstStarted?: readonly number[],
): Promise<RestorableCluster> {
  const scheme = common.certFile === undefined ? "http" : "https";
  const directory = await temporaryDirectory();
  const ports = await freePorts(2 * size);
  const all = Array.from({ length: size }, (_, at) => at);
  const peerUrl = (at: number) => `${scheme}://127.0.0.1:${ports[at]}`;
  const clientUrl = (at: number) => `${scheme}://127.0.0.1:${ports[size + at]}`;
  const pathOf = (at: number) => join(directory, `m${at}`);
  const initialCluster = all.map((at) => `m${at}=${peerUrl(at)}`).join();
  const backup = join(directory, "backup.db");
  const running = new Map<number, RunningServer>();
  const stop = async (members: readonly number[] = all): Promise<void> => {
    await Promise.all(members.map((at) => running.get(at)?.close()));
  };
  onTestFinished(() => stop());
  const launch = async (at: number, options: ServerOptions = {}, logger = silentLogger) => {
    const place = { name: `m${at}`, dataDirectory: pathOf(at), initialCluster };
    const urls = { listenPeerUrls: [peerUrl(at)], listenClientUrls: [clientUrl(at)] };
    const server = await startServer({ ...place, ...urls, ...common, ...options }, { logger });
    running.set(at, server);
    return server;
  };
  const start = async (members: readonly number[] = all, options: ServerOptions = {}) => {
    await Promise.all(members.map(async (at) => readyOrFailed(await launch(at, options))));
  };
  const erase = (at: number) => rm(pathOf(at), { recursive: true });
  const conclave = async (...args: readonly string[]): Promise<void> => {
    const { code, errors } = await runConclave(...args);
    expect(code, errors).toBe(0);
  };
  const save = (...flags: readonly string[]) =>
    conclave(...flags, "--endpoints", clientUrl(0), "snapshot", "save", backup);
  const restore = async (members: readonly number[] = all, ...flags: readonly string[]) => {
    await stop(members);
    for (const at of members) {
      await erase(at);
      const place = [
        "--name",
        `m${at}`,
        "--data-dir",
        pathOf(at),
        "--initial-cluster",
        initialCluster,
      ];
      await conclave(
        "snapshot",
        "restore",
        backup,
        ...place,
        "--initial-advertise-peer-urls",
        peerUrl(at),
        ...flags,
      );
    }
  };
  const callAt = (at: number) => clientOf({ clientUrls: [clientUrl(at)] }).call;
  const fence = async () => (await callAt(0)(KV.Put, KEY)).header!.revision;
  await start(firstStarted);
  const urls = { peerUrl, clientUrl };
  return {
    ...urls,
    backup,
    directory,
    pathOf,
    launch,
    start,
    stop,
    erase,
    conclave,
    save,
    restore,
    callAt,
    fence,
  };
}

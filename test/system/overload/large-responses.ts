/** Responses that must be built as a whole, and transactions that copy large values. */
import { randomBytes } from "node:crypto";
import { readdirSync } from "node:fs";
import {
  CompareTarget,
  KV,
  Lease,
  RangeRequest,
  type RequestOpInit,
  SortTarget,
  TxnRequest,
  Watch,
  WatchRequest,
} from "@conclave/wire";
import { expect, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { callAll } from "./channel-caller.ts";
import { type LimitedRun, STEP_MS_MAX } from "./limited-run.ts";
import { grantAll, leaseAt, putAll } from "./populations.ts";
import { RawConnection } from "./raw-connection.ts";
import { addMember } from "./sweep.ts";

const bytes = (text: string): Buffer => Buffer.from(text);
const prefixOf = (name: string) => ({ key: bytes(`${name}/`), rangeEnd: bytes(`${name}0`) });
/** The pause of one very large write is documented, and has no limit. */
const ONE_LARGE_WRITE = Number.POSITIVE_INFINITY;
/** More than the creation and the cancellation of a watch take. */
const NOTICES_BYTES_MAX = 2_000;
const PATIENT = { timeout: 120_000 };

/** Transactions that count as writes, each of 42 × 42 × 42 reads, or of 128. */
export async function sendManyReads(run: LimitedRun, count: number): Promise<void> {
  await putAll(run, 100, (at) => ({ key: bytes(`data/${at}`), value: bytes("x") }));
  const read: RequestOpInit = { requestRange: { ...prefixOf("data"), limit: 1 } };
  const times = (length: number, operation: RequestOpInit) => ({
    success: Array<RequestOpInit>(length).fill(operation),
  });
  const nested = TxnRequest.encode(
    times(42, { requestTxn: times(42, { requestTxn: times(42, read) }) }),
  );
  await run.phase(
    "nested",
    () => callAll(run.caller, KV.Txn.path, Array(count).fill(nested)),
    ONE_LARGE_WRITE,
  );
  const flat = times(127, read);
  const put = { requestPut: { key: bytes("other") } };
  await run.phase("flat", () =>
    run.send(KV.Txn, 250 * count, () => ({ success: [...flat.success, put] })),
  );
  // Every second one waits for memory, and each fails unless all earlier ones were applied.
  // They are small, because a client that runs out of window interleaves its requests.
  const reads = Array<RequestOpInit>(127).fill({ requestRange: { key: bytes("x") } });
  const inOrderAt = (version: number) => ({
    compare: [{ key: bytes("order"), target: CompareTarget.VERSION, version }],
    success: [...(version % 2 ? [] : reads), { requestPut: { key: bytes("order") } }],
    failure: [{ requestPut: { key: bytes("missing"), ignoreValue: true } }],
  });
  await run.phase("in order", () => run.send(KV.Txn, 100 * count, inOrderAt));
  await run.phase("read-only", () => run.send(KV.Txn, 250 * count, () => flat));
}

/** Two watchers of overlapping prefixes see the previous values, while a third client sorts them. */
export async function deleteWatched(run: LimitedRun, megabytes: number): Promise<void> {
  const value = randomBytes(1_000_000);
  await run.send(KV.Put, megabytes, (at) => ({ key: bytes(`app/reports/${at}`), value }), 1);
  const received = [0, 0];
  for (const [at, name] of ["app", "app/reports"].entries()) {
    const onData = (_id: number, { length }: Buffer): void => {
      received[at]! += length;
    };
    const connection = await RawConnection.open(run.member.settings.clientPort, { onData });
    onTestFinished(() => connection[Symbol.dispose]());
    const create = WatchRequest.encode({ createRequest: { ...prefixOf(name), prevKv: true } });
    connection.sendMessages(connection.open(Watch.Watch.path), create);
  }
  await expect.poll(() => Math.min(...received), PATIENT).toBeGreaterThan(0);
  const reports = prefixOf("app/reports");
  const sort = { ...reports, sortTarget: SortTarget.VALUE, sortOrder: 1, limit: 1 };
  const sorted = RangeRequest.encode({ ...sort, revision: megabytes + 1 });
  await run.phase(
    "delete",
    async () => {
      await run.send(KV.DeleteRange, 1, () => reports);
      await callAll(run.caller, KV.Range.path, [sorted, sorted]);
      await expect.poll(() => Math.min(...received), PATIENT).toBeGreaterThan(megabytes * 1e6);
    },
    ONE_LARGE_WRITE,
  );
}

/** Over HTTP, the events are converted for each watcher. */
export async function deleteWatchedOverHttp(run: LimitedRun, megabytes: number): Promise<void> {
  const value = randomBytes(1_000_000);
  await run.send(KV.Put, megabytes, (at) => ({ key: bytes(`app/${at}`), value }), 1);
  const create_request = { key: btoa("app/"), range_end: btoa("app0"), prev_kv: true };
  const asked = { method: "POST", body: JSON.stringify({ create_request }) };
  const watch = () => fetch(`http://${run.member.endpoint}/v3/watch`, asked);
  const responses = await Promise.all(Array.from({ length: 6 }, watch));
  const readEvents = async ({ body }: Response): Promise<void> => {
    let left = (4 / 3) * megabytes * 1e6;
    for await (const chunk of body!) {
      const text = chunk.length < NOTICES_BYTES_MAX ? Buffer.from(chunk).toString() : "";
      expect(text).not.toContain("rpc error");
      left -= chunk.length;
      if (left <= 0) return;
    }
    throw new Error("the watch has ended");
  };
  const deleting = () => run.send(KV.DeleteRange, 1, () => prefixOf("app"));
  await run.phase(
    "delete",
    () => Promise.all([deleting(), ...responses.map(readEvents)]),
    ONE_LARGE_WRITE,
  );
}

/** The events are just below the limit for HTTP. */
export async function exceedFreeMemoryAsJson(run: LimitedRun, megabytes: number): Promise<void> {
  await putAll(run, 200_000, (at) => ({ key: bytes(`${at}`.padEnd(100, "-")) }));
  await deleteWatchedOverHttp(run, megabytes);
}

/** Only the last event of the revision has an id. */
export async function deleteFollowed(run: LimitedRun, count: number): Promise<void> {
  await putAll(run, count, (at) => ({ key: bytes(`app/${at}`) }));
  const { body } = await fetch(`http://${run.member.endpoint}/v3/text/watch?prefix=app/`);
  const readEvents = async (): Promise<void> => {
    const id = `id: ${count / 100 + 2}\nevent: delete`;
    let [rest, deletes] = ["", 0];
    for await (const chunk of body!.pipeThrough(new TextDecoderStream())) {
      const events = (rest + chunk).split("\n\n");
      rest = events.pop()!;
      deletes += events.filter((event) => event.includes("event: delete")).length;
      if (events.some((event) => event.startsWith(id))) break;
    }
    expect(deletes).toBe(count);
  };
  const deleting = () => run.send(KV.DeleteRange, 1, () => prefixOf("app"));
  await run.phase("delete", () => Promise.all([deleting(), readEvents()]), ONE_LARGE_WRITE);
}

/** One transaction that would copy all values is refused, and those that copy ten are served. */
export async function copyValues(run: LimitedRun, megabytes: number): Promise<void> {
  const value = randomBytes(1_000_000);
  await run.send(KV.Put, megabytes, (at) => ({ key: bytes(`${at}`), value }), 1);
  const tenAt = (tenth: number) => ({
    success: Array.from({ length: 10 }, (_, at) => ({
      requestPut: { key: bytes(`${10 * tenth + at}`), ignoreValue: true },
    })),
  });
  const success = Array.from({ length: megabytes / 10 }, (_, at) => ({ requestTxn: tenAt(at) }));
  await run.phase("copies", async () => {
    await expect(run.send(KV.Txn, 1, () => ({ success }))).rejects.toThrow("member's memory");
    await run.send(KV.Txn, megabytes / 10, tenAt);
  });
}

const COPIED_BYTES = 1_250_000;

/**
 * Writes values within the guaranteed 10 MiB at a time, and returns the operations that copy them.
 */
async function copiesOf(run: LimitedRun, megabytes: number): Promise<RequestOpInit[]> {
  const [value, count] = [randomBytes(COPIED_BYTES), (megabytes * 1e6) / COPIED_BYTES];
  await run.send(KV.Put, count, (at) => ({ key: bytes(`app/${at}`), value }), 8);
  const fourAt = (first: number) =>
    [0, 1, 2, 3].map((at) => ({
      requestPut: { key: bytes(`app/${first + at}`), ignoreValue: true, prevKv: true },
    }));
  return Array.from({ length: count / 4 }, (_, at) => ({
    requestTxn: { success: fourAt(4 * at) },
  }));
}

async function copierOf(run: LimitedRun, megabytes: number): Promise<() => Promise<void>> {
  const success = await copiesOf(run, megabytes);
  return () => run.send(KV.Txn, 1, () => ({ success })).then(() => untilStored(run));
}

/** A member applies nothing while it stores a large write. A slow disk can exceed its timeout. */
const untilStored = (run: LimitedRun): Promise<void> =>
  eventually(() => run.send(KV.Put, 1, () => ({ key: bytes("after") })), PATIENT.timeout);

export async function copyInTurn(run: LimitedRun, megabytes: number): Promise<void> {
  const copy = await copierOf(run, megabytes);
  for (const nth of [1, 2, 3]) await run.phase(`copy ${nth}`, copy, ONE_LARGE_WRITE);
  await run.member.terminate();
  await run.phase("start", () => run.member.restart());
}

export async function copyWatched(run: LimitedRun, megabytes: number): Promise<void> {
  await addMember(run);
  const copy = await copierOf(run, megabytes);
  let received = 0;
  const onData = (_id: number, { length }: Buffer): void => {
    received += length;
  };
  const connection = await RawConnection.open(run.member.settings.clientPort, { onData });
  onTestFinished(() => connection[Symbol.dispose]());
  const create = WatchRequest.encode({ createRequest: prefixOf("app") });
  connection.sendMessages(connection.open(Watch.Watch.path), create);
  await expect.poll(() => received, PATIENT).toBeGreaterThan(0);
  for (const nth of [1, 2]) {
    const read = () => expect.poll(() => received, PATIENT).toBeGreaterThan(nth * megabytes * 1e6);
    await run.phase(`copy ${nth}`, () => copy().then(read), ONE_LARGE_WRITE);
  }
}

/**
 * The limit on copies misses these, because they depend on a write that is still in progress. The
 * member is killed twice: before it has logged them for its state, and while it stores them.
 */
export async function copyAndCrash(run: LimitedRun, megabytes: number): Promise<void> {
  const { member } = run;
  const success = await copiesOf(run, megabytes);
  const compare = [{ key: bytes("go"), target: CompareTarget.VERSION, version: 1 }];
  const txns = [{ success: [{ requestPut: { key: bytes("go") } }] }, { compare, success }];
  const killAt = async (file: RegExp): Promise<void> => {
    const files = () => readdirSync(member.settings.dataDir, { recursive: true }).join("\n");
    await expect.poll(files, { ...PATIENT, interval: 5 }).toMatch(file);
    await member.kill();
    member.start();
  };
  const copy = async (): Promise<void> => {
    const sent = run.send(KV.Txn, 2, (at) => txns[at]!).catch(() => {});
    await killAt(/\d{7}\.log\.tmp$/m);
    await killAt(/\d{7}\.log$/m);
    await sent;
    await untilStored(run);
  };
  await run.phase("copies", copy, ONE_LARGE_WRITE);
  const body = JSON.stringify({ key: btoa("app/"), range_end: btoa("app0"), keys_only: true });
  const response = await fetch(`http://${member.endpoint}/v3/kv/range`, { method: "POST", body });
  const { kvs } = (await response.json()) as { kvs: { version: string }[] };
  expect(kvs.map(({ version }) => version)).toEqual(Array(4 * success.length).fill("2"));
}

/** With many keys in its index, the member has less memory left than the values take. */
export async function exceedFreeMemory(run: LimitedRun, megabytes: number): Promise<void> {
  const [value, range] = [randomBytes(1_000_000), prefixOf("app")];
  await run.send(KV.Put, megabytes, (at) => ({ key: bytes(`app/${at}`), value }), 1);
  await putAll(run, 500_000, (at) => ({ key: bytes(`${at}`.padEnd(100, "-")) }));
  const sort = { ...range, sortTarget: SortTarget.VALUE, sortOrder: 1, keysOnly: true };
  await run.phase("sorts", () => run.send(KV.Range, 4, () => sort));
  await deleteAndReceive(run, megabytes);
}

/** Deletes `app/`, and waits until a watcher has received the previous values. */
async function deleteAndReceive(run: LimitedRun, megabytes: number): Promise<void> {
  const seen = await watchPrevious(run, false, 0);
  const deleteAndRead = async (): Promise<void> => {
    await run.send(KV.DeleteRange, 1, () => prefixOf("app"));
    await untilReceived(run, [seen], megabytes * 1e6);
  };
  await run.phase("delete", deleteAndRead);
}

/** A delete that can never fit is refused. One just below that limit is applied, with a watcher. */
export async function deleteManyKeys(run: LimitedRun, count: number): Promise<void> {
  const range = prefixOf("app");
  await putAll(run, count, (at) => ({ key: bytes(`app/${at}`), value: bytes("value") }));
  await putAll(run, count / 4, (at) => ({ key: bytes(`more/${at}`) }));
  const all = { key: bytes("\0"), rangeEnd: bytes("\0") };
  await expect(run.send(KV.DeleteRange, 1, () => all)).rejects.toThrow("member's memory");
  const inTxn = { success: [{ requestDeleteRange: all }] };
  await expect(run.send(KV.Txn, 1, () => inTxn)).rejects.toThrow("member's memory");
  await run.send(KV.Txn, 1, () => ({ failure: inTxn.success }));
  await run.send(KV.DeleteRange, 1, () => prefixOf("more"));
  let received = 0;
  const onData = (_id: number, { length }: Buffer): void => {
    received += length;
  };
  using connection = await RawConnection.open(run.member.settings.clientPort, { onData });
  const create = WatchRequest.encode({ createRequest: range });
  connection.sendMessages(connection.open(Watch.Watch.path), create);
  await expect.poll(() => received, PATIENT).toBeGreaterThan(0);
  const read = () => expect.poll(() => received, PATIENT).toBeGreaterThan(15 * count);
  const deleting = () => run.send(KV.DeleteRange, 1, () => range).then(read);
  await run.phase("delete", () => deleting().then(() => untilStored(run)), ONE_LARGE_WRITE);
  await run.member.kill();
  await run.phase("start", () => run.member.restart(), ONE_LARGE_WRITE);
}

/** Watches `app/` with previous values. Resolves once the watch exists. */
async function watchPrevious(run: LimitedRun, isHttp: boolean, startRevision: number) {
  const seen = { bytes: 0, refusal: "" };
  const onData = (_id: number, payload: Uint8Array): void => {
    seen.bytes += payload.length;
    const text = seen.bytes < NOTICES_BYTES_MAX ? Buffer.from(payload).toString("latin1") : "";
    if (text.includes("rpc error")) seen.refusal = text;
  };
  if (isHttp) {
    const range = { key: btoa("app/"), range_end: btoa("app0") };
    const create_request = { ...range, prev_kv: true, start_revision: startRevision };
    const asked = { method: "POST", body: JSON.stringify({ create_request }) };
    const { body } = await fetch(`http://${run.member.endpoint}/v3/watch`, asked);
    // The response ends with the member.
    body!.pipeTo(new WritableStream({ write: (chunk) => onData(0, chunk) })).catch(() => {});
  } else {
    const connection = await RawConnection.open(run.member.settings.clientPort, { onData });
    onTestFinished(() => connection[Symbol.dispose]());
    const createRequest = { ...prefixOf("app"), prevKv: true, startRevision };
    connection.sendMessages(
      connection.open(Watch.Watch.path),
      WatchRequest.encode({ createRequest }),
    );
  }
  await expect.poll(() => seen.bytes, PATIENT).toBeGreaterThan(0);
  return seen;
}

type Seen = Awaited<ReturnType<typeof watchPrevious>>;

async function untilReceived(run: LimitedRun, watchers: Seen[], bytesMin: number): Promise<void> {
  const areAnswered = () => watchers.every((seen) => seen.refusal || seen.bytes > bytesMin);
  await expect.poll(() => !run.member.running || areAnswered(), PATIENT).toBe(true);
  expect(run.member.running).toBe(true);
  expect(watchers.map(({ refusal }) => refusal).join("")).toBe("");
}

/** One watcher sees the delete live. Two catch up while it is being stored, and one afterwards. */
export async function deleteManyWatched(run: LimitedRun, count: number, isHttp: boolean) {
  await putAll(run, count, (at) => ({ key: bytes(`app/${at}`), value: bytes("v") }));
  const [revision, bytesMin] = [count / 100 + 2, (isHttp ? 170 : 40) * count];
  const watchers = [await watchPrevious(run, isHttp, 0)];
  const deleteAndRead = async (): Promise<void> => {
    await run.send(KV.DeleteRange, 1, () => prefixOf("app"));
    for (const _ of [1, 2]) watchers.push(await watchPrevious(run, isHttp, revision));
    await untilReceived(run, watchers, bytesMin);
    await untilStored(run);
  };
  await run.phase("delete", deleteAndRead, ONE_LARGE_WRITE);
  const catchUp = async () =>
    untilReceived(run, [await watchPrevious(run, isHttp, revision)], bytesMin);
  // Finding the events takes one step, of half a second for a million.
  await run.phase("catch-up", catchUp, 2 * STEP_MS_MAX);
}

/** The end of a lease cannot be refused. */
export async function revokeManyKeys(run: LimitedRun, count: number): Promise<void> {
  await grantAll(run, 1);
  await putAll(run, count, (at) => ({ key: bytes(`app/${at}`), lease: leaseAt(0) }));
  const revoke = () => run.send(Lease.LeaseRevoke, 1, () => ({ ID: leaseAt(0) }));
  await run.phase("revoke", () => revoke().then(() => untilStored(run)), ONE_LARGE_WRITE);
}

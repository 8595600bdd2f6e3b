import { Status, seededPrng, VirtualClock } from "@conclave/base";
import {
  EventType,
  type WatchCreateRequest,
  type WatchResponseInit,
  Watch as WatchService,
} from "@conclave/wire";
import { expect } from "vitest";
import { bytesFrom, Namespace } from "../etcd/kv/keys.ts";
import { Transport } from "../etcd/transport/transport.ts";
import { Watch, type WatchOptions } from "../etcd/watch/watch.ts";
import { WatchHub } from "../etcd/watch/watch-hub.ts";
import { ScriptedCaller, settle } from "./scripted-caller.ts";

/** The watch side of a client, with the test acting as a Conclave server. */
export class WatchRig {
  readonly clock = new VirtualClock();
  readonly caller = new ScriptedCaller();
  readonly hub: WatchHub;

  constructor() {
    const retry = { retriesMax: 0, delayMinMs: 1, delayMaxMs: 1 };
    const runtime = { clock: this.clock, prng: seededPrng(1) };
    const transport = new Transport(this.caller, runtime, { timeoutMs: 5_000, retry });
    Object.defineProperty(transport.server, "isConclave", { value: true });
    this.hub = new WatchHub(transport, runtime);
  }

  watch(options: WatchOptions = {}): Watch {
    return new Watch(this.hub, new Namespace(""), "a", options);
  }

  /** The create requests sent on the current stream since the last call. */
  created(): WatchCreateRequest[] {
    const requests = this.caller.lastStream.takeSent(WatchService.Watch);
    return requests.flatMap(({ createRequest }) => createRequest ?? []);
  }

  push(response: WatchResponseInit): void {
    this.caller.lastStream.push(WatchService.Watch, response);
  }

  /** Answers the one create request that is waiting, and returns it. */
  answerCreate(storeRevision: number): WatchCreateRequest {
    const [request, ...others] = this.created();
    expect(others).toEqual([]);
    this.push({ created: true, watchId: request!.watchId, header: { revision: storeRevision } });
    return request!;
  }

  /** Advances the clock, and lets the resulting promises settle. */
  async advance(ms: number): Promise<void> {
    this.clock.advance(ms);
    await settle();
  }

  events(watchId: number, storeRevision: number, ...revisions: number[]): void {
    const events = revisions.map((modRevision) => ({
      type: EventType.PUT,
      kv: { key: bytesFrom("a"), value: bytesFrom(`v${modRevision}`), modRevision },
    }));
    this.push({ watchId, events, header: { revision: storeRevision } });
  }

  /** Breaks the stream and lets the client open the next. */
  breakStream(): void {
    this.caller.lastStream.end(Status.UNAVAILABLE, "connection lost");
    this.clock.advance(5_000);
  }
}

/** The revisions of the next events. */
export async function take(watch: Watch, count: number): Promise<number[]> {
  const revisions: number[] = [];
  while (revisions.length < count) {
    const { value } = await watch.next();
    revisions.push(value!.revision);
  }
  return revisions;
}

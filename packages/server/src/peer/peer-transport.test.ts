// @module-tag consensus
// @module-tag needs/node

import { Status, VirtualClock } from "@conclave/base";
import { clockTurn, createRpcServer, memoryChannel, memoryDial } from "@conclave/rpc";
import { expect, test } from "vitest";
import { silentLogger } from "../observe/logger.ts";
import { OpenLinks } from "./open-links.ts";
import type { PeerCaller } from "./peer-connection.ts";
import { DamagedFrames } from "./peer-frame.ts";
import { LINK_KEEP_ALIVE_MS, PeerHeader, PeerPath } from "./peer-protocol.ts";
import { PeerTraffics } from "./peer-traffic.ts";
import { PeerTransport } from "./peer-transport.ts";

const ignore = (): void => {};

const [OLD, NEW, OTHER] = ["http://old:2380", "http://new:2380", "http://other:2380"];

/** The transport of member 1, which is configured at `own`, and a member 2 that listens at some URLs. */
function transportAndPeer(own: readonly string[] = []) {
  const clock = new VirtualClock();
  const atTurnEnd = clockTurn(clock);
  const incoming = new OpenLinks();
  const seen = { dials: [] as string[], advertised: "", gone: 0, warnings: [] as string[] };
  let listening: readonly string[] = [];
  const start = () => {
    const started = createRpcServer({ clock, atTurnEnd });
    started.unary(PeerPath.ping, (call) => call.fail(Status.UNIMPLEMENTED, ""));
    started.stream(PeerPath.link, (stream) => {
      seen.advertised = stream.metadata.get(PeerHeader.peerUrls) ?? "";
      incoming.add(stream, 1n);
      const onCancel = (): void => incoming.delete(stream);
      return { onMessage: ignore, onHalfClose: ignore, onDrain: ignore, onCancel };
    });
    return started;
  };
  let server = start();
  const transport = new PeerTransport({
    self: 1n,
    clusterId: 1n,
    clock,
    logger: { ...silentLogger, warn: (message) => void seen.warnings.push(message) },
    nameOf: () => "",
    peerUrls: own,
    boot: null,
    dial: (_, endpoints, onRefused) => {
      seen.dials.push(endpoints.join());
      const reachable = () => {
        if (endpoints.some((url) => listening.includes(url))) return server;
        onRefused();
        return null;
      };
      const dial = memoryDial(reachable, atTurnEnd);
      return memoryChannel(server, clock, {
        endpoints,
        dial,
        backoff: { initialMs: 50, maxMs: 500 },
      });
    },
    onSnapshotWanted: ignore,
    onUnreachable: ignore,
    onGone: () => {
      seen.gone += 1;
    },
    onRemoved: ignore,
    onReplaced: ignore,
    callTimeoutMs: 7_000,
    silenceMsMax: 2_000,
    damagedFrames: new DamagedFrames(silentLogger),
    traffic: new PeerTraffics(),
  });
  return {
    transport,
    seen,
    restartPeerAt(...urls: readonly string[]): void {
      server.close();
      server = start();
      listening = urls;
      clock.advance(1);
    },
    store(peerUrl: string, ownUrl = OTHER): void {
      transport.setPeers(
        new Map([
          [1n, [ownUrl]],
          [2n, [peerUrl]],
        ]),
        new Set(),
      );
    },
    /** @returns the URL of the open link after that many keep-alive intervals, or null */
    linkAfter(intervals: number): string | null {
      for (let interval = 0; interval < intervals; interval += 1) {
        clock.advance(LINK_KEEP_ALIVE_MS / 2);
        incoming.sendKeepAlives();
        // Real timers are not exact, so a ping is sometimes sent one interval late.
        clock.advance(LINK_KEEP_ALIVE_MS / 2 - 1);
        transport.onInterval();
      }
      const caller = transport.callerTo(2n)?.caller as PeerCaller;
      return transport.connected.length === 0 ? null : (caller.endpoints?.[0]?.endpoint ?? null);
    },
  };
}

test.each([1, 2, 3])("an idle link to a peer with %i URLs is never replaced", (urlCount) => {
  const { transport, seen, restartPeerAt, linkAfter } = transportAndPeer();
  const urls = Array.from({ length: urlCount }, (_, at) => `http://10.0.${at}.2:2380`);
  restartPeerAt(...urls);
  transport.onPeerSeen(2n, urls);
  linkAfter(120);
  expect([transport.connected, seen.dials.length]).toEqual([[2n], 1]);
});

test("a peer that advertises its former URL is reached at the stored one, after every restart", () => {
  const { transport, store, restartPeerAt, linkAfter } = transportAndPeer();
  store(NEW);
  for (const boot of [1n, 2n, 3n]) {
    restartPeerAt(NEW);
    transport.onPeerSeen(2n, [OLD], boot);
    expect(linkAfter(2)).toBe(NEW);
  }
});

test("the stored URL is preferred if the peer responds at both", () => {
  const { transport, store, restartPeerAt, linkAfter } = transportAndPeer();
  restartPeerAt(OLD, NEW);
  store(NEW);
  transport.onPeerSeen(2n, [OLD]);
  expect(linkAfter(8)).toBe(NEW);
});

test("a member that missed the move of a peer reaches it at the advertised URL, also while it replays earlier moves", () => {
  const { transport, seen, store, restartPeerAt, linkAfter } = transportAndPeer();
  restartPeerAt(NEW);
  store(OLD);
  transport.onPeerSeen(2n, [NEW]);
  expect(linkAfter(1)).toBe(NEW);
  expect(seen.warnings.join()).toContain("a URL that is not in the member list");
  store("http://between:2380");
  expect(linkAfter(4)).toBe(NEW);
  const dials = seen.dials.length;
  store(NEW);
  expect([linkAfter(8), seen.dials.length]).toEqual([NEW, dials]);
});

test("a peer stays reachable between the update of its URL and its restart", () => {
  const { transport, store, restartPeerAt, linkAfter } = transportAndPeer();
  restartPeerAt(OLD);
  store(OLD);
  transport.onPeerSeen(2n, [OLD], 1n);
  store(NEW);
  expect(linkAfter(4)).toBe(OLD);
  restartPeerAt(NEW);
  expect(linkAfter(5)).toBe(NEW);
});

test("a refusal at a URL that is not in use does not report the peer as gone", () => {
  const { transport, seen, store, restartPeerAt, linkAfter } = transportAndPeer();
  restartPeerAt(NEW);
  store(NEW);
  transport.onPeerSeen(2n, [OLD]);
  linkAfter(4);
  expect([seen.dials.includes(OLD), seen.gone]).toEqual([true, 0]);
});

test("a member advertises its current stored URL as well as the configured one", () => {
  const { seen, store, restartPeerAt, linkAfter } = transportAndPeer([OLD]);
  restartPeerAt(OTHER);
  store(OTHER, OLD);
  linkAfter(1);
  expect(seen.advertised).toBe(OLD);
  store(OTHER, NEW);
  restartPeerAt(OTHER);
  linkAfter(3);
  expect(seen.advertised).toBe(`${NEW},${OLD}`);
});

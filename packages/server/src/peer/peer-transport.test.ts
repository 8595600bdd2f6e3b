import { Status, VirtualClock } from "@conclave/base";
import { clockTurn, createRpcServer, memoryChannel } from "@conclave/rpc";
import { expect, test } from "vitest";
import { silentLogger } from "../observe/logger.ts";
import { OpenLinks } from "./open-links.ts";
import { DamagedFrames } from "./peer-frame.ts";
import { LINK_KEEP_ALIVE_MS, PeerPath } from "./peer-protocol.ts";
import { PeerTraffics } from "./peer-traffic.ts";
import { PeerTransport } from "./peer-transport.ts";

const ignore = (): void => {};

test.each([1, 2, 3])("an idle link to a peer with %i URLs is never replaced", (urlCount) => {
  const clock = new VirtualClock();
  const incoming = new OpenLinks();
  const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock) });
  server.unary(PeerPath.ping, (call) => call.fail(Status.UNIMPLEMENTED, ""));
  server.stream(PeerPath.link, (stream) => {
    incoming.add(stream, 1n);
    const onCancel = (): void => incoming.delete(stream);
    return { onMessage: ignore, onHalfClose: ignore, onDrain: ignore, onCancel };
  });
  let dials = 0;
  const transport = new PeerTransport({
    self: 1n,
    clusterId: 1n,
    clock,
    logger: silentLogger,
    nameOf: () => "",
    peerUrls: [],
    boot: null,
    dial: (_, endpoints) => {
      dials += 1;
      return memoryChannel(server, clock, { endpoints });
    },
    onSnapshotWanted: ignore,
    onUnreachable: ignore,
    onGone: ignore,
    onRemoved: ignore,
    onReplaced: ignore,
    callTimeoutMs: 7_000,
    silenceMsMax: 2_000,
    damagedFrames: new DamagedFrames(silentLogger),
    traffic: new PeerTraffics(),
  });
  const urls = Array.from({ length: urlCount }, (_, at) => `http://10.0.${at}.2:2380`);
  transport.onPeerSeen(2n, urls);
  for (let interval = 0; interval < 120; interval += 1) {
    clock.advance(LINK_KEEP_ALIVE_MS / 2);
    incoming.sendKeepAlives();
    // Real timers are not exact, so a ping is sometimes sent one interval late.
    clock.advance(LINK_KEEP_ALIVE_MS / 2 - 1);
    transport.onInterval();
  }
  expect([transport.connected, dials]).toEqual([[2n], 1]);
});

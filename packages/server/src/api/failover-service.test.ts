// @module-tag network
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { type ExitWatch, routeText, type ServerStream, type StreamOpener } from "@conclave/rpc";
import type { LeaseEnd } from "@conclave/state-machine";
import {
  FailoverBind,
  notDirect,
  PROCESS_ID_HEADER,
  sameProcess,
  tooManyBindings,
} from "@conclave/wire";
import { expect, test } from "vitest";
import { LeaseEnds } from "../member/leases/lease-ends.ts";
import { type LogFields, silentLogger } from "../observe/logger.ts";
import { FailoverService } from "./failover-service.ts";

test("a member refuses bindings beyond its limit until one ends, and those from another route", () => {
  const route = { local: "10.0.0.1:2379", remote: "10.0.0.2:50000" };
  const machine = { revision: 1, users: { refusal: () => null } };
  const member = { state: { machine, header: () => ({}) } };
  let open!: StreamOpener;
  const server = {
    exitWatchOf: (): ExitWatch => ({ route, hasExited: false }),
    stream(_: string, opener: StreamOpener) {
      open = opener;
    },
  };
  new FailoverService(member as never, silentLogger, 1).register(server as never, server);
  const bind = (client = route.remote, processId = `${process.pid} 1`) => {
    let outcome = "";
    const stream: Partial<ServerStream> = {
      metadata: new Map([[PROCESS_ID_HEADER, processId]]) as never,
      send() {
        outcome = "bound";
        return true;
      },
      end(_, message = "") {
        outcome = message;
      },
    };
    const handler = open(stream as ServerStream);
    const value = Buffer.from(routeText(client, route.local));
    handler.onMessage(FailoverBind.request.encode({ lease: 1n, value }), true);
    return { outcome, handler };
  };
  expect(bind("10.0.0.2:50001").outcome).toBe(notDirect.message);
  const own = `${process.pid} ${performance.timeOrigin}`;
  expect(bind(route.remote, own).outcome).toBe(sameProcess.message);
  const first = bind();
  expect([first.outcome, bind().outcome]).toEqual(["bound", tooManyBindings.message]);
  first.handler.onCancel();
  expect(bind().outcome).toBe("bound");
});

test("the leader logs exits and expiries separately, and limits both the log and the list", () => {
  const clock = new VirtualClock();
  const lines: LogFields[] = [];
  const info = (message: string, fields?: LogFields) => void lines.push({ message, ...fields });
  const consensus = { isLeading: true, raft: { leader: 1n, role: "leader" } };
  const ends = new LeaseEnds({ clock, logger: { ...silentLogger, info } }, consensus as never);
  const add = (cause: LeaseEnd["cause"]) =>
    ends.add({ id: 255n, cause, keyCount: 1, firstKey: "job/1" as LeaseEnd["firstKey"] });
  for (let count = 0; count < 150; count += 1) add("expired");
  add("exited");
  clock.advance(10_000);
  add("expired");
  const fields = { lease: "ff", key: "job/1", keys: 1 };
  expect(lines.slice(9)).toEqual([
    { message: "lease expired", ...fields },
    { message: "process exited: revoked its lease", ...fields },
    { message: "lease expired", ...fields, suppressed: 140 },
  ]);
  expect(ends.recent).toHaveLength(100);
});

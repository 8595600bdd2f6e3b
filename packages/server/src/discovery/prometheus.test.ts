// @module-tag http
// @module-tag needs/node

import { setImmediate as nextTurn } from "node:timers/promises";
import { Status } from "@conclave/base";
import { createRpcServer, type WebRequest } from "@conclave/rpc";
import { KV } from "@conclave/wire";
import { expect, test } from "vitest";
import { Gateway } from "../gateway/gateway.ts";
import { GuardedRequest } from "../http/guarded-request.ts";
import { viewedMachine } from "../testing/viewed-machine.ts";
import { answerPrometheus } from "./prometheus.ts";

test.each(["before the first call", "between two calls"])(
  "a client that disconnects %s does not fail the member",
  async (when) => {
    const { view, boundary, clock } = viewedMachine({});
    const server = createRpcServer({ clock });
    server.unary(KV.Range.path, (call) => call.reply(new Uint8Array(0)));
    server.stream(KV.RangeStream.path, (stream) => ({
      onMessage: () => stream.end(Status.OK),
      onHalfClose() {},
      onCancel() {},
      onDrain() {},
    }));
    const gateway = new Gateway({
      ...{ server, clock, version: "", hostNames: [], isLimitedToHosts: false, origins: [] },
      inheritedRevision: () => 0,
      loadDiscovery: async () => (text) => answerPrometheus(view, text),
    });
    const steps: string[] = [];
    const disconnect = (): void => request.onCancel?.();
    const request = {
      ...{ method: "GET", path: "/discovery/prometheus?service=a", headers: new Map() },
      begin: disconnect,
      write: () => true,
      end: () => steps.push("end"),
    } as unknown as WebRequest;
    gateway.answer(new GuardedRequest(request, boundary));
    if (when === "before the first call") disconnect();
    await nextTurn();
    expect(steps).toEqual(when === "before the first call" ? [] : ["end"]);
    expect(() => boundary.checkCore()).not.toThrow();
  },
);

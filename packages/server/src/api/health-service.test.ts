// @module-tag monitoring
// @module-tag needs/node

import { VirtualClock } from "@conclave/base";
import { clockTurn, createRpcServer, memoryChannel } from "@conclave/rpc";
import { Health, HealthCheckRequest, HealthCheckResponse, ServingStatus } from "@conclave/wire";
import { expect, test } from "vitest";
import { CallGuard } from "./call-guard.ts";
import { HealthService } from "./health-service.ts";
import { MethodRegistry } from "./method-registry.ts";
import { StallRerouting } from "./stall-rerouting.ts";

function healthOf() {
  const clock = new VirtualClock();
  const server = createRpcServer({ clock, atTurnEnd: clockTurn(clock) });
  const member = { isServing: true, isLearner: false };
  const guard = new CallGuard({
    clock: new VirtualClock(),
    refusal: () => null,
    isLearner: () => member.isLearner,
    hasLeader: () => true,
    accessRefusal: () => null,
    electionTimeoutMs: 1_000,
    rerouting: new StallRerouting(server, () => null),
  });
  const health = new HealthService(() => member.isServing);
  health.register(new MethodRegistry(server, [guard]));
  const channel = memoryChannel(server, clock);
  const tick = (): void => {
    health.onTick();
    clock.advance(10);
  };
  const check = (service: string): string => {
    let outcome = "";
    const request = HealthCheckRequest.encode({ service });
    channel.unary(Health.Check.path, request, {}, ({ code }, body) => {
      outcome = body === null ? `code ${code}` : `${HealthCheckResponse.decode(body).status}`;
    });
    clock.advance(10);
    return outcome;
  };
  const watch = (service: string) => {
    const heard: number[] = [];
    const stream = channel.stream(
      Health.Watch.path,
      {},
      {
        onMessage: (body) => heard.push(HealthCheckResponse.decode(body).status),
        onEnd: () => {},
      },
    );
    stream.send(HealthCheckRequest.encode({ service }));
    stream.halfClose();
    clock.advance(10);
    tick();
    return { heard, stream };
  };
  return { clock, guard, member, tick, check, watch };
}

const { SERVING, NOT_SERVING, SERVICE_UNKNOWN } = ServingStatus;

test("Check reports the server's status, and NOT_FOUND for any other service", () => {
  const { member, check } = healthOf();
  expect(check("")).toBe(`${SERVING}`);
  member.isServing = false;
  expect(check("")).toBe(`${NOT_SERVING}`);
  expect(check("etcdserverpb.KV")).toBe("code 5");
});

test("Watch sends the current status, then each change once", () => {
  const { member, tick, watch } = healthOf();
  const { heard } = watch("");
  tick();
  member.isServing = false;
  tick();
  tick();
  member.isServing = true;
  tick();
  expect(heard).toEqual([SERVING, NOT_SERVING, SERVING]);
});

test("Watch reports an unknown service and stays open", () => {
  const { guard, watch } = healthOf();
  expect(watch("nobody").heard).toEqual([SERVICE_UNKNOWN]);
  expect(guard.streamCount).toBe(1);
});

test("a cancelled watch is unregistered", () => {
  const { clock, guard, tick, watch } = healthOf();
  const { heard, stream } = watch("");
  stream.cancel();
  clock.advance(10);
  tick();
  expect(heard).toEqual([SERVING]);
  expect(guard.streamCount).toBe(0);
});

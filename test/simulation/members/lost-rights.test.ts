// @module-tag auth
// @module-tag watch
// @module-tag needs/cpu

/** A member that is behind applies a loss of rights before the writes that follow it. */
import { seededPrng } from "@conclave/base";
import { type CallOptions, Channel, clockTurn } from "@conclave/rpc";
import { Auth, KV, type MethodDescriptor, PermissionType, Watch } from "@conclave/wire";
import { describe, expect, test } from "vitest";
import { SmallCluster } from "./small-cluster.ts";

const key = Buffer.from("key");

/** Three members with the users `root` and `app`, who may read {@link key}. */
async function clusterWithUsers() {
  const small = new SmallCluster(3, 1, 5);
  const { members, network, clock } = small.cluster;
  await small.until("all are ready", () => members.every(({ isReady }) => isReady));
  const leader = small.leader!;
  const follower = members.find((member) => member !== leader)!;
  const [atLeader, atFollower] = [leader, follower].map(
    ({ name }) =>
      new Channel({
        endpoints: [`${name}:2379`],
        clock,
        atTurnEnd: clockTurn(clock),
        prng: seededPrng(1),
        dial: network.dialer("client", "client", name, `${name}/client`, false),
      }),
  ) as [Channel, Channel];
  const asRoot: { metadata?: Record<string, string> } = {};
  async function call<Request, Response, Init>(
    method: MethodDescriptor<Request, Response, Init, never>,
    request: Init,
  ): Promise<Response> {
    const responses: (Response | string)[] = [];
    atLeader.unary(method.path, method.request.encode(request), asRoot, ({ message }, bytes) =>
      responses.push(bytes === null ? message : method.response.decode(Buffer.from(bytes))),
    );
    await small.until(method.path, () => responses.length > 0);
    if (typeof responses[0] === "string") throw new Error(responses[0]);
    return responses[0]!;
  }
  const signIn = async (name: string) => ({
    metadata: { token: (await call(Auth.Authenticate, { name, password: name })).token },
  });
  for (const name of ["root", "app"]) {
    await call(Auth.UserAdd, { name, password: name });
    await call(Auth.RoleAdd, { name });
    await call(Auth.UserGrantRole, { user: name, role: name });
  }
  await call(Auth.RoleGrantPermission, { name: "app", perm: { key } });
  const enable = async (): Promise<void> => {
    await call(Auth.AuthEnable, {});
    Object.assign(asRoot, await signIn("root"));
  };
  const isolateFollower = (): void => {
    for (const { name } of members) network.cut(name, follower.name);
  };
  return { small, follower, atFollower, call, signIn, enable, isolateFollower };
}

type Rig = Awaited<ReturnType<typeof clusterWithUsers>>;

const ENABLING = "authentication is enabled";
const LOSSES: Readonly<Record<string, (rig: Rig) => Promise<unknown>>> = {
  "a permission is replaced": ({ call }) =>
    call(Auth.RoleGrantPermission, { name: "app", perm: { key, permType: PermissionType.WRITE } }),
  "a password changes": ({ call }) => call(Auth.UserChangePassword, { name: "app", password: "x" }),
  [ENABLING]: ({ enable }) => enable(),
};

describe.each([
  { source: "the log", writes: 1, snapshots: 0 },
  { source: "a snapshot", writes: 60, snapshots: 1 },
])("a follower that catches up from $source", ({ writes, snapshots }) => {
  test.each(Object.keys(LOSSES))("delivers nothing that was written after %s", async (loss) => {
    const rig = await clusterWithUsers();
    const { small, call } = rig;
    let options: CallOptions = {};
    if (loss !== ENABLING) options = await rig.enable().then(() => rig.signIn("app"));
    const seen: string[] = [];
    const stream = rig.atFollower.stream(Watch.Watch.path, options, {
      onMessage(bytes) {
        const { canceled, events } = Watch.Watch.response.decode(bytes);
        seen.push(canceled ? "ended" : events.length > 0 ? "event" : "created");
      },
      onEnd: () => seen.push("ended"),
    });
    stream.send(Watch.Watch.request.encode({ createRequest: { key } }));
    await small.until("the watch exists", () => seen.length > 0);
    rig.isolateFollower();
    await LOSSES[loss]!(rig);
    for (let count = 0; count < writes; count += 1) await call(KV.Put, { key });
    await small.pass(snapshots * 10_000);
    // The entries that are in flight would otherwise arrive after all.
    for (const { name } of small.cluster.members) {
      small.cluster.network.resetLate(rig.follower.name, name, 0);
    }
    small.cluster.network.heal();
    await small.pass(3_000);
    expect(seen).toEqual(["created", "ended"]);
    expect(rig.follower.snapshotsInstalled).toBe(snapshots);
  });
});

test("a follower that is behind answers no read with a password that has been replaced", async () => {
  const rig = await clusterWithUsers();
  await rig.enable();
  const options = await rig.signIn("app");
  await rig.small.pass(200);
  rig.isolateFollower();
  await LOSSES["a password changes"]!(rig);
  await rig.call(KV.Put, { key });
  const statuses: string[] = [];
  rig.atFollower.unary(KV.Range.path, KV.Range.request.encode({ key }), options, ({ message }) =>
    statuses.push(message),
  );
  await rig.small.pass(100);
  rig.small.cluster.network.heal();
  await rig.small.until("a response", () => statuses.length > 0);
  expect(statuses[0]).toMatch(/password has changed/);
});

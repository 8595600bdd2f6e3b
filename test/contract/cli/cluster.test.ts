// @module-tag membership
// @module-tag cli
// @module-tag needs/servers

import { expect, test } from "vitest";
import { ClusterAdmin } from "../../support/cluster-admin.ts";
import { freePorts } from "../../support/free-ports.ts";
import { ProcessCluster } from "../../support/process-cluster.ts";
import { runCommand } from "../../support/run-command.ts";
import { STEP_MS, TEST_MS, until } from "../../support/started-process.ts";
import { conclaveServer, etcdctl, etcdServer, missingOf } from "../../support/tools.ts";

function commandsOf({ endpoints }: Pick<ProcessCluster, "endpoints">) {
  const env = { ...process.env, ETCDCTL_ENDPOINTS: endpoints.join() };
  const run = (path: string) => (line: string) =>
    runCommand(path, line.split(" "), { env, timeoutMs: STEP_MS });
  return { conclave: run(conclaveServer.path), etcdctl: run(etcdctl.path) };
}

for (const kind of ["conclave", "etcd"] as const) {
  const missing = missingOf([conclaveServer, etcdctl, ...(kind === "etcd" ? [etcdServer] : [])]);

  test.skipIf(missing !== "")(
    `member lists, adds, updates and removes members of ${kind}${missing}`,
    async () => {
      await using deployment = await ProcessCluster.start({ kind });
      const { conclave, etcdctl } = commandsOf(deployment);
      const [first, second] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
      const added = await conclave(`member add m2 --learner --peer-urls ${first}`);
      expect(added).toMatchObject({ code: 0, stderr: "" });
      const [, id, cluster] = /^Member (\w+) added to cluster (\w+)\n/.exec(added.stdout) ?? [];
      expect(added.stdout).toMatch(
        new RegExp(`^ETCD_INITIAL_CLUSTER="m1=http://[\\d.:]+,m2=${first}"$`, "m"),
      );

      expect((await conclave(`member update m1 --peer-urls ${second}`)).stdout).toMatch(
        new RegExp(`^Member \\w+ updated in cluster ${cluster}\n$`),
      );
      const { stdout: list } = await conclave("member list");
      expect(list).toContain(`${id}, unstarted, , ${first}, , true\n`);
      expect(list).toContain(`started, m1, ${second}, `);
      expect(list).toBe((await etcdctl("member list")).stdout);
      expect(JSON.parse((await conclave("member list -w json")).stdout)).toContainEqual({
        id,
        name: "",
        peerUrls: [first],
        clientUrls: [],
        isLearner: true,
      });
      expect(await conclave("status --cluster")).toMatchObject({
        code: 1,
        stdout: expect.stringMatching(new RegExp(`${id} .* not started`)),
      });

      const failed = (text: string) => ({
        code: 1,
        stdout: "",
        stderr: expect.stringContaining(text),
      });
      expect(await conclave(`member promote ${id}`)).toMatchObject(failed("in sync with leader"));
      expect(await conclave("member remove m9")).toMatchObject(
        failed('no member has the ID or name "m9"'),
      );
      expect((await conclave(`member remove ${id}`)).stdout).toBe(
        `Member ${id} removed from cluster ${cluster}\n`,
      );
      expect((await conclave("member list")).stdout).not.toContain(id);
    },
    TEST_MS,
  );
}

test.skipIf(!conclaveServer.present)(
  `status reports each member, also without a quorum${missingOf([conclaveServer])}`,
  async () => {
    await using deployment = await ProcessCluster.start({ kind: "conclave", members: 3 });
    const { conclave } = commandsOf(deployment);
    const [survivor, ...others] = deployment.members;
    await until(async () => {
      const { code, stdout } = await conclave(`status --cluster --endpoints ${survivor!.endpoint}`);
      const roles = stdout.match(/leader|follower/g)?.sort();
      expect([code, roles]).toEqual([0, ["follower", "follower", "leader"]]);
    });

    await Promise.all(others.map((member) => member.kill()));
    await until(async () => {
      const { code, stdout } = await conclave("status -w json");
      const away = { errors: [expect.stringContaining("connection refused")] };
      expect([code, JSON.parse(stdout)]).toMatchObject([
        1,
        [{ leaderId: "0", errors: [expect.stringContaining("no leader")] }, away, away],
      ]);
    });
  },
  TEST_MS,
);

const missingToGrow = missingOf([conclaveServer, etcdctl]);

test.skipIf(missingToGrow !== "")(
  `member promote makes a learner a voter once it has caught up${missingToGrow}`,
  async () => {
    await using cluster = await ProcessCluster.start({ members: 1 });
    const admin = new ClusterAdmin(cluster);
    const { conclave } = commandsOf({ endpoints: [cluster.member("m1").endpoint] });
    (await admin.add("m2", "m1", "--learner")).start();
    await until(async () => expect((await conclave("member list")).stdout).toMatch(/, m2, .*true/));
    await until(async () =>
      expect(await conclave("member promote m2")).toMatchObject({
        code: 0,
        stdout: expect.stringMatching(/^Member \w+ promoted in cluster \w+\n$/),
      }),
    );
    expect(await admin.members("m1")).toMatchObject([{ isLearner: false }, { isLearner: false }]);
  },
  TEST_MS,
);

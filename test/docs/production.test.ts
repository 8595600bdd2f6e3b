// @module-tag deploy
// @module-tag docs
// @module-tag needs/cores

import { readFileSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { Network, separateHosts } from "../support/hosts/network.ts";
import { builtClient, conclaveServer, curl, etcdctl, missingOf } from "../support/tools.ts";
import { adminOf, createMachines, MACHINES, root } from "./machines.ts";
import { matchesPage, runSteps, type Step, stepsOf } from "./shell-steps.ts";
import { startWitness, witnessLost } from "./witness-steps.ts";

const TIMEOUT_MS = 900_000;
const PAGE = "production.md";
const missing = missingOf([conclaveServer, builtClient, curl, etcdctl, separateHosts]);

const check = (typed: string, shown: string): Step => ({ page: "the test", typed, shown });

const waitFor = (vm: string): string =>
  `until curl -sfo /dev/null --cacert cluster/ca/ca.crt https://${vm}:2379/readyz; do sleep 0.5; done`;

/** A member remembers a correct password. On a busy machine, its first comparison can exceed the default timeout of the page's program. */
const SIGN_IN = check(
  `credentials=$('${process.execPath}' -p 'const { auth } = require("./cluster/app.json").options; JSON.stringify({ name: auth.username, password: auth.password })')
for vm in ${MACHINES.join(" ")}; do
  ${waitFor("$vm")}
  curl -s --cacert cluster/ca/ca.crt https://$vm:2379/v3/auth/authenticate -d "$credentials" | grep -c '"token"'
done`,
  "1\n1\n1",
);

/** Ends a procedure, like rolling-restart.sh. While each member is down, the other two must accept a write. */
const ROLLING_RESTART = check(
  `for vm in ${MACHINES.join(" ")}; do
    ssh $vm sudo systemctl stop conclave
    until etcdctl del missing 2> /dev/null; do sleep 0.5; done
    ssh $vm sudo systemctl start conclave
    ${waitFor("$vm")}
  done`,
  "0\n0\n0",
);

test.skipIf(missing !== "")(
  `${PAGE} leads from empty machines to a secured cluster, and through a renewal, a restore and a replacement${missing}`,
  async () => {
    await using network = await Network.create("admin", ...MACHINES);
    await createMachines(network);
    const text = readFileSync(join(root, "docs/operate", PAGE), "utf8");
    const [, program = ""] = /^ {3}```js\n(.*?)```/ms.exec(text) ?? [];
    const [init, install, renew, , restore, ...others] = stepsOf(PAGE);
    expect(others).toEqual([]);
    const greeting = check("conclave get --print-value-only app/greeting", "hello");
    const steps = [
      init!,
      install!,
      SIGN_IN,
      check(
        `mkdir node_modules; ln -s '${root}' node_modules/conclave
        '${process.execPath}' --input-type=module <<'END'\n${program}\nEND`,
        "",
      ),
      greeting,
      check(
        `curl -s --cacert cluster/ca/ca.crt https://vm2:2379/v3/kv/range -d '{"key":"YQ=="}'`,
        "…user name is empty…",
      ),
      check(
        `until ssh vm3 'ls /var/lib/conclave-backups/*.db' > /dev/null 2>&1; do sleep 1; done
        conclave status | grep -c '+conclave\\..* ok$'`,
        "3",
      ),
      check(
        "scp -r cluster/m2 vm1:; ssh vm1 sudo sh m2/install.sh || echo refused",
        "install.sh: /etc/default/conclave exists and has other settings…\nrefused",
      ),
      await startWitness("cluster/app.json"),
      renew!,
      check(`${waitFor("vm1")}; ssh vm1 grep -c 'TLS.files.were.reloaded' /var/lib/log`, "1"),
      ROLLING_RESTART,
      witnessLost("nothing"),
      check("conclave snapshot save backup.db; conclave put app/greeting later", "…\nOK"),
      restore!,
      witnessLost("the lock and recent writes"),
      ROLLING_RESTART,
      greeting,
      check(
        `ssh vm3 'sudo systemctl stop conclave; rm -r /var/lib/conclave* /etc/conclave /etc/default/conclave'
        echo ETCD_REJOIN_WITHOUT_DATA=true >> cluster/m3/conclave.env
        scp -r cluster/m3 vm3:; ssh vm3 sudo sh m3/install.sh > /dev/null 2>&1
        until conclave status 2>&1 | grep -q 'vm3.* follower .* ok$'; do sleep 1; done
        ETCDCTL_ENDPOINTS=https://vm3:2379 ${greeting.typed}`,
        "hello",
      ),
      ROLLING_RESTART,
      witnessLost("nothing"),
    ];
    const outcomes = await runSteps(steps, TIMEOUT_MS, adminOf(network));
    expect(outcomes.filter((outcome) => !matchesPage(outcome))).toEqual([]);
    expect(await readdir(join(network.directory, "vm2/home"))).toEqual([]);
  },
  TIMEOUT_MS + 20_000,
);

/** Runs the commands of troubleshooting.md beside an application that has what they look for. */
function troubleshootingSteps(): readonly Step[] {
  const application = `mkdir node_modules; ln -s '${root}' node_modules/conclave
'${process.execPath}' --input-type=module > application.log 2>&1 <<'END' &
  import { readFileSync } from "node:fs";
  import { createClient } from "conclave/client";
  const { endpoints, options } = JSON.parse(readFileSync("cluster/app.json", "utf8"));
  const client = createClient(endpoints, { ...options, timeout: "1m" });
  await client.locks.acquire("order/42", { label: "stuck-holder" });
  await client.election("billing", { value: "first-candidate" }).campaign();
  const tenants = client.shards("tenants", { ids: ["acme"] });
  void tenants.run((shard) => shard.until(), { name: "worker-0" });
  await tenants.joined();
  await client.schedule("report", "0 3 * * *", () => "report-sent").runNow();
  console.log("started");
END
application=$!
until grep -qsx started application.log; do kill -0 $application || break; sleep 0.5; done`;
  const commands = stepsOf("../troubleshooting.md").map(({ typed }) => typed);
  const found = [
    "stuck-holder",
    "first-candidate",
    "worker-0",
    "timezone",
    "report-sent",
    "Removed",
  ];
  return [
    check(application, ""),
    check(
      `{ ${commands.join("")} } > diagnosis 2>&1
      kill $application; wait $application 2> /dev/null
      ! grep 'command failed' diagnosis
      for word in ${found.join(" ")}; do grep -q $word diagnosis || { echo "no $word in:"; cat diagnosis; }; done`,
      "",
    ),
  ];
}

test.skipIf(missing !== "")(
  `the runbooks work on the cluster of ${PAGE}, and a client loses only what they say${missing}`,
  async () => {
    const machines = [...MACHINES, "vm4"];
    await using network = await Network.create("admin", ...machines);
    await createMachines(network, machines);
    const [init, install, , , restore] = stepsOf(PAGE);
    const [fullBackup, ...laterBackupSteps] = stepsOf("backup.md");
    const toPointInTime = restore!.typed.replace(
      "restore backup.db",
      "restore backup.db/next.inc --revision $(cat revision)",
    );
    const steps = [
      init!,
      install!,
      SIGN_IN,
      await startWitness("cluster/app.json"),
      ...troubleshootingSteps(),
      ...stepsOf("upgrade.md"),
      witnessLost("nothing"),
      ...stepsOf("members.md").flatMap((step) => [step, witnessLost("nothing")]),
      ROLLING_RESTART,
      witnessLost("nothing"),
      fullBackup!,
      check(
        `REVISION=$(etcdctl --dial-timeout 1m --command-timeout 1m put greeting wanted -w fields | sed -n 's/^"Revision" : //p')
        conclave put greeting later`,
        "OK",
      ),
      ...laterBackupSteps,
      check(
        `mkdir chain; mv backup.db next.inc chain; mv chain backup.db
        for vm in ${MACHINES.join(" ")}; do ssh $vm "echo $REVISION > revision"; done`,
        "",
      ),
      { ...restore!, typed: toPointInTime },
      witnessLost("the lock and recent writes"),
      check("conclave get --print-value-only greeting", "wanted"),
    ];
    const outcomes = await runSteps(steps, TIMEOUT_MS, adminOf(network));
    expect(outcomes.filter((outcome) => !matchesPage(outcome))).toEqual([]);
  },
  TIMEOUT_MS + 20_000,
);

test.skipIf(missing !== "")(
  `users.md resets the root password of the cluster of ${PAGE}${missing}`,
  async () => {
    await using network = await Network.create("admin", ...MACHINES);
    await createMachines(network);
    const [init, install] = stepsOf(PAGE);
    const reset = stepsOf("users.md").at(-1)!;
    const steps = [
      init!,
      install!,
      { ...reset, typed: reset.typed.replace("root.key", "root.key > printed") },
      check(
        `password=$(grep -oE '[A-Za-z0-9_-]{20,}' printed | head -1)
        etcdctl --dial-timeout 1m --command-timeout 1m --user "root:$password" user list`,
        "app\nroot",
      ),
      check("ssh vm1 cat /etc/default/conclave | diff - cluster/m1/conclave.env", ""),
    ];
    const outcomes = await runSteps(steps, TIMEOUT_MS, adminOf(network));
    expect(outcomes.filter((outcome) => !matchesPage(outcome))).toEqual([]);
  },
  TIMEOUT_MS + 20_000,
);

const FILL_STORE = `for n in 1 2 3 4 5 6; do head -c 1000000 /dev/zero | conclave put app/big/$n > written 2>&1 || break; done
until conclave alarm list | grep -q NOSPACE; do sleep 0.5; done`;
/** The read makes the survivor receive the writes that the witness has checked. */
const LOSE_MAJORITY = `conclave get greeting --endpoints https://vm1:2379 > read
for vm in vm2 vm3; do ssh $vm 'sudo systemctl stop conclave; rm -r /var/lib/conclave* /etc/conclave /etc/default/conclave'; done`;

test.skipIf(missing !== "")(
  `the cluster of ${PAGE} recovers from a full store and a lost majority, and changes its CA${missing}`,
  async () => {
    await using network = await Network.create("admin", ...MACHINES);
    await createMachines(network);
    const [init, install, renew, changeAuthority] = stepsOf(PAGE);
    const steps = [
      init!,
      check(
        "for n in 1 2 3; do echo ETCD_QUOTA_BACKEND_BYTES=4194304 >> cluster/m$n/conclave.env; done",
        "",
      ),
      install!,
      SIGN_IN,
      await startWitness("cluster/app.json"),
      check(FILL_STORE, ""),
      ...stepsOf("full-disk.md"),
      witnessLost("nothing"),
      check(LOSE_MAJORITY, ""),
      ...stepsOf("lost-majority.md"),
      witnessLost("the lock…"),
      changeAuthority!,
      renew!,
      ROLLING_RESTART,
      check(
        "curl -so /dev/null --cacert cluster/ca.old/ca.crt https://vm1:2379/readyz || echo rejected",
        "rejected",
      ),
    ];
    const outcomes = await runSteps(steps, TIMEOUT_MS, adminOf(network));
    expect(outcomes.filter((outcome) => !matchesPage(outcome))).toEqual([]);
  },
  TIMEOUT_MS + 20_000,
);

// @module-tag deploy
// @module-tag docs
// @module-tag needs/cores

import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { runningMember } from "../../packages/server/src/testing/running-member.ts";
import { run } from "../../scripts/commands.ts";
import { packageManagerEnvironment } from "../../scripts/install.ts";
import { sandbox } from "../../test/chaos/sandbox.ts";
import { runCommand } from "../../test/support/run-command.ts";
import {
  conclaveServer,
  helm,
  kubectl,
  missingOf,
  systemdAnalyze,
} from "../../test/support/tools.ts";
import { JOB_TIMEOUT_MS, launch } from "../../test/system/dns-bootstrap/launch.ts";
import type { Image } from "../../test/system/dns-bootstrap/pods.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));
const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));
const workers = pathOf("../worker-cluster/statefulset.yaml");

async function temporaryDirectory(onEnd: (remove: () => Promise<void>) => void): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), "conclave-deploy-"));
  onEnd(() => rm(directory, { recursive: true, force: true }));
  return directory;
}

/** The manifest of a cluster that was created from `statefulset.yaml`. */
async function renderStatefulSet(): Promise<string> {
  const args = [
    "template",
    "conclave",
    pathOf("chart"),
    "--values",
    pathOf("statefulset.values.yaml"),
  ];
  const { code, stdout, stderr } = await runCommand(helm.path, args);
  expect(code, stderr).toBe(0);
  const file = join(await temporaryDirectory(onTestFinished), "statefulset.yaml");
  await writeFile(file, stdout);
  return file;
}

test.skipIf(!systemdAnalyze.present)("systemd accepts the unit", async () => {
  const args = ["verify", pathOf("conclave.service")];
  expect(await runCommand(systemdAnalyze.path, args)).toMatchObject({ code: 0, stderr: "" });
});

describe.skipIf(!kubectl.present)(`kubectl${missingOf([kubectl])}`, () => {
  /** Without a server, kubectl parses an object into Kubernetes' types, and drops unknown fields. */
  const readBack = async (object: unknown, change: readonly string[]) => {
    const input = JSON.stringify(object);
    const args = ["set", ...change, "--local", "-f", "-", "-o", "json"];
    const { stdout, stderr } = await runCommand(kubectl.path, args, { input });
    expect(stderr).toBe("");
    return JSON.parse(stdout);
  };

  const expectKnownFields = async (file: string): Promise<void> => {
    const text = await readFile(file, "utf8");
    const objects = parseAllDocuments(text).map((document) => document.toJS());
    const running = objects.filter(({ kind }) => kind === "StatefulSet" || kind === "Pod");
    expect(running).toHaveLength(1);
    for (const object of running) {
      expect(await readBack(object, ["image", "*=checked"])).toMatchObject(
        JSON.parse(JSON.stringify(object).replaceAll(/"image":"[\w:]+"/g, '"image":"checked"')),
      );
    }
    for (const service of objects.filter(({ kind }) => kind === "Service")) {
      const { app } = service.spec.selector;
      expect(await readBack(service, ["selector", `app=${app}`])).toMatchObject(service);
    }
  };

  test.each([pathOf("kubeadm-etcd.yaml"), workers])("knows every field of %s", expectKnownFields);

  test.skipIf(!helm.present)(
    `knows every field of the plain StatefulSet${missingOf([helm])}`,
    async () => {
      await expectKnownFields(await renderStatefulSet());
    },
  );
});

/** Executes the Dockerfile in an empty folder, which stands in for the image's root. */
async function buildImage(machine: string): Promise<Image> {
  const dockerfile = await readFile(pathOf("Dockerfile"), "utf8");
  const inMachine = (text: string): string =>
    text.replaceAll(/(?<=^|[ =])\/(?=[a-z])/g, `${machine}/`);
  const succeed = async (cwd: string, command: string): Promise<void> => {
    const { code, output } = await run("sh", ["-c", inMachine(command)], {
      cwd,
      env: packageManagerEnvironment(),
      isQuiet: true,
    });
    expect(code, output).toBe(0);
  };
  await chmod(machine, 0o755); // other users run the programs in it
  await mkdir(join(machine, "tmp"));
  await succeed(machine, `git clone --quiet ${pathToFileURL(root)} /src`);
  // Hard-link the dependencies and the build output. The build redoes whatever is outdated, or everything if linking fails.
  const link =
    "cp -al --parents node_modules */node_modules packages/*/node_modules packages/*/dist";
  await run("sh", ["-c", `${link} '${machine}/src'`], { cwd: root, isQuiet: true });
  let directory = "/";
  const env: Record<string, string> = {};
  for (const [, instruction, text = ""] of dockerfile.matchAll(/^(WORKDIR|RUN|ENV) (.*)$/gm)) {
    if (instruction === "RUN") {
      if (text.startsWith("apt-get ")) continue; // the system's programs are those of this machine
      await succeed(inMachine(directory), text.replace("chown node", "chown $(id -u)"));
    } else if (instruction === "ENV") {
      const [name = "", value = ""] = text.split("=");
      env[name] = value;
    } else {
      directory = text;
      await mkdir(inMachine(directory), { recursive: true });
    }
  }
  const [, entryPoint = ""] = /^ENTRYPOINT \["(.*)"\]$/m.exec(dockerfile) ?? [];
  return { root: machine, entryPoint: [entryPoint], env, workingDirectory: directory };
}

/** Containers run as other users. */
const missing = process.getuid?.() === 0 ? sandbox().missing : "root: switching users requires it";
describe.skipIf(missing !== null)(`the image${missing === null ? "" : ` (${missing})`}`, () => {
  let image: Image;
  beforeAll(async () => {
    let remove = async (): Promise<void> => {};
    const machine = await temporaryDirectory((onEnd) => {
      remove = onEnd;
    });
    image = await buildImage(machine);
    return remove;
  }, 600_000);

  const job = async (name: "pods" | "unit", program: string, directory?: string) => {
    const place = directory ?? (await temporaryDirectory(onTestFinished));
    await launch({ job: name, program, image, directory: place });
  };

  test("has conclave on its PATH, for the commands that add the first user", async () => {
    const PATH = image.env.PATH!.replace(/^\/opt/, `${image.root}/opt`);
    const env = { PATH: `${PATH}:${dirname(process.execPath)}` };
    expect(await runCommand("sh", ["-c", "conclave version"], { env })).toMatchObject({ code: 0 });
  });

  test.skipIf(!helm.present)(
    `runs the three pods of the StatefulSet, which pass their probes and rejoin after losing their volumes${missingOf([helm])}`,
    async () => {
      await job("pods", await renderStatefulSet());
    },
    JOB_TIMEOUT_MS,
  );

  test(
    "runs the static pod on a control plane with kubeadm's certificate file names",
    async () => {
      const directory = await temporaryDirectory(onTestFinished);
      const certificates = join(directory, "etcd-0-1/certificates");
      const hosts = ["server=10.0.0.10", "peer=10.0.0.10"];
      const args = [conclaveServer.path, "certs", certificates, ...hosts];
      expect(await runCommand(process.execPath, args)).toMatchObject({ code: 0 });
      const { server } = await runningMember();
      const backup = join(directory, "etcd.db");
      const peerUrl = "https://10.0.0.10:2380";
      const restore = [
        ...["restore", backup, `--data-dir=${join(directory, "etcd-0-1/data")}`, "--name=node1"],
        ...[`--initial-cluster=node1=${peerUrl}`, `--initial-advertise-peer-urls=${peerUrl}`],
      ];
      for (const step of [["save", backup, `--endpoints=${server.clientUrls[0]}`], restore]) {
        const command = [conclaveServer.path, "snapshot", ...step];
        expect(await runCommand(process.execPath, command)).toMatchObject({ code: 0 });
      }
      await job("pods", pathOf("kubeadm-etcd.yaml"), directory);
    },
    JOB_TIMEOUT_MS,
  );

  test(
    "runs the command of the systemd unit, which reports readiness",
    async () => {
      await job("unit", pathOf("conclave.service"));
    },
    JOB_TIMEOUT_MS,
  );

  test(
    "runs workers that form their own cluster",
    async () => {
      const program = await readFile(pathOf("../worker-cluster/worker.mjs"), "utf8");
      const file = join(image.root, image.workingDirectory, "worker.mjs");
      await writeFile(file, program);
      await job("pods", workers);
    },
    JOB_TIMEOUT_MS,
  );
});

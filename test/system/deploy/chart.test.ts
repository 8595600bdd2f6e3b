// @module-tag deploy
// @module-tag needs/processes

import { readFileSync, writeFileSync } from "node:fs";
import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { generatedFiles } from "../../../examples/deploy/generate.ts";
import { runCommand } from "../../support/run-command.ts";
import { helm, missingOf, promtool } from "../../support/tools.ts";
import { EXTENSIONS } from "./extension-values.ts";
import { DEPLOY } from "./image.ts";

const TIMEOUT_MS = 120_000;

function template(values: string, release = "conclave", ...flags: readonly string[]) {
  const image = "image.repository=conclave,image.tag=v1";
  const args = [
    "template",
    release,
    join(DEPLOY, "chart"),
    "--namespace=shop",
    "--set",
    image,
    "--set",
    values,
    ...flags,
  ];
  return runCommand(helm.path, args, { timeoutMs: TIMEOUT_MS });
}

async function rendered(...args: Parameters<typeof template>) {
  const { code, stdout, stderr } = await template(...args);
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  const all = parseAllDocuments(stdout).map((document) => document.toJS());
  return { all, of: (wanted: string) => all.filter(({ kind }) => kind === wanted) };
}

describe.skipIf(!helm.present)(`the chart${missingOf([helm])}`, { timeout: TIMEOUT_MS }, () => {
  test("the generated files are current; if not, run examples/deploy/generate.ts", () => {
    for (const [path, text] of Object.entries(generatedFiles())) {
      expect(readFileSync(path, "utf8"), path).toBe(text);
    }
  });

  test("renders the same objects every time, and no Secret", async () => {
    const [first, second] = [await rendered("replicas=3"), await rendered("replicas=3")];
    expect(second.all).toEqual(first.all);
    expect(first.of("Secret")).toEqual([]);
  });

  test("gives long release names distinct names that leave room for Kubernetes' suffixes", async () => {
    const names: string[] = [];
    for (const end of ["a", "b"]) {
      const { of } = await rendered("replicas=3", "x".repeat(52) + end);
      names.push(...[...of("StatefulSet"), ...of("CronJob")].map(({ metadata }) => metadata.name));
    }
    expect(new Set(names).size).toBe(4);
    expect(names.filter((name) => name.length > 52)).toEqual([]);
  });

  test.each([
    ["image.repository=", "No image is published"],
    ["image.tag=latest", "other than latest"],
    ["replicas=2", "'/replicas': value must be one of 1, 3, 5, 7"],
    ["replicaCount=3", "'replicaCount' not allowed"],
    ["backups.fullInterval=daily", "'/backups/fullInterval'"],
    ["auth.prefix=app", "'/auth/prefix'"],
    ["auth.username=root", "cannot be root"],
    ["tls.source=existing,tls.peerSecret=a,tls.serverSecret=a", "two different Secrets"],
    ["tls.serverSecret=a", "require tls.source=existing"],
    ["tls.issuerRef.name=a", "tls.source=cert-manager"],
    ["tls.source=none,tls.requireClientCertificates=true", "requires TLS"],
    ["setupJob=false", "would create these Secrets: conclave-root"],
    ["setupJob=false,tls.source=none,auth.enabled=false,replicas=1", "requires replicas=3"],
    ["storage.existingClaim=own", "create the claims data-conclave-0"],
    ["backups.enabled=false,backups.copyTo=:s3:b", "requires backups.enabled"],
    ["backups.copyTo=s3://bucket/path", "must be an rclone remote"],
    ["backups.copyTo=bucket/path", "must be an rclone remote"],
    ["tls.source=none,tls.authorities={2}", "requires tls.source=generated"],
    ["commonLabels.app=shop", "cannot set the label app"],
  ])("refuses %s", async (values, message) => {
    expect(await template(values)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(message),
    });
  });

  test("applies the extension points, and keeps its own settings beside them", async () => {
    const flags = Object.entries(EXTENSIONS).map(
      ([key, value]) => `--set-json=${key}=${JSON.stringify(value)}`,
    );
    const { all, of } = await rendered("monitoring.enabled=true", "conclave", ...flags);
    const unlabelled = all.filter(
      ({ metadata }) => metadata.labels?.team !== "shop" || metadata.annotations?.owner !== "shop",
    );
    expect(unlabelled).toEqual(EXTENSIONS.extraDeploy);
    const { template, selector, volumeClaimTemplates } = of("StatefulSet")[0].spec;
    expect(selector).toEqual({ matchLabels: { app: "conclave" } });
    expect(volumeClaimTemplates.map(({ metadata }: typeof template) => metadata)).toEqual([
      { name: "data" },
    ]);
    const including = (...items: readonly unknown[]) => expect.arrayContaining([...items]);
    expect(template).toMatchObject({
      metadata: { labels: { app: "conclave", team: "shop", tier: "storage" } },
      spec: {
        serviceAccountName: "conclave",
        automountServiceAccountToken: true,
        affinity: { nodeAffinity: {}, podAntiAffinity: {} },
        topologySpreadConstraints: EXTENSIONS.topologySpreadConstraints,
        initContainers: [{ name: "first" }],
        containers: [
          {
            securityContext: { readOnlyRootFilesystem: false, allowPrivilegeEscalation: false },
            env: including({ name: "RELEASE", value: "conclave" }),
            envFrom: [{ configMapRef: { name: "settings" } }, { secretRef: { name: "bucket" } }],
            volumeMounts: including(...EXTENSIONS.extraVolumeMounts),
          },
          { name: "beside", image: "conclave:tools" },
        ],
        volumes: including(...EXTENSIONS.extraVolumes, {
          name: "backups",
          persistentVolumeClaim: { claimName: "shared" },
        }),
      },
    });
    expect(of("ServiceAccount")).toContainEqual(
      expect.objectContaining({
        metadata: expect.objectContaining({
          name: "conclave",
          annotations: { owner: "shop", role: "backups" },
        }),
      }),
    );
    expect(of("Service").map(({ spec }) => spec.type)).toEqual(["LoadBalancer", undefined]);
    expect(of("NetworkPolicy")[0].spec.ingress).toEqual([
      { from: [{ podSelector: selector }] },
      { ports: [{ port: 2381 }] },
      {
        ports: [{ port: 2379 }],
        from: [{ podSelector: { matchLabels: { "conclave-client": "true" } } }],
      },
      ...EXTENSIONS.networkPolicy.extraIngress,
    ]);
  });

  test("statefulset.values.yaml yields no immutable Job, and needs no permission to create Roles", async () => {
    const values = `--values=${join(DEPLOY, "statefulset.values.yaml")}`;
    const { all } = await rendered("replicas=3", "conclave", values);
    expect(new Set(all.map(({ kind }) => kind))).toEqual(
      new Set(["ConfigMap", "NetworkPolicy", "PodDisruptionBudget", "Service", "StatefulSet"]),
    );
  });

  test.each([
    ["replicas=3", 30],
    ["terminationGracePeriodSeconds=90", 90],
    ["terminationGracePeriodSeconds=null", 30],
    ["terminationGracePeriodSeconds=86400", 86_400],
  ])("with %s, a deleted pod is replaced after at most %i seconds", async (values, seconds) => {
    const [{ spec }] = (await rendered(values)).of("StatefulSet");
    expect(spec.template.spec.terminationGracePeriodSeconds).toBe(seconds);
  });

  const WITHOUT_JOB = "setupJob=false,tls.source=none,auth.enabled=false";
  test.each([
    ["replicas=3", true],
    ["upgradeCheck=false", false],
    [WITHOUT_JOB, false],
    [`${WITHOUT_JOB},upgradeCheck=true`, true],
  ])("with %s, an upgrade is checked: %s", async (values, isChecked) => {
    const { all } = await rendered(values);
    const hooks = all.filter(({ metadata }) => metadata.annotations?.["helm.sh/hook"]);
    expect(hooks.map(({ kind }) => kind)).toEqual(
      isChecked ? ["ServiceAccount", "Role", "RoleBinding", "Job"] : [],
    );
    for (const hook of hooks) {
      expect(hook.metadata.annotations["argocd.argoproj.io/hook"]).toBe("PreSync");
      expect(hook).not.toHaveProperty("spec.ttlSecondsAfterFinished");
    }
  });

  test("leaves the user and group IDs to OpenShift", async () => {
    const api = "--api-versions=security.openshift.io/v1";
    const { all } = await rendered("replicas=3", "conclave", api);
    expect(JSON.stringify(all)).toContain('"runAsNonRoot":true');
    expect(JSON.stringify(all)).not.toMatch(/"(runAsUser|runAsGroup|fsGroup)"/);
  });

  test("listens on IPv6 with all three ports", async () => {
    const { args } = (await rendered("ipv6=true")).of("StatefulSet")[0].spec.template.spec
      .containers[0];
    expect(args.filter((arg: string) => /^--listen-.*\/\[::\]:/.test(arg))).toHaveLength(3);
  });

  test("gives the Job no access to Secrets if all of them exist", async () => {
    const { of } = await rendered(
      "tls.source=existing,tls.peerSecret=p,tls.serverSecret=s,auth.rootSecret=r,auth.appSecret=a",
    );
    const { volumes } = of("StatefulSet")[0].spec.template.spec;
    expect(volumes.slice(1)).toMatchObject([
      { secret: { secretName: "p" } },
      { secret: { secretName: "s" } },
      { projected: { sources: [{ secret: { name: "r" } }, { secret: { name: "a" } }] } },
    ]);
    expect(JSON.stringify(of("Role"))).not.toContain("secrets");
    expect(of("CronJob")).toEqual([]);
  });

  test.each([
    ["replicas=3", "conclave-server-ca"],
    ["tls.issuerRef.name=company", "company"],
  ])(
    "asks cert-manager for the mounted Secrets, with a separate CA for members: %s",
    async (values, issuer) => {
      const { of } = await rendered(`tls.source=cert-manager,${values}`);
      const issuers = Object.fromEntries(
        of("Certificate").map(({ spec }) => [spec.secretName, spec.issuerRef.name]),
      );
      expect(issuers).toMatchObject({
        "conclave-peer-tls": "conclave-peer-ca",
        "conclave-server-tls": issuer,
      });
      expect(new Set([issuer, ...of("Issuer").map(({ metadata }) => metadata.name)])).toEqual(
        new Set(Object.values(issuers)),
      );
    },
  );

  test("its ServiceMonitor signs in only with a Secret", async () => {
    const basicAuthWith = async (values: string) =>
      (await rendered(`monitoring.enabled=true${values}`)).of("ServiceMonitor")[0].spec.endpoints[0]
        .basicAuth;
    expect(await basicAuthWith("")).toBeUndefined();
    expect(await basicAuthWith(",monitoring.credentialsSecret=scraper")).toEqual({
      username: { name: "scraper", key: "username" },
      password: { name: "scraper", key: "password" },
    });
  });

  test.skipIf(!promtool.present)(
    `has every alert, for the job of its ServiceMonitor${missingOf([promtool])}`,
    async () => {
      const { of } = await rendered("monitoring.enabled=true,monitoring.labels.release=prometheus");
      const [[monitor], [{ spec }]] = [of("ServiceMonitor"), of("PrometheusRule")];
      const job = monitor.spec.endpoints[0].relabelings[0].replacement;
      const plain = readFileSync(join(DEPLOY, "prometheus-alerts.yaml"), "utf8");
      expect(spec).toEqual(parse(plain.replaceAll(/job=~"[^"]+"/g, `job="${job}"`)));
      expect(monitor.metadata.labels.release).toBe("prometheus");
      const selected = of("Service").filter(({ metadata }) =>
        Object.entries(monitor.spec.selector.matchLabels).every(
          ([key, value]) => metadata.labels[key] === value,
        ),
      );
      expect(selected).toMatchObject([
        { spec: { ports: expect.arrayContaining([{ name: "metrics", port: 2381 }]) } },
      ]);
      await using directory = await mkdtempDisposable(join(tmpdir(), "promtool-"));
      const file = join(directory.path, "rules.json");
      writeFileSync(file, JSON.stringify(spec));
      expect(
        await runCommand(promtool.path, ["check", "rules", file], { timeoutMs: TIMEOUT_MS }),
      ).toMatchObject({ code: 0 });
    },
  );
});

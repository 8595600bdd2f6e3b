// Creates the passwords and CAs that do not exist yet, issues new certificates, and records that the cluster has formed.
import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const { name, passwords, authorities } = JSON.parse(process.argv[2]);
const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
const server = `https://${host.includes(":") ? `[${host}]` : host}:${port}`;
const account = (file) =>
  readFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${file}`, "utf8");
const namespace = `namespaces/${account("namespace")}`;
const secrets = `api/v1/${namespace}/secrets`;
const configMaps = `api/v1/${namespace}/configmaps`;

/** Returns null if a GET finds nothing. After any other failure, Kubernetes runs the script again. */
async function request(method, path, body) {
  const response = await fetch(`${server}/${path}`, {
    method,
    headers: { authorization: `Bearer ${account("token")}`, "content-type": "application/json" },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(30_000),
  });
  const result = await response.json();
  if (method === "GET" && response.status === 404) return null;
  if (!response.ok) throw new Error(`${method} ${path}: ${result.message}`);
  return result;
}

const metadataOf = (objectName) => ({ name: objectName, labels: { app: name } });

async function create(collection, objectName, fields) {
  await request("POST", collection, { metadata: metadataOf(objectName), ...fields });
  console.log(`created ${objectName}`);
}

async function issue(authority, certificates) {
  const directory = mkdtempSync("/tmp/certificates-");
  const read = (file) => readFileSync(`${directory}/${file}`, "base64");
  const pair = (file) => ({ "tls.crt": read(`${file}.crt`), "tls.key": read(`${file}.key`) });
  const [stored, ...issued] = await Promise.all(
    [authority, ...certificates.map(({ secret }) => secret)].map((secret) =>
      request("GET", `${secrets}/${secret}`),
    ),
  );
  if (stored !== null) {
    writeFileSync(`${directory}/ca.crt`, stored.data["tls.crt"], "base64");
    writeFileSync(`${directory}/ca.key`, stored.data["tls.key"], "base64");
  } else if (issued.some((secret) => secret !== null)) {
    throw new Error(
      `the Secret ${authority} is missing; restore it, because clients trust that CA`,
    );
  }
  const names = certificates.map(({ commonName, hosts }) =>
    hosts.length === 0 ? commonName : `${commonName}=${hosts.join()}`,
  );
  execFileSync("conclave", ["certs", directory, ...names]);
  const type = "kubernetes.io/tls";
  if (stored === null) await create(secrets, authority, { type, data: pair("ca") });
  for (const [index, { secret, commonName }] of certificates.entries()) {
    const data = { ...pair(commonName), "ca.crt": read("ca.crt") };
    if (issued[index] === null) await create(secrets, secret, { type, data });
    else await request("PUT", `${secrets}/${secret}`, { ...issued[index], data });
  }
}

/** Kubernetes deletes the record when all its owners are gone: the release and its volumes. Only then can a new cluster form. */
async function recordCluster() {
  const state = `${name}-state`;
  const exists = (await request("GET", `${configMaps}/${state}`)) !== null;
  if (!exists) {
    console.log("waiting for a member to become ready");
    const statefulSet = `apis/apps/v1/${namespace}/statefulsets/${name}`;
    while (!(await request("GET", statefulSet))?.status.readyReplicas) await sleep(1_000);
  }
  const scripts = await request("GET", `${configMaps}/${name}-scripts`);
  const claims = `api/v1/${namespace}/persistentvolumeclaims?labelSelector=app%3D${name}`;
  const ownerReferences = [scripts, ...(await request("GET", claims)).items].map(
    ({ kind = "PersistentVolumeClaim", metadata }) => {
      return { apiVersion: "v1", kind, name: metadata.name, uid: metadata.uid };
    },
  );
  const record = {
    metadata: { ...metadataOf(state), ownerReferences },
    data: { "initial-cluster-state": "existing" },
  };
  if (exists) await request("PUT", `${configMaps}/${state}`, record);
  else await create(configMaps, state, record);
}

for (const secret of passwords) {
  if ((await request("GET", `${secrets}/${secret}`)) !== null) continue;
  const password = randomBytes(24).toString("hex");
  await create(secrets, secret, { stringData: { password } });
}
for (const [authority, certificates] of Object.entries(authorities)) {
  await issue(authority, certificates);
}
await recordCluster();

// Creates the passwords and CAs that do not exist yet, issues new certificates, and records that the cluster has formed.
import { execFileSync } from "node:child_process";
import { randomBytes, X509Certificate } from "node:crypto";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

const { name, passwords, authorities, suffixes = [""] } = JSON.parse(process.argv[2]);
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

const certificateIn = (secret, key) => new X509Certificate(atob(secret.data[key]));

/** Members and clients load new files at different times, so the old and the new certificates must accept each other. */
function checkChange(secretNames, stored, issued) {
  const refuse = (problem) => {
    throw new Error(`${problem}; see "Change the CAs" in the manual`);
  };
  const [signer, ...others] = stored.map((secret) => secret && certificateIn(secret, "tls.crt"));
  if (signer === null)
    refuse(
      `the Secret ${secretNames[0]} is missing: restore it, or list a trusted CA first in tls.authorities`,
    );
  for (const secret of issued) {
    const trusted = atob(secret.data["ca.crt"]).match(
      /-----BEGIN [^-]+-----[^-]+-----END [^-]+-----/g,
    );
    if (!trusted.some((each) => new X509Certificate(each).publicKey.equals(signer.publicKey))) {
      refuse(`${secret.metadata.name} does not trust ${secretNames[0]} yet`);
    }
    const current = certificateIn(secret, "tls.crt");
    if (![signer, ...others].some((each) => each !== null && current.verify(each.publicKey))) {
      refuse(`tls.authorities omits the CA that issued ${secret.metadata.name}`);
    }
  }
}

/** Runs `conclave certs` with a stored CA, or with a new one. Returns a function that reads the resulting files. */
function runCerts(stored, names) {
  const directory = mkdtempSync("/tmp/certificates-");
  if (stored !== null) {
    writeFileSync(`${directory}/ca.crt`, stored.data["tls.crt"], "base64");
    writeFileSync(`${directory}/ca.key`, stored.data["tls.key"], "base64");
  }
  execFileSync("conclave", ["certs", directory, ...names]);
  return (file) => readFileSync(`${directory}/${file}`, "base64");
}

/** The first generation of the CA signs the certificates, and all generations are trusted. */
async function issue(authority, certificates) {
  const getAll = (names) => Promise.all(names.map((each) => request("GET", `${secrets}/${each}`)));
  const secretNames = suffixes.map((suffix) => authority + suffix);
  const stored = await getAll(secretNames);
  const issued = await getAll(certificates.map(({ secret }) => secret));
  const existing = issued.filter((secret) => secret !== null);
  if (existing.length > 0) checkChange(secretNames, stored, existing);
  const names = certificates.map(({ commonName, hosts }) =>
    hosts.length === 0 ? commonName : `${commonName}=${hosts.join()}`,
  );
  const readers = stored.map((secret) => runCerts(secret, names));
  const pair = (read, file) => ({ "tls.crt": read(`${file}.crt`), "tls.key": read(`${file}.key`) });
  const type = "kubernetes.io/tls";
  for (const [index, read] of readers.entries()) {
    if (stored[index] === null)
      await create(secrets, secretNames[index], { type, data: pair(read, "ca") });
  }
  const bundle = btoa(readers.map((read) => `${atob(read("ca.crt")).trim()}\n`).join(""));
  for (const [index, { secret, commonName }] of certificates.entries()) {
    const data = { ...pair(readers[0], commonName), "ca.crt": bundle };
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

/** Three local workers elect a leader. The leader is killed and loses its data, another worker takes over, and the killed one rejoins. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:net";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const workerFile = fileURLToPath(new URL("worker.mjs", import.meta.url));
const names = ["worker-0", "worker-1", "worker-2"];
const ports = process.env.PEER_PORTS?.split(",") ?? (await Promise.all(names.map(freePort)));
const CLUSTER = names.map((name, at) => `${name}=http://127.0.0.1:${ports[at]}`).join();
const workers = new Map(names.map((name) => [name, start(name)]));

const first = await leader();
const [second] = await Promise.all([leader(), stop(first, "SIGKILL")]);
// Its data was in memory. It may exit once, if a peer has not seen its earlier start; a supervisor then starts it again.
await rejoin(first).catch(() => rejoin(first));
// The remaining two form a majority, because the worker that rejoined is a voter again.
await Promise.all([leader(), stop(second, "SIGTERM")]);
await Promise.all(names.map((name) => stop(name, "SIGTERM")));

function start(name) {
  const env = { ...process.env, NAME: name, CLUSTER };
  const worker = spawn(process.execPath, [workerFile], { env, stdio: ["ignore", "pipe", 2] });
  const lines = createInterface(worker.stdout);
  lines.on("line", (line) => console.log(line));
  return { process: worker, lines };
}

/** Starts a worker again. Resolves when it has joined, and rejects if it exits before that. */
function rejoin(name) {
  const worker = start(name);
  workers.set(name, worker);
  return new Promise((resolve, reject) => {
    nextMatch(new RegExp(`^(${name}) has joined`)).then(resolve);
    worker.process.once("exit", () => reject(new Error(`${name} exited before it joined`)));
  });
}

function leader() {
  return nextMatch(/^(.*) leads/);
}

/** Resolves with the first group of the next output line that matches `pattern`. */
function nextMatch(pattern) {
  return new Promise((resolve) => {
    for (const { lines } of workers.values()) {
      lines.on("line", (line) => pattern.test(line) && resolve(pattern.exec(line)[1]));
    }
  });
}

async function stop(name, signal) {
  const { process: worker } = workers.get(name);
  if (worker.exitCode !== null || worker.signalCode !== null) return;
  const ended = once(worker, "exit");
  worker.kill(signal);
  await ended;
  console.log(`${name} exited`);
}

async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  server.close();
  return port;
}

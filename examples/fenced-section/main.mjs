/** Pauses a lock holder for longer than its lease. The fence keeps it from overwriting its successor's work. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { useCluster } from "../shared/cluster.mjs";
import { FencedResource } from "./resource.mjs";

const cluster = await useCluster();
const resource = new FencedResource();
const holderFile = fileURLToPath(new URL("holder.mjs", import.meta.url));

const slow = startHolder("slow");
const { fence: slowFence } = await slow.next("acquired");
console.log(`slow holds the lock, fence ${slowFence}`);

slow.process.kill("SIGSTOP");
console.log("slow is paused, as if by a long garbage collection");
slow.process.send("write"); // It receives this message when it resumes.

const quick = startHolder("quick");
const { fence: quickFence } = await quick.next("acquired");
console.log(`slow's lease expired: quick holds the lock, fence ${quickFence}`);
quick.process.send("write");
await forwardWrite("quick", quick);

slow.process.kill("SIGCONT");
console.log("slow resumes");
await forwardWrite("slow", slow);

console.log(`the resource holds: ${resource.value}`);
if (resource.value !== "written by quick" || !(slowFence < quickFence)) process.exitCode = 1;
await Promise.all([quick, slow].map((holder) => holder.end()));
await cluster[Symbol.asyncDispose]();

/** Forwards a holder's write to the resource, and prints the result. */
async function forwardWrite(name, holder) {
  const { fence, value } = await holder.next("write");
  const accepted = resource.write(fence, value);
  console.log(
    `${name} writes to the resource with fence ${fence}: ${accepted ? "accepted" : "refused"}`,
  );
  holder.process.send({ accepted });
  const { inStore } = await holder.next("done");
  console.log(`${name} writes to the store through lock.kv: ${inStore}`);
}

function startHolder(name) {
  const child = fork(holderFile, [name, ...cluster.endpoints]);
  return {
    process: child,
    async next(kind) {
      const [message] = await once(child, "message");
      if (message.kind !== kind)
        throw new Error(`expected ${kind} from ${name}, received ${message.kind}`);
      return message;
    },
    async end() {
      const ended = once(child, "exit");
      child.send("end");
      await ended;
    },
  };
}

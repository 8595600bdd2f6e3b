/** Preloaded into the members of the endurance run. It needs `--expose-gc`. */
import { createServer } from "node:net";
import { isMainThread } from "node:worker_threads";

const { CONCLAVE_PROBE_SOCKET, CONCLAVE_PROBE_LEAK_BYTES } = process.env;
const leaked: Buffer[] = [];

/** The heap and the buffers that a full collection leaves. */
function retainedBytes(): number {
  gc!();
  gc!(); // Waits for the buffers that the first collection frees in the background.
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}

if (isMainThread) {
  const server = createServer((socket) => {
    leaked.push(Buffer.alloc(Number(CONCLAVE_PROBE_LEAK_BYTES), 1));
    socket.end(String(retainedBytes()));
  });
  server.listen(CONCLAVE_PROBE_SOCKET).unref();
}

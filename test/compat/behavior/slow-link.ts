import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";

export interface SlowLink extends Disposable {
  readonly endpoint: string;
}

/** A proxy for `endpoint` that limits the rate at which each connection uploads. */
export async function slowLink(endpoint: string, bytesPerMs: number): Promise<SlowLink> {
  const { hostname, port } = new URL(`http://${endpoint}`);
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(Number(port), hostname);
    const end = (): void => void [near.destroy(), far.destroy()];
    for (const socket of [near, far])
      sockets.add(socket.setNoDelay().on("error", end).on("close", end));
    far.pipe(near);
    near.on("data", (chunk: Buffer) => {
      far.write(chunk);
      near.pause();
      setTimeout(() => near.resume(), chunk.length / bytesPerMs);
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    endpoint: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

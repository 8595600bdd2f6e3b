import type { Network } from "../../support/hosts/network.ts";
import { S3Server } from "../../support/s3-server.ts";

const HOST = "bucket";
const PORT = 9000;
const RELAY = `const net = require("node:net");
net.createServer((near) => require("node:stream").pipeline(near, net.connect(process.argv[1], "127.0.0.1"), near, () => {})).listen(${PORT});`;

export interface Bucket extends AsyncDisposable {
  readonly server: S3Server;
  /** The contents of `bucket.env`. */
  readonly settings: string;
}

/** An S3 server that the containers of the network can reach. */
export async function startBucket(network: Network): Promise<Bucket> {
  await network.addHosts(HOST);
  const server = await S3Server.start(network.commandOn(HOST));
  const relay = network.spawn(HOST, [process.execPath, "-e", RELAY, `${server.port}`]);
  const { PATH: _, ...variables } = server.environment;
  const endpoint = `http://${network.addressOf(HOST)}:${PORT}`;
  const lines = Object.entries({ ...variables, RCLONE_S3_ENDPOINT: endpoint });
  return {
    server,
    settings: lines.map(([name, value]) => `${name}=${value}\n`).join(""),
    async [Symbol.asyncDispose]() {
      await relay[Symbol.asyncDispose]();
      await server[Symbol.asyncDispose]();
    },
  };
}

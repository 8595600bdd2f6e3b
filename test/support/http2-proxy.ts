import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { connect } from "@conclave/client";
import { eventually } from "./eventually.ts";
import { freePorts } from "./free-ports.ts";
import { haproxy, nginx } from "./tools.ts";

/** The members behind a proxy, such as a `ProcessCluster`. */
export interface Upstream {
  /** `host:port` of each member. */
  readonly endpoints: readonly string[];
  /** For the files of the proxy. */
  readonly directory: string;
  /** Given if the members use TLS: their CA, and a name that all their certificates have. */
  readonly tls?: { readonly caFile: string; readonly name: string };
  /** Whether HAProxy tries another member if it cannot connect. nginx always does. */
  readonly redispatch?: boolean;
  /** Whether the proxy sends `X-Forwarded-For`, as in the manual. The members then need users. */
  readonly namesClient?: boolean;
}

/** Each keeps its default timeouts; those of HAProxy are from Debian's configuration. Neither ends the calls of a member that hangs. */
export const PROXIES = {
  nginx: {
    tool: nginx,
    args: (directory: string) => ["-e", "stderr", "-p", directory, "-c"],
    configOf: (port: number, { endpoints, directory, tls, namesClient }: Upstream) => `
      daemon off; master_process off; pid ${directory}/nginx.pid; error_log stderr; events {}
      http {
        access_log off;
        ${["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${directory};`).join(" ")}
        ${namesClient ? "grpc_set_header X-Forwarded-For $remote_addr;" : ""}
        upstream members { ${endpoints.map((endpoint) => `server ${endpoint};`).join(" ")} }
        ${tls ? `grpc_ssl_verify on; grpc_ssl_trusted_certificate ${tls.caFile}; grpc_ssl_name ${tls.name};` : ""}
        server { listen 127.0.0.1:${port} http2; location / { grpc_pass ${tls ? "grpcs" : "grpc"}://members; } }
      }\n`,
  },
  HAProxy: {
    tool: haproxy,
    args: () => ["-db", "-f"],
    configOf: (port: number, { endpoints, tls, redispatch, namesClient }: Upstream) => `
      global
        maxconn 1000
      defaults
        mode http
        timeout connect 5s
        timeout client 50s
        timeout server 50s
      listen members
        bind 127.0.0.1:${port} proto h2
        ${redispatch ? "option redispatch" : ""}
        ${namesClient ? "option forwardfor" : ""}
        option httpchk GET /readyz
        default-server ${tls ? `ssl ca-file ${tls.caFile} verifyhost ${tls.name} alpn h2 check-alpn http/1.1` : "proto h2 check-proto h1"} check
        ${endpoints.map((endpoint, at) => `server m${at} ${endpoint}`).join("\n")}\n`,
  },
} as const;

export type ProxyName = keyof typeof PROXIES;

export const PROXY_NAMES = Object.keys(PROXIES) as readonly ProxyName[];

export interface RunningProxy extends AsyncDisposable {
  readonly url: string;
}

/** Starts a proxy that speaks HTTP/2 on both sides, and waits until it serves. */
export async function startProxy(name: ProxyName, upstream: Upstream): Promise<RunningProxy> {
  const { tool, args, configOf } = PROXIES[name];
  const [port = 0] = await freePorts(1);
  const file = join(upstream.directory, `${name}.conf`);
  await writeFile(file, configOf(port, upstream));
  const child = spawn(tool.path, [...args(upstream.directory), file], { stdio: "ignore" });
  const exited = once(child, "exit");
  const kill = () => child.kill("SIGKILL");
  process.once("exit", kill);
  const url = `http://127.0.0.1:${port}`;
  await eventually(async () => (await connect(url)).close(), 30_000);
  return {
    url,
    async [Symbol.asyncDispose]() {
      process.off("exit", kill);
      kill();
      await exited;
    },
  };
}

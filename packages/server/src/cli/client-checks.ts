/** The health checks of `conclave register`. Each rejects with the reason why the instance is unhealthy. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { get as getHttp, type IncomingMessage } from "node:http";
import { get as getHttps } from "node:https";
import { connect } from "node:net";

export type Check = (signal: AbortSignal) => Promise<void>;

/** Passes on a status from 200 to 399, like a Kubernetes probe. Redirects are not followed. */
export function httpCheck(url: URL): Check {
  const get = url.protocol === "https:" ? getHttps : getHttp;
  const what = `GET ${url.origin}${url.pathname}`; // without credentials
  return async (signal) => {
    // A connection that is kept alive would pass while the server accepts no new ones.
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get(url, { signal, agent: false }, resolve).on("error", (error: NodeJS.ErrnoException) =>
        reject(new Error(`${what} failed: ${error.message || error.code}`)),
      );
    });
    response.destroy();
    const { statusCode = 0 } = response;
    if (statusCode < 200 || statusCode >= 400) throw new Error(`${what} returned ${statusCode}`);
  };
}

/** Passes if a connection is accepted. */
export function tcpCheck(host: string, port: number): Check {
  return async (signal) => {
    const socket = connect({ host, port });
    try {
      await once(socket, "connect", { signal });
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      throw new Error(`cannot connect to port ${port} of ${host}: ${code ?? message}`);
    } finally {
      socket.destroy();
    }
  };
}

/** Passes if a shell command exits with 0. If it runs too long, it is killed with the processes that it started. */
export function commandCheck(command: string): Check {
  return async (signal) => {
    const child = spawn(command, { shell: true, stdio: "ignore", detached: true });
    const kill = (): void => {
      try {
        process.kill(-child.pid!, "SIGKILL");
      } catch {} // It has exited, or never started.
    };
    signal.addEventListener("abort", kill, { once: true });
    try {
      const [code, name] = await once(child, "exit");
      if (code !== 0)
        throw new Error(`the check command ended with ${name ?? `exit code ${code}`}`);
    } finally {
      signal.removeEventListener("abort", kill);
    }
  };
}

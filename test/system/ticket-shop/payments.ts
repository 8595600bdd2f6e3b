import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";

/** A payment provider that charges as soon as a request arrives, and responds later. */
export class Payments implements Disposable {
  /** Repeated idempotency keys are kept, so that a test sees them. */
  readonly charges: { reservation: string; cents: number }[] = [];
  /** What happens to the requests for a reservation. Only a lost response follows a charge. */
  readonly faults = new Map<string, "lost response" | "unavailable" | "declined" | "redirected">();
  readonly #held = new Map<string, Promise<void>>();
  readonly #server = createServer((request, response) => {
    response.setHeader("connection", "close");
    if (request.url === "/maintenance") response.end("Try again later");
    else void this.#charge(request, response);
  });

  /** @returns the URL */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  hasCharged(token: string): boolean {
    return this.charges.some(({ reservation }) => reservation === token);
  }

  /** Withholds the response for a reservation until the returned function is called. */
  hold(token: string): () => void {
    const released = Promise.withResolvers<void>();
    this.#held.set(token, released.promise);
    return () => released.resolve();
  }

  async #charge(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const reservation = String(request.headers["idempotency-key"]);
    const { cents } = (await json(request)) as { cents: number };
    const fault = this.faults.get(reservation);
    if (cents <= 0) {
      response.writeHead(400).end();
      return;
    }
    if (fault === "redirected") {
      response.writeHead(302, { location: "/maintenance" }).end();
      return;
    }
    if (fault === "unavailable" || fault === "declined") {
      response.writeHead(fault === "declined" ? 402 : 500).end();
      return;
    }
    this.charges.push({ reservation, cents });
    await (this.#held.get(reservation) ?? sleep(100));
    if (fault === "lost response") response.destroy();
    else response.end();
  }

  [Symbol.dispose](): void {
    this.#server.close().closeAllConnections();
  }
}

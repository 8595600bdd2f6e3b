import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";

/** The duration of a charge, ms. It completes even if the caller has stopped waiting. */
const CHARGE_MS = 300;

/** A payment service. It charges once per idempotency key, and once per request without a key. */
export class PaymentService implements AsyncDisposable {
  readonly #server: Server = createServer((request, response) => {
    void this.#charge(request, response);
  });
  /** Requests by order, whatever their key: the charges that a service without idempotency keys would make. */
  readonly requests = new Map<string, number>();
  /** Charges by order. */
  readonly charges = new Map<string, number>();
  readonly #byKey = new Map<string, Promise<void>>();
  /** Charges in progress. */
  underWay = 0;

  /** @returns its address */
  async start(): Promise<string> {
    this.#server.listen(0, "127.0.0.1");
    await once(this.#server, "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async #charge(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const order = request.url ?? "";
    count(this.requests, order);
    const key = request.headers["idempotency-key"];
    const make = async () => {
      this.underWay += 1;
      await sleep(CHARGE_MS);
      this.underWay -= 1;
      count(this.charges, order);
    };
    if (typeof key === "string") {
      await this.#byKey.getOrInsertComputed(key, make);
    } else {
      await make();
    }
    response.end("charged");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }
}

function count(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

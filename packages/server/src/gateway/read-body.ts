import { Status } from "@conclave/base";
import type { ArrivingRequest, BodyReader, InputBudget, PeerAddress } from "@conclave/rpc";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import type { GuardedRequest } from "../http/guarded-request.ts";
import { JSON_HEADERS, refuse } from "./errors.ts";

export interface BodyLimits {
  readonly bytesMax: number;
  readonly budget: InputBudget;
}

/** Reads a whole body, or discards it if it is too large. Calls one of the callbacks, or responds with 429 if memory is short. */
export function readWholeBody(
  request: GuardedRequest,
  limits: BodyLimits,
  onWhole: (body: Buffer) => void,
  onTooLarge: () => void,
): void {
  const body = new WholeBody(request, limits, onWhole, onTooLarge);
  const { onCancel } = request;
  request.onCancel = () => {
    limits.budget.release(body);
    onCancel?.();
  };
  request.readBody(body);
}

class WholeBody implements BodyReader, ArrivingRequest {
  readonly #request: GuardedRequest;
  readonly #limits: BodyLimits;
  readonly #onWhole: (body: Buffer) => void;
  readonly #onTooLarge: () => void;
  /** Null once the request is complete or refused. */
  #chunks: Buffer[] | null = [];
  #bytes = 0;

  constructor(
    request: GuardedRequest,
    limits: BodyLimits,
    onWhole: (body: Buffer) => void,
    onTooLarge: () => void,
  ) {
    this.#request = request;
    this.#limits = limits;
    this.#onWhole = onWhole;
    this.#onTooLarge = onTooLarge;
  }

  get peer(): PeerAddress {
    return this.#request.peer;
  }

  onBody(chunk: Buffer): void {
    if (this.#chunks === null) return;
    const { bytesMax, budget } = this.#limits;
    this.#chunks.push(chunk);
    this.#bytes += chunk.length;
    if (this.#bytes <= bytesMax) {
      const announced = Number(this.#request.headers.get("content-length")) || this.#bytes;
      // It may shed a gRPC call.
      this.#request.sendToCore(() => budget.reserve(this, Math.min(announced, bytesMax)));
      return;
    }
    budget.release(this);
    this.#chunks = null;
    this.#onTooLarge();
  }

  shed(): void {
    this.#chunks = null;
    const { message } = EtcdErrors.tooManyRequests;
    const request = this.#request;
    // The caller may be serving another request.
    request.report.guard(refuse)(request, Status.RESOURCE_EXHAUSTED, message, JSON_HEADERS);
  }

  onBodyEnd(): void {
    const chunks = this.#chunks;
    if (chunks === null) return;
    this.#chunks = null;
    this.#limits.budget.release(this);
    this.#onWhole(chunks.length === 1 ? chunks[0]! : Buffer.concat(chunks));
  }
}

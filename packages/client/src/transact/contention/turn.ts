import { type ByteString, nextBelow, type Timer } from "@conclave/base";
import type { ClientContext } from "../../context.ts";
import { compare } from "../../kv/compare.ts";
import { op } from "../../kv/op.ts";
import { revokeLease } from "../../session/leases.ts";
import type { Footprint } from "../attempt/footprint.ts";
import { RESERVATIONS_MAX, TURN_MS_MAX } from "./limits.ts";
import { RESERVED_PREFIX, reservationValue } from "./reservation-format.ts";
import { LIST_RESERVATIONS, Reservations } from "./reservations.ts";

interface Written {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
}

/**
 * A period of {@link TURN_MS_MAX} in which a transaction reserves its keys. Nobody renews its
 * lease, so it also ends if the process dies, or if the outcome of a request is unknown.
 */
export class Turn {
  readonly endsAtMs: number;
  readonly #context: ClientContext;
  readonly #timer: Timer;
  #leaseId: bigint | null = null;
  #written: Written | null = null;

  constructor(context: ClientContext) {
    const { clock } = context.runtime;
    this.#context = context;
    this.endsAtMs = clock.nowMs() + TURN_MS_MAX;
    this.#timer = clock.setTimer(TURN_MS_MAX, () => void this.end(), true);
  }

  /** The revision that orders it among other turns. Infinity without a reservation. */
  get rank(): number {
    return this.#written?.createRevision ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Reserves a footprint in place of the previous one, and waits for earlier turns on `keys`.
   * @returns false if that footprint is reserved already
   * @throws ConclaveError
   */
  async maybeReserve(
    footprint: Footprint,
    keys: readonly ByteString[],
    signal: AbortSignal,
  ): Promise<boolean> {
    const value = reservationValue(footprint);
    if (value === this.#written?.value) return false;
    const context = this.#context;
    this.#leaseId ??= (await context.leases.grant(TURN_MS_MAX, { signal })).leaseId;
    const { key, createRevision } = this.#written ?? {
      key: `${RESERVED_PREFIX}${nextBelow(context.runtime.prng, RESERVATIONS_MAX)}`,
      createRevision: 0,
    };
    this.#written = null;
    const { succeeded, revision, results } = await context
      .txn()
      .if(compare({ key }).createRevision.eq(createRevision))
      .then(LIST_RESERVATIONS, op.put(key, value, { leaseId: this.#leaseId }))
      .commitAs("once", { signal, isReroutable: true });
    if (!succeeded) return true;
    this.#written = { key, value, createRevision: createRevision || revision };
    const contender = { keys, rank: this.rank };
    await context.singleton(Reservations).maybeWait(results[0], contender, this.endsAtMs, signal);
    return true;
  }

  /** Never rejects. */
  async end(): Promise<void> {
    const leaseId = this.#leaseId;
    this.#timer.cancel();
    this.#leaseId = null;
    this.#written = null;
    if (leaseId !== null) await revokeLease(this.#context.transport, leaseId);
  }
}

import { Status } from "@conclave/base";
import type { MemberId } from "@conclave/raft";
import { decodeNumbers, encodeLeaseId } from "../../peer/peer-bodies.ts";
import { PeerPath } from "../../peer/peer-protocol.ts";
import type { PeerTransport } from "../../peer/peer-transport.ts";
import {
  BATCH_RENEWALS_MAX,
  encodeLeaseIds,
  type RenewalAnswer,
  UNFINISHED,
} from "../../peer/renewal-batch.ts";

interface Renewal {
  readonly id: bigint;
  readonly answer: RenewalAnswer;
}

/**
 * Sends a follower's renewals to the leader. The first of a turn is sent at once, so a lone renewal
 * does not wait. The others share a call at the end of the turn, because a call costs both members
 * far more than a renewal does.
 */
export class RenewalForwarder {
  readonly #links: Pick<PeerTransport, "call">;
  readonly #defer: (callback: () => void) => void;
  /** By leader: the renewals of this turn after the first. */
  readonly #batches = new Map<MemberId, Renewal[]>();

  constructor(links: Pick<PeerTransport, "call">, defer: (callback: () => void) => void) {
    this.#links = links;
    this.#defer = defer;
  }

  /** Requires: this member follows `leader` now, which counts the call as a confirmation. */
  forward(leader: MemberId, id: bigint, answer: RenewalAnswer): void {
    const batch = this.#batches.get(leader);
    if (batch === undefined) {
      this.#openBatch(leader);
      this.#sendOne(leader, { id, answer });
    } else if (batch.push({ id, answer }) === BATCH_RENEWALS_MAX) {
      this.#send(leader, batch.splice(0));
    }
  }

  #openBatch(leader: MemberId): void {
    const batch: Renewal[] = [];
    this.#batches.set(leader, batch);
    this.#defer(() => {
      this.#batches.delete(leader);
      this.#send(leader, batch);
    });
  }

  #send(leader: MemberId, renewals: readonly Renewal[]): void {
    if (renewals.length > 1) this.#sendBatch(leader, renewals);
    else if (renewals[0] !== undefined) this.#sendOne(leader, renewals[0]);
  }

  #sendOne(leader: MemberId, { id, answer }: Renewal): void {
    this.#links.call(leader, PeerPath.leaseRenew, encodeLeaseId(id), ({ code }, body) => {
      answer(code === Status.OK && body !== null ? (decodeNumbers(body, 1)?.[0] ?? null) : null);
    });
  }

  #sendBatch(leader: MemberId, renewals: readonly Renewal[]): void {
    const request = encodeLeaseIds(renewals.map(({ id }) => id));
    this.#links.call(leader, PeerPath.leaseRenewBatch, request, ({ code }, body) => {
      const outcomes = code === Status.OK && body ? decodeNumbers(body, renewals.length) : null;
      const unfinished: Renewal[] = [];
      for (const [at, renewal] of renewals.entries()) {
        const outcome = outcomes?.[at];
        if (outcome === UNFINISHED) unfinished.push(renewal);
        else renewal.answer(outcome !== undefined && outcome >= 0 ? outcome : null);
      }
      // Among newer and faster renewals, these could be reported as unfinished again and again.
      this.#send(leader, unfinished);
    });
  }
}

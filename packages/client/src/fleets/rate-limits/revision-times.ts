/** Points kept per span. A time read from them is late by at most one such fraction of the span. Count. */
const POINTS_PER_SPAN = 64;

interface Point {
  readonly revision: number;
  readonly atMs: number;
}

/**
 * Gives the minimum age of any write by this process's monotonic clock. Once the server has reported revision r, everything up
 * to r has been written. No machine's time is compared with another's.
 */
export class RevisionTimes {
  readonly #spanMs: number;
  /** In increasing order of both fields. */
  #points: Point[] = [];

  /** @param spanMs how far back times are needed */
  constructor(spanMs: number) {
    this.#spanMs = spanMs;
  }

  /** Records a response with `revision`, whose request was sent at `sentAtMs` and which arrived at `atMs`. */
  note(revision: number, sentAtMs: number, atMs: number): void {
    const last = this.#points.at(-1);
    if (last !== undefined && revision < last.revision) {
      // Responses may overtake each other. If a later request sees a lower revision, the store was restored and all times are void.
      if (sentAtMs <= last.atMs) return;
      this.#points = [];
    } else if (last?.revision === revision) return;
    const before = this.#points.at(-2);
    const isNear = before !== undefined && atMs - before.atMs < this.#spanMs / POINTS_PER_SPAN;
    if (isNear) this.#points.pop();
    this.#points.push({ revision, atMs });
    // One point that is older than the span stays, and covers all older revisions.
    while ((this.#points[1]?.atMs ?? atMs) < atMs - this.#spanMs) this.#points.shift();
  }

  /** The maximum error of {@link writtenBy}: the interval in which this process received no response. */
  uncertaintyMs(revision: number): number {
    const before = this.#points.findLast((each) => each.revision < revision);
    return this.writtenBy(revision) - (before?.atMs ?? Number.NEGATIVE_INFINITY);
  }

  /** The earliest time known at which `revision` had been written. Requires: a response reported it or a later one. */
  writtenBy(revision: number): number {
    const point = this.#points.find((each) => each.revision >= revision);
    return point?.atMs ?? Number.POSITIVE_INFINITY;
  }
}

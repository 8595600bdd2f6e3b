import { SourceFailed } from "../../reporting/boundary.ts";
import type { MemberView } from "../../reporting/member-view.ts";
import type { Report } from "../../reporting/report.ts";
import { RETRY_MS } from "./idle.ts";

/** A feed that runs even when no page is open. After a failure, an empty one replaces it. */
export class PermanentFeed<Feed> {
  readonly #member: MemberView;
  readonly #open: (report: Report) => Feed;
  #feed: Feed | null = null;

  constructor(member: MemberView, open: (report: Report) => Feed) {
    this.#member = member;
    this.#open = open;
    this.#start();
  }

  /** @throws SourceFailed between a failure and the next start */
  get current(): Feed {
    if (this.#feed === null) throw new SourceFailed("the history has failed");
    return this.#feed;
  }

  #start(): void {
    const report = this.#member.beginReport("history", () => this.#startLater());
    void report.run(() => {
      this.#feed = this.#open(report);
    });
  }

  /** It waits on ticks, because a timer would keep a program alive after its member has stopped. */
  #startLater(): void {
    this.#feed = null;
    const startMs = this.#member.nowMs() + RETRY_MS;
    const waiting = this.#member.beginReport("history", () => this.#startLater());
    this.#member.onTick(waiting, (nowMs) => {
      if (nowMs < startMs) return;
      waiting.end();
      this.#start();
    });
  }
}

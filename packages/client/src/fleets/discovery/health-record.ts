import { encodeHealthRecord, type HealthProblem } from "@conclave/wire";
import type { ClientContext } from "../../etcd/context.ts";
import type { Session } from "../../etcd/session/session.ts";
import { onFirst, untilEvent } from "../../etcd/watch/until-event.ts";
import { ErrorReporter, supervise } from "../../lifecycle/supervisor.ts";
import { JointSignal } from "../../support/async/abort.ts";
import { hasCode } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";
import type { SessionSource } from "./registration-key.ts";

/**
 * The key that tells operators why an instance is unhealthy. It is written in the background, and no failure affects the registration. It
 * has a session of its own, so closing that session deletes it, and a delayed write cannot bring it back.
 */
export class HealthRecord {
  readonly #context: ClientContext;
  readonly #key: string;
  readonly #sessions: SessionSource;
  readonly #reporter: ErrorReporter;
  #value = "";
  #onChanged = (): void => {};
  #shown: { readonly stop: AbortController; readonly ended: Promise<void> } | null = null;
  #isClosed = false;

  constructor(context: ClientContext, key: string, sessions: SessionSource) {
    this.#context = context;
    this.#key = key;
    this.#sessions = sessions;
    const subject = `the health record ${JSON.stringify(key)}`;
    this.#reporter = new ErrorReporter(subject, "CONCLAVE_REGISTRATION");
  }

  show(registration: string, problem: HealthProblem): void {
    const value = encodeHealthRecord(registration, problem);
    if (value !== this.#value) this.#onChanged();
    this.#value = value;
    if (this.#shown !== null || this.#isClosed) return;
    const stop = new AbortController();
    this.#shown = { stop, ended: this.#keep(stop.signal) };
  }

  /** Never rejects. */
  async hide(): Promise<void> {
    const shown = this.#shown;
    this.#shown = null;
    shown?.stop.abort();
    await shown?.ended;
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.hide();
  }

  async #keep(signal: AbortSignal): Promise<void> {
    let session = null as Session | null;
    await supervise(this.#context, { signal, reporter: this.#reporter }, async () => {
      if (session === null || session.state === "lost") session = this.#sessions.fork();
      try {
        await this.#writeAndWait(session, signal);
        return "again";
      } catch (error) {
        if (!hasCode(error, "PERMISSION_DENIED")) throw error;
        if (!this.#isClosed)
          warn(
            "CONCLAVE_REGISTRATION",
            `operators cannot see why an instance is unhealthy: ${error.message}`,
          );
        this.#isClosed = true; // The permission is optional, so it is not asked for again.
        return "done";
      }
    });
    await session?.close();
  }

  async #writeAndWait(session: Session, signal: AbortSignal): Promise<void> {
    const leaseId = await session.open({ signal });
    const value = this.#value;
    const { revision } = await this.#context.kv.put(this.#key, value, { leaseId, signal });
    if (value !== this.#value) return;
    using ended = new JointSignal(signal, session.internalSignal);
    await untilEvent(ended.signal, (resolve, onFailed) => {
      this.#onChanged = resolve;
      return [onFirst(this.#context, "delete", this.#key, revision + 1, resolve, onFailed)];
    });
  }
}

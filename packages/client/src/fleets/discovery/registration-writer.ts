import type { ClientContext } from "../../etcd/context.ts";
import { processOfLease } from "../../etcd/session/lease-process.ts";
import type { Session } from "../../etcd/session/session.ts";
import { onFirst, untilEvent } from "../../etcd/watch/until-event.ts";
import { type ErrorReporter, supervise } from "../../lifecycle/supervisor.ts";
import { PendingReleases } from "../../ownership/mutex/cleanup.ts";
import { JointSignal } from "../../support/async/abort.ts";
import { ConclaveError, hasCode, messageOf } from "../../support/errors/errors.ts";
import { warn } from "../../support/errors/warn.ts";
import { BACKGROUND_DELAY, Backoff } from "../../support/runtime/retry.ts";
import { encodeEndpoint, type Holder } from "./endpoint.ts";
import type { Publication } from "./publish.ts";
import type { Claim, RegistrationKey, SessionSource } from "./registration-key.ts";
import {
  isSibling,
  type Machine,
  mayOverwrite,
  type RegistrationEvent,
  statusOf,
} from "./registration-machine.ts";
import { findRival } from "./traefik-names.ts";

/** How long the process of another registration is searched for. ms */
const LOOKUP_TIMEOUT_MS = 500;

interface WriterParts {
  readonly key: RegistrationKey;
  readonly sessions: SessionSource;
  readonly publications: readonly Publication[];
  readonly whenUnhealthy: "remove" | "mark";
  machine(): Machine;
  dispatch(event: RegistrationEvent): void;
}

/** How often an instance that yields its name in Traefik checks whether the name has become free. Milliseconds. */
const RIVAL_CHECK_MS = 30_000;

/** Makes the store match the machine of a registration, one write at a time, and reports each result to it. */
export class RegistrationWriter {
  readonly #context: ClientContext;
  readonly #parts: WriterParts;
  readonly #leave = new AbortController();
  /** Aborts when the machine's version increases. */
  #superseded = new AbortController();
  /** The last session on which fast failover was requested for the keys. */
  #boundSession: Session | null = null;
  /** The publication that is left out because another service has its name. */
  #yielded: Publication | null = null;

  constructor(context: ClientContext, parts: WriterParts) {
    this.#context = context;
    this.#parts = parts;
  }

  /** Aborts when only the deletion of the key remains. */
  get leaving(): AbortSignal {
    return this.#leave.signal;
  }

  onChanged(): void {
    if (this.#parts.machine().phase === "leaving") {
      this.#leave.abort(new ConclaveError("CLOSED", "not-applied", "the registration has ended"));
    }
    this.#superseded.abort();
  }

  run(reporter: ErrorReporter): Promise<void> {
    const { clock, prng } = this.#context.runtime;
    // Slows down a registration whose keys are repeatedly deleted or overwritten.
    const rewrites = new Backoff(prng, BACKGROUND_DELAY.minMs, BACKGROUND_DELAY.maxMs);
    const changed = (): AbortSignal => this.#superseded.signal;
    return supervise(this.#context, { signal: this.leaving, reporter, changed }, async () => {
      this.#superseded = new AbortController();
      const startedMs = clock.nowMs();
      try {
        if (!(await this.#maintain(changed()))) return "again";
      } catch (error) {
        if (changed().aborted) return 0;
        this.#parts.dispatch({ kind: "failed", error });
        throw error;
      }
      if (clock.nowMs() - startedMs > 2 * BACKGROUND_DELAY.maxMs) rewrites.reset();
      return rewrites.nextDelayMs();
    });
  }

  /** Deletes the keys. If that fails, it is retried in the background until the session is lost. Never rejects. */
  async remove(): Promise<void> {
    const { key, sessions } = this.#parts;
    const { disconnected } = this.#context;
    const closing = sessions.close();
    if (key.mayExist && !disconnected.aborted) {
      const isGone = await key.remove(disconnected).then(
        () => !key.wasUncertain,
        () => false,
      );
      const remove = (signal: AbortSignal) => key.remove(signal);
      const options = { again: key.wasUncertain, remove };
      if (!isGone) new PendingReleases(this.#context).add(sessions.last, key.key, options);
    }
    await closing;
  }

  /**
   * Writes the current version, and resolves when it has to be written again.
   * @returns whether that is because another client undid the write
   * @throws also when `superseded` aborts
   */
  async #maintain(superseded: AbortSignal): Promise<boolean> {
    const { health, version } = this.#parts.machine();
    if (health.kind === "unknown") await untilEvent(superseded, () => []);
    const isHidden = health.kind === "unhealthy" && this.#parts.whenUnhealthy === "remove";
    return isHidden ? this.#keepAbsent(version, superseded) : this.#keepListed(version, superseded);
  }

  /** Resolves if a put with an unknown outcome brings the key back. */
  async #keepAbsent(version: number, superseded: AbortSignal): Promise<true> {
    const { key, dispatch } = this.#parts;
    const removed = key.mayExist ? await key.remove(this.leaving) : null;
    dispatch({ kind: "written", version, isOurs: false });
    await untilEvent(superseded, (...callbacks) =>
      removed !== null && key.wasUncertain
        ? [onFirst(this.#context, "put", key.key, removed.revision + 1, ...callbacks)]
        : [],
    );
    return true;
  }

  async #keepListed(version: number, superseded: AbortSignal): Promise<boolean> {
    const { key, sessions, machine, dispatch } = this.#parts;
    const name = JSON.stringify(key.key);
    await this.#checkNames();
    const session = await sessions.opened(this.leaving, (error) => {
      const message = `${name} gets no lease of its own, so it stays listed while this process hangs in a lock or a job: ${messageOf(error)}`;
      warn("CONCLAVE_REGISTRATION", message, { owner: this });
    });
    const written = await this.#put(session);
    const { revision, isOurs } = written;
    if (isOurs || isSibling(machine(), written.holder))
      dispatch({ kind: "written", version, isOurs });
    else void this.#reportConflict(written.leaseId, superseded);
    let isTaken = isOurs;
    using _held = session.holding(`the registration ${name}`);
    using ended = new JointSignal(superseded, session.internalSignal);
    await untilEvent(ended.signal, (resolve, onFailed) => {
      const wake = (isExpected: boolean): void => {
        isTaken &&= !isExpected;
        resolve();
      };
      const onChange = (holder: Holder | null): void => {
        dispatch({ kind: "found", holder });
        const isOwn = holder?.instanceId === machine().instanceId;
        if (isOurs && isOwn && holder.status === statusOf(machine())) return;
        wake(isOwn || isSibling(machine(), holder));
      };
      const { clock } = this.#context.runtime;
      const recheck = this.#yielded && clock.setTimer(RIVAL_CHECK_MS, () => wake(true));
      return [
        { close: () => recheck?.cancel() },
        key.onChange(revision, onChange, onFailed),
        ...(isOurs ? key.onUnpublished(revision, resolve, onFailed) : []),
      ];
    });
    if (!isTaken) return false;
    const message = `${name} was deleted, or overwritten by another client`;
    const error = new ConclaveError("FAILED_PRECONDITION", "not-applied", message);
    dispatch({ kind: "failed", error });
    return true;
  }

  /** The conflict is reported at once, and again with the other process if that becomes known. */
  async #reportConflict(leaseId: bigint, superseded: AbortSignal): Promise<void> {
    const { key, machine, dispatch } = this.#parts;
    const { transport } = this.#context;
    const block = (where: string): void => {
      const message = `${JSON.stringify(key.key)} is already registered by another client${where}; to take it over, ${transport.wording.replaceInstance}`;
      const error = new ConclaveError("ALREADY_EXISTS", "not-applied", message);
      dispatch({ kind: "blocked", error });
    };
    block("");
    const { outcome } = machine();
    const limits = { signal: superseded, timeoutMs: LOOKUP_TIMEOUT_MS };
    const process = await processOfLease(transport, leaseId, limits);
    if (process !== null && machine().outcome === outcome)
      block(` on ${process.host} (pid ${process.pid})`);
  }

  async #checkNames(): Promise<void> {
    const { key, publications, machine } = this.#parts;
    const publication = publications.find(({ caseless }) => caseless !== undefined);
    if (publication?.caseless === undefined || statusOf(machine()) !== "up") return;
    const rival = await findRival(this.#context, publication.caseless, this.leaving);
    if (rival !== null && this.#yielded === null) {
      const problem = `Traefik ignores case, and would merge it with ${JSON.stringify(rival.keyText)}`;
      warn(
        "CONCLAVE_REGISTRATION",
        `${JSON.stringify(key.key)} is not published to Traefik: ${problem}; publish it under another name`,
      );
    }
    this.#yielded = rival && publication;
  }

  readonly #claim: Claim = {
    desired: () => {
      const machine = this.#parts.machine();
      const { instance, instanceId, isDrained } = machine;
      const [status, weight] = [statusOf(machine), instance.weight ?? 1];
      const isPublished = status === "up" && weight > 0;
      const published = this.#parts.publications.filter(
        (each) => isPublished && each !== this.#yielded,
      );
      return { value: encodeEndpoint(instance, status, instanceId, isDrained), weight, published };
    },
    onFound: (holder) => {
      this.#parts.dispatch({ kind: "found", holder });
      return mayOverwrite(this.#parts.machine(), holder);
    },
  };

  async #put(session: Session) {
    const { key } = this.#parts;
    const signal = this.leaving;
    const leaseId = await session.open({ signal });
    const unbound = this.#boundSession === session ? [] : key.fullKeys;
    const bound = unbound.map((each) => session.bindKey(each, leaseId, signal));
    this.#boundSession = session;
    try {
      const [outcome] = await Promise.all([key.put(this.#claim, leaseId, signal), ...bound]);
      return outcome;
    } catch (error) {
      if (hasCode(error, "LEASE_NOT_FOUND")) session.onLeaseNotFound();
      throw error;
    }
  }
}

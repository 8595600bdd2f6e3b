import { assert, type ByteString, NO_BYTES, Status, utf8ByteString } from "@conclave/base";
import type { Action, Sample, Update, Viewer, ViewName } from "@conclave/console";
import {
  type DirectCall,
  type DirectCaller,
  type DirectRequest,
  isStranger,
  type Metadata,
  type WebRequest,
} from "@conclave/rpc";
import { Auth } from "@conclave/wire";
import type { ServerConfig } from "../config/options.ts";
import { isEncrypted } from "../config/values.ts";
import { ask } from "../gateway/direct-client.ts";
import { CallFailed, type Headers, httpStatusOf } from "../gateway/errors.ts";
import { answerEvents, type EventHooks } from "../gateway/event-stream.ts";
import { SiteCheck } from "../gateway/site-check.ts";
import { HostCheck } from "../http/http-service.ts";
import { SourceFailed } from "../reporting/boundary.ts";
import type { OpenCall } from "../reporting/guard-calls.ts";
import type { MemberView } from "../reporting/member-view.ts";
import type { Report } from "../reporting/report.ts";
import { asSentence } from "./action-call.ts";
import { performAction } from "./actions.ts";
import { answerAsset, SECURITY_HEADERS } from "./assets.ts";
import { LeaseSearches } from "./feed/lease-searches.ts";
import { LeaseTimes } from "./feed/lease-times.ts";
import { NameFeeds } from "./feed/name-feeds.ts";
import type { PermanentFeed } from "./feed/permanent-feed.ts";
import { QueueFeed } from "./feed/queue-feed.ts";
import type { Samples } from "./feed/samples.ts";
import type { TermRecorder } from "./feed/term-recorder.ts";
import type { ViewContext } from "./feed/view-context.ts";
import { LiveStream, SignInNeeded, UPDATE_INTERVAL_MS, type ViewUpdate } from "./live-stream.ts";
import { Sessions } from "./sessions.ts";
import { writableBy } from "./views/user-ranges.ts";
import { dependsOnFeedOnly, readersOfViews } from "./views.ts";

export interface ConsoleOptions {
  /** Serves the requests of console users, so that the usual guards, permissions and audit log apply. */
  readonly callApi: (request: DirectRequest, caller: DirectCaller) => DirectCall;
  readonly protectedMode: {
    /** Whether the member serves nothing to this caller, because nothing identifies it. */
    refuses(peer: WebRequest["peer"], headers: Metadata): boolean;
    /** Logs a refusal. @returns its reason and its remedy */
    reportRefusal(peer: WebRequest["peer"], headers: Metadata): string;
  };
  readonly member: MemberView;
  readonly config: Pick<
    ServerConfig,
    "listenClientUrls" | "listenClientHttpUrls" | "quotaBackendBytes"
  >;
  /** The version of this release. */
  readonly version: string;
  /** Host names that the console accepts, besides localhost and IP addresses. */
  readonly hostNames: readonly string[];
  readonly samples: PermanentFeed<Samples>;
  readonly terms: PermanentFeed<TermRecorder>;
}

/** Open page streams. Each costs a timer. Count. */
const STREAMS_MAX = 1_000;
/** Serialized views that are cached for pages that show the same view. Count. */
const TEXTS_MAX = 256;
/** Together with a stream's update interval, this keeps the delay below a second. Milliseconds. */
const READ_AGAIN_MS = 500;
assert(READ_AGAIN_MS + UPDATE_INTERVAL_MS < 1_000, "a change must show within a second");

const API = "/ui/api/";
const JSON_HEADERS: Headers = [
  ["content-type", "application/json"],
  ["cache-control", "no-store"],
  ["x-content-type-options", "nosniff"],
];

const NO_LEADER =
  "This member has no leader, so it cannot confirm a sign-in. A majority of the members must be running and connected to each other. Check them with conclave status.";

/** The user of a page. */
interface ConsoleUser extends Omit<Viewer, "writable"> {
  /** Empty if authentication is disabled. */
  readonly name: ByteString;
}

/** What a member serves below `/ui/`. */
export class Console {
  readonly #o: ConsoleOptions;
  readonly #feed: QueueFeed;
  readonly #lists: NameFeeds;
  readonly #leaseSearches: LeaseSearches;
  readonly #leaseTimes: LeaseTimes;
  readonly #sessions: Sessions;
  readonly #sites: SiteCheck;
  readonly #streams = new Set<LiveStream>();
  readonly #texts = new Map<string, { readonly stamp: string; readonly text: string }>();

  constructor(options: ConsoleOptions) {
    const { member, config, hostNames } = options;
    const { listenClientHttpUrls: ownUrls, listenClientUrls } = config;
    const urls = ownUrls.length > 0 ? ownUrls : listenClientUrls;
    this.#o = options;
    this.#feed = new QueueFeed(member);
    this.#lists = new NameFeeds(member);
    this.#leaseSearches = new LeaseSearches(() => member.state.eachLease());
    this.#leaseTimes = new LeaseTimes(member);
    const isSecure = urls.every(isEncrypted);
    this.#sessions = new Sessions(member.users, member, member.id, isSecure);
    // Origins in `--cors` may use the API, but not a console user's session.
    this.#sites = new SiteCheck(new HostCheck(hostNames), false, []);
  }

  /**
   * @param body null for methods without a body
   * @param report the request's. A stream has one of its own.
   */
  async answer(request: WebRequest, body: Buffer | null, report: Report): Promise<void> {
    const [path = "", query = ""] = request.path.split(/\?(.*)/s);
    if (!path.startsWith(API)) {
      if (body === null) answerAsset(request, path);
      else request.answer({ status: 405, headers: [["allow", "GET, HEAD"]], body: "" });
      return;
    }
    const refusal = this.#sites.refusalOf(request);
    if (refusal !== null) {
      answerError(request, refusal.status, refusal.text);
      return;
    }
    const route = `${request.method} ${path.slice(API.length)}`;
    if (route === "GET live") this.#follow(request, new URLSearchParams(query));
    else if (route === "GET events") this.#followEvents(request, new URLSearchParams(query));
    else if (route === "POST session")
      await this.#answerWith(request, () => this.#signIn(request, body, report));
    else if (route === "DELETE session") this.#signOut(request);
    else if (route === "POST act")
      await this.#answerWith(request, () => this.#act(request, body, report));
    else answerError(request, 404, "Unknown path.");
  }

  /** @throws SignInNeeded */
  #userOf({ headers, peer }: Pick<WebRequest, "headers" | "peer">): ConsoleUser {
    const { users } = this.#o.member;
    // A page that was open when authentication was disabled.
    if (this.#o.protectedMode.refuses(peer, headers)) throw new SignInNeeded();
    if (!users.isEnabled) return { name: NO_BYTES, user: null, hasSession: false };
    const signedIn = this.#sessions.userOf(headers);
    const name = signedIn ?? utf8ByteString(peer.certificateName ?? "");
    if (users.since(name) === null) throw new SignInNeeded();
    const user = Buffer.from(name, "latin1").toString();
    return { name, user, hasSession: signedIn !== null };
  }

  /** Opens calls as the viewer, with the same permissions and audit records as any other request of that user. */
  #openFor({ peer, headers }: WebRequest, { user }: ConsoleUser, report: Report): OpenCall {
    const certificateName = user ?? peer.certificateName;
    const caller = { ...peer, certificateName, isStranger: isStranger(peer, headers) };
    return this.#openAs({ metadata: NOTHING, peer: caller }, report);
  }

  #openAs(credentials: Pick<DirectRequest, "metadata" | "peer">, report: Report): OpenCall {
    const { member, callApi } = this.#o;
    return member.guardCalls(report, (path, caller) =>
      callApi({ ...credentials, path, deadlineMs: Number.POSITIVE_INFINITY }, caller),
    );
  }

  #follow(request: WebRequest, query: URLSearchParams): void {
    const name = query.get("view") ?? "";
    if (!Object.hasOwn(readersOfViews, name)) {
      answerError(request, 404, `Unknown view ${JSON.stringify(name)}.`);
      return;
    }
    if (this.#streams.size >= STREAMS_MAX) {
      answerError(request, 503, `Too many console pages are open; the limit is ${STREAMS_MAX}.`);
      return;
    }
    let lastStamp = "";
    let lastSample: Sample | null = null;
    const newSamples = (): readonly Sample[] => {
      const samples = name === "overview" ? this.#o.samples.current.after(lastSample) : [];
      lastSample = samples.at(-1) ?? lastSample;
      return samples;
    };
    const { headers, peer } = request;
    const stream: LiveStream = new LiveStream(
      request,
      this.#o.member,
      () => {
        // There is no state to show while a snapshot is being loaded.
        if (!this.#o.member.state.isLoaded) return null;
        this.#feed.use();
        const viewer = this.#userOf({ headers, peer });
        const { raft, users } = this.#o.member;
        const asked = [viewer.user, users.revision, raft.leader];
        const stamp = `${this.#stampOf(name, query)}|${asked.join("|")}`;
        if (stamp === lastStamp) return null;
        lastStamp = stamp;
        return this.#updateOf(name as ViewName, query, viewer, newSamples);
      },
      () => this.#streams.delete(stream),
    );
    this.#streams.add(stream);
    stream.begin();
  }

  /** Streams every change below a prefix, for the Events page. */
  #followEvents(request: WebRequest, query: URLSearchParams): void {
    try {
      const viewer = this.#userOf(request);
      let fail = (): void => request.abort();
      const report = this.#o.member.beginReport("console", () => fail());
      const open = this.#openFor(request, viewer, report);
      const hooks: EventHooks = {
        isSignedIn: () => !viewer.hasSession || this.#sessions.userOf(request.headers) !== null,
        onOpen(failStream) {
          fail = failStream;
        },
      };
      void report.run(() => answerEvents({ request, report, open, query, cors: [] }, hooks));
    } catch (error) {
      if (!(error instanceof SignInNeeded)) throw error;
      answerError(request, 401, "Sign in first.");
    }
  }

  /** A string that changes whenever the view may have changed. */
  #stampOf(view: string, query: URLSearchParams): string {
    if (dependsOnFeedOnly(view, query)) return `${this.#feed.version}`;
    return `${this.#feed.version}|${Math.floor(this.#o.member.nowMs() / READ_AGAIN_MS)}`;
  }

  #updateOf(
    name: ViewName,
    query: URLSearchParams,
    viewer: ConsoleUser,
    newSamples: () => readonly Sample[],
  ): ViewUpdate {
    const { member } = this.#o;
    const { state, raft } = member;
    const view = this.#textOf(name, query, viewer);
    const members = state.members();
    const nameOf = (id: bigint) => members.get(id)?.name || id.toString(16);
    const { user, hasSession } = viewer;
    const rest: Omit<Update<null>, "nowMs" | "revision" | "samples" | "view"> = {
      member: nameOf(member.id),
      leader: raft.leader === 0n ? null : nameOf(raft.leader),
      viewer: { user, hasSession, writable: writableBy(member.users, viewer.name) },
    };
    const { revision } = state;
    const head = (): string =>
      `{"nowMs":${Date.now()},"revision":${revision},"samples":${JSON.stringify(newSamples())},`;
    return { revision, head, frame: JSON.stringify(rest).slice(1, -1), view };
  }

  /** The view as JSON, serialized once for all pages that show it to the same user. */
  #textOf(name: ViewName, query: URLSearchParams, { name: user }: ConsoleUser): string {
    const { member, config, version, samples, terms } = this.#o;
    const { users } = member;
    const rights = `${user} ${users.revision}`;
    const key = `${rights}\n${query}`;
    const stamp = this.#stampOf(name, query);
    const known = this.#texts.get(key);
    if (known?.stamp === stamp) return known.text;
    const feed = this.#feed;
    const context: ViewContext = {
      member,
      get feed() {
        if (feed.hasFailed) throw new SourceFailed("the feed of locks and services has failed");
        return feed;
      },
      lists: this.#lists,
      leaseSearches: this.#leaseSearches,
      leaseTimes: this.#leaseTimes,
      get samples() {
        return samples.current;
      },
      get terms() {
        return terms.current.history;
      },
      get outages() {
        return terms.current.outages.periods;
      },
      version,
      quotaBytes: config.quotaBackendBytes,
      mayRead: (range) => users.refusal(user, (rights) => rights.mayWatch(range)) === null,
      mayReadAll: (keys) => users.refusal(user, (rights) => rights.mayReadAll(keys)) === null,
      user,
      rights,
    };
    const text = JSON.stringify(readersOfViews[name](context, query));
    if (this.#texts.size >= TEXTS_MAX) this.#texts.clear();
    this.#texts.set(key, { stamp, text });
    return text;
  }

  async #answerWith(request: WebRequest, work: () => Promise<Headers>): Promise<void> {
    try {
      const headers = await work();
      request.answer({ status: 200, headers: [...JSON_HEADERS, ...headers], body: "{}" });
    } catch (error) {
      if (error instanceof SignInNeeded) answerError(request, 401, "Sign in first.");
      else if (error instanceof CallFailed)
        answerError(request, httpStatusOf(error.code), asSentence(error.message));
      else throw error;
    }
  }

  /** Checks the password with an ordinary authenticated request, so the usual delays and limits on failed attempts apply. */
  async #signIn(request: WebRequest, body: Buffer | null, report: Report): Promise<Headers> {
    const { name, password } = Object(jsonOf(body)) as Record<string, unknown>;
    const basic = Buffer.from(`${name}:${password}`).toString("base64");
    const metadata = metadataOf("authorization", `Basic ${basic}`);
    const peer = { ...request.peer, certificateName: null };
    const open = this.#openAs({ metadata, peer }, report);
    const { users } = this.#o.member;
    const user = utf8ByteString(String(name));
    const since = users.since(user);
    await ask(request, open, Auth.UserGet, { name: String(name) }).catch((error: unknown) => {
      const isOutage = error instanceof CallFailed && error.code === Status.UNAVAILABLE;
      if (!isOutage || this.#o.member.raft.leader !== 0n) throw error;
      throw new CallFailed(error.code, NO_LEADER);
    });
    if (!users.isEnabled) return [];
    // The password was set meanwhile, and a session must not begin with the previous one.
    if (users.since(user) !== since) return await this.#signIn(request, body, report);
    return [["set-cookie", this.#sessions.begin(user)]];
  }

  #signOut(request: WebRequest): void {
    const cookie = this.#sessions.end(request.headers);
    request.answer({ status: 200, headers: [...JSON_HEADERS, ["set-cookie", cookie]], body: "{}" });
  }

  async #act(request: WebRequest, body: Buffer | null, report: Report): Promise<Headers> {
    const viewer = this.#userOf(request);
    await performAction(jsonOf(body) as Action, (method, message) =>
      ask(request, this.#openFor(request, viewer, report), method, message),
    );
    return [];
  }

  close(): void {
    for (const stream of [...this.#streams]) stream.end();
    this.#feed.close();
    this.#lists.close();
  }
}

function answerError(request: WebRequest, status: number, error: string): void {
  const headers = [...JSON_HEADERS, ...SECURITY_HEADERS];
  request.answer({ status, headers, body: JSON.stringify({ error: error.trim() }) });
}

/** @throws CallFailed, also if a field cannot be converted to text, such as `{"toString": 1}` */
function jsonOf(body: Buffer | null): unknown {
  try {
    const json: unknown = JSON.parse(String(body));
    Object.values(Object(json)).forEach(String);
    return json;
  } catch (error) {
    const problem = error instanceof SyntaxError ? "must be JSON" : "has a field of the wrong type";
    throw new CallFailed(Status.INVALID_ARGUMENT, `the body ${problem}`);
  }
}

function metadataOf(name: string, value: string): Metadata {
  return new Map([[name, value]]);
}

const NOTHING: Metadata = new Map();

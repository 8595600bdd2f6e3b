import type { WebRequest } from "@conclave/rpc";
import { type BodyLimits, readWholeBody } from "../gateway/read-body.ts";
import type { GuardedRequest } from "../http/guarded-request.ts";
import { HostCheck, type HttpGateway, misdirectedText } from "../http/http-service.ts";
import type { Logger } from "../observe/logger.ts";
import { asSentence } from "./action-call.ts";
import type { Console, ConsoleOptions } from "./console.ts";
import { PermanentFeed } from "./feed/permanent-feed.ts";
import { Samples } from "./feed/samples.ts";
import { TermRecorder } from "./feed/term-recorder.ts";

/** The largest request body: an action with an edited value. Bytes. */
const BODY_BYTES_MAX = 2 * 1024 * 1024;

const ROOT = "/ui/";

/** An upgrade can replace the files of a running member. */
const NOT_LOADED = "The console's files do not match the running release. Restart this member.\n";

const FAILED = {
  status: 500,
  headers: [
    ["content-type", "application/json"],
    ["cache-control", "no-store"],
    ["x-content-type-options", "nosniff"],
  ],
  body: JSON.stringify({ error: "Internal error. See the member's log for details." }),
} as const;

interface RouterOptions extends Omit<ConsoleOptions, "samples" | "terms"> {
  readonly inputBudget: BodyLimits["budget"];
  /** Returns the number of clients' requests since the member started. */
  readonly countRequests: () => number;
  readonly logger: Logger;
}

/** Loads the console's code. */
type Load = () => Promise<{ readonly Console: typeof Console }>;

/** Routes requests from the client port to the console. The page and the parts of the SDK that it needs are loaded on first use. */
export class ConsoleRouter implements HttpGateway {
  readonly #o: RouterOptions;
  readonly #load: Load;
  readonly #hosts: HostCheck;
  readonly #samples: PermanentFeed<Samples>;
  readonly #terms: PermanentFeed<TermRecorder>;
  #console: Console | null = null;

  constructor(options: RouterOptions, load: Load = () => import("./console.ts")) {
    this.#o = options;
    this.#load = load;
    this.#hosts = new HostCheck(options.hostNames);
    const { member, countRequests } = options;
    this.#samples = new PermanentFeed(
      member,
      (report) => new Samples(member, report, countRequests),
    );
    this.#terms = new PermanentFeed(member, (report) => new TermRecorder(member, report));
  }

  /** @returns false, without touching the request, if the path does not belong to the console */
  answer(request: GuardedRequest): boolean {
    const { method, path, peer, headers } = request;
    const { protectedMode } = this.#o;
    if (path === "/" && headers.get("accept")?.includes("text/html")) {
      redirect(request);
      return true;
    }
    if (!path.startsWith(ROOT)) {
      if (!/^\/ui($|\?)/.test(path)) return false;
      redirect(request);
      return true;
    }
    if (!this.#hosts.allows(request.host)) {
      answerText(request, 421, misdirectedText(request.host ?? ""));
    } else if (protectedMode.refuses(peer, headers)) {
      answerText(request, 403, `${asSentence(protectedMode.reportRefusal(peer, headers))}\n`);
    } else if (method === "GET" || method === "HEAD") this.#forward(request, null);
    else {
      const onTooLarge = () => request.answer({ status: 413, headers: [], body: "" });
      const limits = { bytesMax: BODY_BYTES_MAX, budget: this.#o.inputBudget };
      readWholeBody(request, limits, (body) => this.#forward(request, body), onTooLarge);
    }
    return true;
  }

  #forward(request: GuardedRequest, body: Buffer | null): void {
    const report = this.#o.member.beginReport("console", () => request.answer(FAILED));
    void report.run(async () => {
      const opened = this.#console ?? (await this.#open());
      // A request that was cancelled during the load gets no further notification.
      if (!report.isRunning || !request.report.isRunning) return;
      if (opened !== null) return opened.answer(request, body, report);
      answerText(request, 503, NOT_LOADED);
    });
  }

  /** @returns null if the console's code cannot be loaded */
  async #open(): Promise<Console | null> {
    const loaded = await this.#load().catch((error: Error) => {
      this.#o.logger.error("the console could not be loaded; restart this member", { error });
      return null;
    });
    if (loaded === null) return null;
    const options = { ...this.#o, samples: this.#samples, terms: this.#terms };
    this.#console ??= new loaded.Console(options);
    return this.#console;
  }

  /** Ends all streams. Their pages try to reconnect. */
  close(): void {
    this.#console?.close();
  }
}

function answerText(request: WebRequest, status: number, body: string): void {
  request.answer({ status, headers: [["content-type", "text/plain; charset=utf-8"]], body });
}

function redirect(request: WebRequest): void {
  request.answer({ status: 302, headers: [["location", ROOT]], body: "" });
}

import type { WebRequest } from "@conclave/rpc";
import { readWholeBody } from "../gateway/read-body.ts";
import { HostCheck, type HttpGateway, misdirectedText } from "../http/http-service.ts";
import type { Console, ConsoleOptions } from "./console.ts";
import { Samples } from "./feed/samples.ts";
import { TermRecorder } from "./feed/term-recorder.ts";

/** The largest request body: an action with an edited value. Bytes. */
const BODY_BYTES_MAX = 2 * 1024 * 1024;

const ROOT = "/ui/";

/** An upgrade can replace the files of a running member. */
const NOT_LOADED = "The console's files do not match the running release. Restart this member.\n";

type RouterOptions = Omit<ConsoleOptions, "samples" | "terms">;

/** Loads the console's code. */
type Load = () => Promise<{ readonly Console: typeof Console }>;

/** Routes requests from the client port to the console. The page and the parts of the SDK that it needs are loaded on first use. */
export class ConsoleRouter implements HttpGateway {
  readonly #o: RouterOptions;
  readonly #load: Load;
  readonly #hosts: HostCheck;
  readonly #samples: Samples;
  readonly #terms: TermRecorder;
  #opening: Promise<Console> | null = null;
  #console: Console | null = null;

  constructor(options: RouterOptions, load: Load = () => import("./console.ts")) {
    this.#o = options;
    this.#load = load;
    this.#hosts = new HostCheck(options.hostNames);
    this.#samples = new Samples(options.server, options.member);
    this.#terms = new TermRecorder(options.member);
  }

  /** @returns false, without touching the request, if the path does not belong to the console */
  answer(request: WebRequest): boolean {
    const { method, path } = request;
    if (path === "/" && request.headers.get("accept")?.includes("text/html")) {
      redirect(request);
      return true;
    }
    if (!path.startsWith(ROOT)) {
      if (!/^\/ui($|\?)/.test(path)) return false;
      redirect(request);
      return true;
    }
    if (!this.#hosts.allows(request.host)) {
      const headers = [["content-type", "text/plain; charset=utf-8"]] as const;
      request.answer({ status: 421, headers, body: misdirectedText(request.host ?? "") });
    } else if (method === "GET" || method === "HEAD") this.#forward(request, null);
    else {
      const onTooLarge = () => request.answer({ status: 413, headers: [], body: "" });
      const limits = { bytesMax: BODY_BYTES_MAX, budget: this.#o.server.inputBudget };
      readWholeBody(request, limits, (body) => this.#forward(request, body), onTooLarge);
    }
    return true;
  }

  #forward(request: WebRequest, body: Buffer | null): void {
    if (this.#console !== null) {
      this.#console.answer(request, body);
      return;
    }
    this.#open().then(
      (opened) => opened.answer(request, body),
      (error: Error) => {
        this.#opening = null;
        this.#o.logger.error("the console could not be loaded; restart this member", { error });
        const headers = [["content-type", "text/plain; charset=utf-8"]] as const;
        request.answer({ status: 503, headers, body: NOT_LOADED });
      },
    );
  }

  #open(): Promise<Console> {
    this.#opening ??= this.#load().then(({ Console }) => {
      this.#console = new Console({ ...this.#o, samples: this.#samples, terms: this.#terms });
      return this.#console;
    });
    return this.#opening;
  }

  /** Ends all streams. Their pages try to reconnect. */
  close(): void {
    this.#console?.close();
  }
}

function redirect(request: WebRequest): void {
  request.answer({ status: 302, headers: [["location", ROOT]], body: "" });
}

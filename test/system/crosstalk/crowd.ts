import { setTimeout as sleep } from "node:timers/promises";
import { Caller, Disturbed } from "./caller.ts";
import {
  BACKUP,
  type Call,
  CONSOLE_CALLS,
  GRPC_CALLS,
  HTTP_CALLS,
  JSON_WATCH,
  LARGE_GET,
  PUT,
} from "./calls.ts";
import type { Chance } from "./chance.ts";
import { http1Link, http2Link, type Link, type Route, webSocketLink } from "./links.ts";
import { PASSWORD, type SharedMember } from "./shared-member.ts";
import { searchFor, type Tenant } from "./tenant.ts";

/** How a client behaves. It opens one connection after another. */
interface Habit {
  readonly name: string;
  readonly calls: readonly Call[];
  readonly callers: number;
  /** The longest pause in reading. Each connection picks one. */
  readonly pausesMs: readonly number[];
  /** The share of the calls that are cancelled. */
  readonly impatience: number;
  /** A connection is cut at a random time within this one. */
  readonly visitMsMax: number;
  open(route: Route, chance: Chance): Link;
}

const NARROW_BYTES = 65_535;
const WIDE_BYTES = 1 << 22;
const WEB_CALLS = [...HTTP_CALLS, ...CONSOLE_CALLS];
const SDK_READ = "range through the SDK";
const USUAL = { callers: 2, pausesMs: [0, 5, 40], impatience: 0.3, visitMsMax: 5_000 };

const anyHttp2: Habit["open"] = (route, chance) =>
  http2Link(route, {
    streamBytes: chance.pick([8_192, NARROW_BYTES, WIDE_BYTES]),
    connectionBytes: chance.pick([NARROW_BYTES, WIDE_BYTES]),
  });

const TENANT_HABITS: readonly Habit[] = [
  { ...USUAL, name: "gRPC", calls: GRPC_CALLS, callers: 3, open: anyHttp2 },
  { ...USUAL, name: "HTTP/2", calls: WEB_CALLS, open: anyHttp2 },
  { ...USUAL, name: "HTTP/1", calls: WEB_CALLS, open: http1Link },
  { ...USUAL, name: "WebSocket", calls: [JSON_WATCH], callers: 1, open: webSocketLink },
  // It gives the watches their events.
  {
    ...USUAL,
    name: "writer",
    calls: [PUT],
    callers: 1,
    pausesMs: [0],
    impatience: 0,
    open: anyHttp2,
  },
  // Its responses wait for the window of the connection, and many are cancelled while they wait.
  {
    ...USUAL,
    name: "congested",
    calls: [LARGE_GET],
    callers: 4,
    pausesMs: [100],
    impatience: 0.7,
    open: (route) => http2Link(route, { streamBytes: WIDE_BYTES, connectionBytes: NARROW_BYTES }),
  },
];
const OPERATOR: Habit = {
  name: "operator",
  calls: [BACKUP],
  callers: 1,
  pausesMs: [0, 5],
  impatience: 0.5,
  visitMsMax: 60_000, // A backup takes seconds on a busy machine.
  open: (route) => http2Link(route, { streamBytes: WIDE_BYTES, connectionBytes: WIDE_BYTES }),
};

/** Clients of all kinds that share a member, and read slowly, cancel and disconnect at random. */
export class Crowd {
  readonly faults = new Set<string>();
  readonly #member: SharedMember;
  readonly #tenants: readonly Tenant[];
  readonly #chance: Chance;
  readonly #end = new AbortController();
  /** The kinds of call that have not yet had a response to check. */
  readonly #unchecked = new Set([
    SDK_READ,
    ...[...TENANT_HABITS, OPERATOR].flatMap((it) => it.calls.map((call) => titleOf(it, call))),
  ]);

  constructor(member: SharedMember, tenants: readonly Tenant[], chance: Chance) {
    this.#member = member;
    this.#tenants = tenants;
    this.#chance = chance;
  }

  get unchecked(): string[] {
    return [...this.#unchecked];
  }

  /** Runs until the first fault, or until `isEnough`. */
  async run(isEnough: () => boolean): Promise<void> {
    const clients = [
      this.#repeat(() => this.#visit(OPERATOR, this.#tenants[0]!)),
      this.#compact(),
      ...this.#tenants.flatMap((tenant) => [
        this.#readThroughSdk(tenant),
        ...TENANT_HABITS.map((habit) => this.#repeat(() => this.#visit(habit, tenant))),
      ]),
    ].map((client) => client.catch((error) => this.faults.add(`${error}`)));
    while (this.faults.size === 0 && !isEnough()) await sleep(100);
    this.#end.abort();
    await Promise.all(clients);
  }

  async #repeat(step: () => Promise<void>): Promise<void> {
    while (!this.#end.signal.aborted) await step();
  }

  /** Uses one connection for a while, and cuts it in the middle of its calls. */
  async #visit(habit: Habit, tenant: Tenant): Promise<void> {
    const chance = this.#chance;
    const { urls, ca } = this.#member;
    const strangers = this.#tenants.filter((it) => it !== tenant);
    const pauseMsMax = chance.pick(habit.pausesMs);
    const cutting = new AbortController();
    const { signal } = cutting;
    const route: Route = {
      url: chance.pick(urls),
      ca,
      onBytes: searchFor(habit === OPERATOR ? [] : strangers, ({ name }) =>
        this.faults.add(`${habit.name}: ${tenant.name} received bytes of ${name}`),
      ),
      pauseMs: () => (pauseMsMax > 0 && chance.of(0.5) ? chance.below(pauseMsMax) : 0),
      onGivenUp: () => cutting.abort(),
    };
    const link = habit.open(route, chance);
    const callers = Array.from({ length: habit.callers }, async () => {
      while (!signal.aborted) {
        await this.#call(habit, link, tenant, chance.pick(strangers), signal);
        await sleep(5 + chance.below(50));
      }
    });
    const ending = AbortSignal.any([signal, this.#end.signal]);
    await sleep(chance.below(habit.visitMsMax), null, { signal: ending }).catch(() => {});
    // Before the calls are cancelled, so that the member sees only the end of the connection.
    link.cut();
    cutting.abort();
    await Promise.all(callers);
  }

  async #call(
    habit: Habit,
    link: Link,
    tenant: Tenant,
    stranger: Tenant,
    cut: AbortSignal,
  ): Promise<void> {
    const chance = this.#chance;
    const call = chance.pick(habit.calls);
    const title = titleOf(habit, call);
    const cancelling = new AbortController();
    const cancel = (): void => cancelling.abort();
    const timer =
      call.isEndless || chance.of(habit.impatience)
        ? setTimeout(cancel, chance.below(call.isEndless ? 1_500 : 150))
        : undefined;
    cut.addEventListener("abort", cancel);
    const caller = new Caller(link, this.#credentialsOf(call, tenant), cancelling.signal);
    const onChecked = (): void => void this.#unchecked.delete(title);
    try {
      await call.make({ caller, tenant, stranger, chance, onChecked });
      if (!call.isEndless) onChecked();
    } catch (error) {
      if (!(error instanceof Disturbed)) this.faults.add(`${title}: ${error}`);
    } finally {
      clearTimeout(timer);
      cut.removeEventListener("abort", cancel);
    }
  }

  #credentialsOf(call: Call, { name, token, cookie }: Tenant): Record<string, string> {
    if (call === BACKUP) return { authorization: this.#member.rootToken };
    if (CONSOLE_CALLS.includes(call)) return { cookie };
    return { authorization: this.#chance.of(0.1) ? `Basic ${btoa(`${name}:${PASSWORD}`)}` : token };
  }

  /** The clients of a process share buffers too, so a result is checked after others arrived. */
  async #readThroughSdk(tenant: Tenant): Promise<void> {
    const { kv } = await this.#member.connectAs(tenant.name);
    await this.#repeat(async () => {
      const folder = this.#chance.pick(["small", "large"] as const);
      const { items } = await kv.getAll({ prefix: `${tenant.prefix}${folder}/` });
      await sleep(this.#chance.below(500));
      const pairs = items.map(({ keyText, text }) => ({ key: keyText, value: text }));
      tenant.checkPairs(pairs, tenant[folder]);
      this.#unchecked.delete(SDK_READ);
    });
  }

  /** Keeps the history, and so the backups, small. */
  async #compact(): Promise<void> {
    const { kv } = await this.#member.connectAs("root");
    await this.#repeat(async () => {
      const { revision } = await kv.put("compacted", "");
      await sleep(1_000);
      await kv.compact(revision);
    });
  }
}

function titleOf(habit: Habit, call: Call): string {
  return `${habit.name}: ${call.name}`;
}

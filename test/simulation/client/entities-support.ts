import type { Client, Entities, EntitiesOptions, Ownership } from "@conclave/client";
import { type Simulation, simulate } from "@conclave/testing";
import { expect, test } from "vitest";

export const COUNT = 4;
export const IDS: readonly string[] = Array.from({ length: 24 }, (_, at) => `doc-${at}`);

export interface Doc extends AsyncDisposable {
  readonly id: string;
  readonly owner: Ownership;
  state: "opening" | "open" | "closing" | "closed";
}

export interface Host {
  readonly client: Client;
  readonly docs: Entities<Doc, string>;
  /** Every copy so far, oldest first. */
  readonly copies: Doc[];
  readonly errors: { readonly error: unknown; readonly id: string | null }[];
}

export interface HostOptions extends Partial<Omit<EntitiesOptions<Doc, string>, "open">> {
  readonly client?: Client;
  /** Null: that of the stored group. */
  readonly count?: number | null;
  readonly load?: (doc: Doc) => unknown;
  readonly save?: (doc: Doc) => unknown;
}

/** A test with one member, in virtual time. */
export function simulated(title: string, body: (sim: Simulation) => Promise<void>): void {
  test(title, () => simulate({ members: 1 }, body));
}

/** Starts a worker of the group "docs", whose `meta` is its name, and lets it take its share. */
export async function startHost(
  sim: Simulation,
  meta: string,
  { client = sim.client(), count = COUNT, load, save, ...options }: HostOptions = {},
): Promise<Host> {
  const copies: Doc[] = [];
  const errors: Host["errors"] = [];
  /** Runs a step after which the copy is closed, unless it is `next`. */
  const step = async (doc: Doc, run: HostOptions["load"], next: Doc["state"]): Promise<Doc> => {
    try {
      await run?.(doc);
    } finally {
      doc.state = "closed";
    }
    return Object.assign(doc, { state: next });
  };
  const open = (id: string, owner: Ownership): Promise<Doc> => {
    expect.soft(copies.filter((each) => each.id === id && each.state !== "closed")).toEqual([]);
    const dispose = async () => {
      doc.state = "closing";
      await step(doc, save, "closed");
    };
    const doc: Doc = { id, owner, state: "opening", [Symbol.asyncDispose]: dispose };
    copies.push(doc);
    return step(doc, load, "open");
  };
  const onError = (error: unknown, id: string | null) => void errors.push({ error, id });
  const group = client.shards("docs", count === null ? {} : { count });
  const docs = await group.entities({ meta, open, onError, settle: 0, ...options });
  await sim.advance("2s");
  return { client, docs, copies, errors };
}

/** The name of the process in which `host` finds an id, or "local". */
export async function whereIs({ docs }: Host, id: string): Promise<string> {
  using place = await docs.find(id);
  return place.local ? "local" : place.meta;
}

/** An id that the host owns. It is not opened. */
export async function idOf({ client }: Host): Promise<string> {
  const group = client.shards("docs");
  await using owners = await group.owners();
  return IDS.find((id) => group.owns(owners.shardOf(id)))!;
}

/** Records how a promise has settled so far. */
export function outcomeOf<Value>(promise: Promise<Value>): { value?: Value; error?: unknown } {
  const outcome: { value?: Value; error?: unknown } = {};
  promise.then(
    (value) => Object.assign(outcome, { value }),
    (error: unknown) => Object.assign(outcome, { error }),
  );
  return outcome;
}

export const statesOf = ({ copies }: Host): string[] => copies.map(({ state }) => state);

/** Describes the errors of the program's callbacks in warnings, and drops their repetitions. */
import { inspect } from "node:util";

/** The most errors in one description: the thrown one, and those inside it. Count. */
const PARTS_MAX = 8;
/** The most errors that are reported for one piece of work. Count. */
export const ERRORS_MAX = 100;
/** The most messages that are reported for one place. They may contain an id or a time. Count. */
export const MESSAGES_PER_PLACE_MAX = 10;

const FRAME = /^\s+at /;
/** The frames of Node.js itself depend on what has resumed the callback. */
const OWN_FRAME = /^\s+at (?!(.*\()?node:)/;

interface Part {
  /** How it relates to an earlier part. Empty for the thrown error. */
  readonly label: string;
  /** Its class, message and code. */
  readonly summary: string;
  readonly frames: readonly string[];
}

/**
 * The thrown value with its stack, and the errors inside it with theirs. Other properties are left
 * out, because those of HTTP and database clients contain credentials. Never throws.
 */
export function describeError(error: unknown): string {
  return textOf(partsOf(error));
}

const textOf = (parts: readonly Part[]): string =>
  parts.flatMap(({ label, summary, frames }) => [label + summary, ...frames]).join("\n");

function partsOf(thrown: unknown): readonly Part[] {
  const found = new Map([[thrown, ""]]);
  const parts: Part[] = [];
  for (const [value, label] of found) {
    try {
      parts.push({ label, ...partOf(value) });
      for (const [inner, relation] of innerOf(value)) {
        if (found.size < PARTS_MAX && !found.has(inner)) found.set(inner, relation);
      }
    } catch {
      parts.push({ label, summary: "(a value that cannot be read)", frames: [] });
    }
  }
  return parts;
}

/** Errors are recognized by their properties, because classes differ between realms. */
function partOf(value: unknown): Omit<Part, "label"> {
  const { name, message, code, stack } = Object(value);
  if (typeof message !== "string") return { summary: inspect(value, { depth: 0 }), frames: [] };
  const kind = typeof name === "string" && name !== "Error" ? `${name}: ` : "";
  const isCodeNew = /^(string|number)$/.test(typeof code) && !message.includes(code);
  // A message may quote another stack.
  const lines = typeof stack === "string" ? stack.replace(message, "").split("\n") : [];
  return {
    summary: `${kind}${message}${isCodeNew ? ` (${code})` : ""}`,
    frames: lines.filter((line) => FRAME.test(line)),
  };
}

/** The cause, and the members of an AggregateError or a SuppressedError. */
function innerOf(value: unknown): readonly (readonly [unknown, string])[] {
  const { name, cause, errors, error, suppressed } = Object(value);
  const members: unknown[] = name === "AggregateError" ? errors.slice(0, PARTS_MAX) : [];
  if (name === "SuppressedError") members.push(error, suppressed);
  const inner = members.map((member) => [member, "including: "] as const);
  return cause === undefined ? inner : [[cause, "caused by: "], ...inner];
}

interface Reported {
  /** The summaries of all its parts. */
  readonly message: string;
  /** The frames of each part. */
  readonly places: readonly string[];
  readonly atMs: number;
}

/** Stacks are cut off after a number of frames, so one may be the beginning of the other. */
function isSamePlace({ places }: Reported, other: Reported): boolean {
  return places.every((place, at) => {
    const others = other.places[at] ?? "";
    return place === "" || others === ""
      ? place === others
      : place.startsWith(others) || others.startsWith(place);
  });
}

/** The errors of one piece of work that have been reported. */
export class FailureLog {
  #reported: readonly Reported[] = [];
  readonly #forgetAfterMs: number;

  /** @param forgetAfterMs the time after which an error is reported again. Default: never */
  constructor(forgetAfterMs: number = Number.POSITIVE_INFINITY) {
    this.#forgetAfterMs = forgetAfterMs;
  }

  /** The description of an error, or null if it repeats one or exceeds a limit. Never throws. */
  maybeDescribe(error: unknown, nowMs = 0): string | null {
    const parts = partsOf(error);
    const entry: Reported = {
      message: parts.map(({ summary }) => summary).join("\n"),
      places: parts.map(({ frames }) => frames.filter((line) => OWN_FRAME.test(line)).join("\n")),
      atMs: nowMs,
    };
    const recent = this.#reported.filter(({ atMs }) => nowMs - atMs < this.#forgetAfterMs);
    const here = recent.filter((earlier) => isSamePlace(entry, earlier));
    if (recent.length >= ERRORS_MAX || here.length >= MESSAGES_PER_PLACE_MAX) return null;
    if (here.some(({ message }) => message === entry.message)) return null;
    this.#reported = [...recent, entry];
    return textOf(parts);
  }
}

/** The options of `conclave why`, `unlock`, `locks`, `services` and `shards`. */
import { type ClientArguments, commonArguments, declareCommand, type Input } from "./arguments.ts";
import { isJsonWanted } from "./option-values.ts";

export interface ListArguments extends ClientArguments {
  readonly isJson: boolean;
}

const jsonOptions = (help: string) =>
  ({
    json: { type: "boolean", label: "--json, --write-out json", help },
    "write-out": { type: "string", short: "w", help: null },
  }) as const;

function listArguments(input: Input<ReturnType<typeof jsonOptions>>): ListArguments {
  return { isJson: isJsonWanted(input), ...commonArguments(input) };
}

export const why = declareCommand({
  usage: "why NAME",
  summary: "Explain a lock, an election, a barrier or a latch",
  options: {},
  words: [1, 1],
  argumentsOf: commonArguments,
});

export const unlock = declareCommand({
  usage: "unlock [--fence N] NAME",
  summary: "Remove the holder of a lock, or the leader of an election, by force",
  options: {
    fence: {
      type: "string",
      value: "N",
      help: "only the holder with this fence, which why prints",
    },
  },
  notes: ["A holder that is still running is notified, but may keep working briefly."],
  words: [1, 1],
  argumentsOf(input) {
    const { fence } = input.given;
    if (fence !== undefined && !/^[1-9]\d{0,14}$/.test(fence)) {
      input.refuse(`--fence must be a positive integer; received ${JSON.stringify(fence)}`);
    }
    return { ...commonArguments(input), fence: fence === undefined ? null : Number(fence) };
  },
});

export const locks = declareCommand({
  usage: "locks [--json] [PREFIX]",
  summary: "List the locks and elections with their holders",
  rows: [["PREFIX", "only names that start with PREFIX"]],
  options: jsonOptions("print JSON, which includes the waiters"),
  words: [0, 1],
  argumentsOf: listArguments,
});

export const services = declareCommand({
  usage: "services [--all] [--json] [NAME] | drain NAME ADDRESS | undrain NAME ADDRESS",
  summary: "List the instances of all services or of one, or drain an instance",
  rows: [["drain, undrain", "stop or resume sending requests to an instance"]],
  options: {
    all: { type: "boolean", help: "include instances that have never passed their health check" },
    ...jsonOptions("print JSON"),
  },
  words: [0, 3],
  argumentsOf: (input) => ({ ...listArguments(input), isAll: input.given.all === true }),
});

export const shards = declareCommand({
  usage: "shards [--json] NAME",
  summary: "List the workers of a shard group, and why any has less than its share",
  options: jsonOptions("print JSON, which includes the ids of the shards"),
  words: [1, 1],
  argumentsOf: listArguments,
});

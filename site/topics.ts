export interface Topic {
  readonly title: string;
  readonly about: string;
  readonly sources: readonly string[];
}

/**
 * The topics of the API reference, in order. An export belongs to the topic with the longest prefix of its source file, relative to
 * `packages`, so a new export needs no entry here.
 */
export const TOPICS: readonly Topic[] = [
  {
    title: "Leaders and shards",
    about:
      "`client.election()` runs work in one process, and `client.shards()` spreads it over many.",
    sources: inSdk("recipes/elections", "fleets/shards"),
  },
  {
    title: "Critical sections",
    about: "`client.locks` acquires locks. Locks, terms and shards all extend `Ownership`.",
    sources: inSdk("recipes/locks", "ownership"),
  },
  {
    title: "Service discovery",
    about: "`client.services` registers instances, and balances calls across them.",
    sources: inSdk("fleets/discovery"),
  },
  {
    title: "Fencing",
    about: "Checks that let a database or a service refuse the writes of a previous holder.",
    sources: inSdk("fencing"),
  },
  {
    title: "Client and sessions",
    about:
      "`createClient()` returns a `Client`, whose session keeps its locks and registrations alive.",
    sources: inSdk(""),
  },
  {
    title: "Errors",
    about:
      "A `ConclaveError` has a stable `code`, and an `outcome` that says whether the call may have taken effect.",
    sources: inSdk("support/errors"),
  },
  {
    title: "Keys, watches and transactions",
    about:
      "`client.kv` reads and writes keys. Watches, mirrors and live values follow their changes.",
    sources: inSdk("etcd/kv", "etcd/watch", "etcd/mirror", "recipes/transact"),
  },
  {
    title: "Jobs and queues",
    about: "`client.once()`, `client.schedule()` and `client.queue()` run jobs.",
    sources: inSdk("fleets/jobs", "fleets/queue"),
  },
  {
    title: "Rate limits and barriers",
    about: "`client.limiter()`, `client.barrier()` and `client.latch()` make processes wait.",
    sources: inSdk("fleets/rate-limits", "recipes/barriers"),
  },
  {
    title: "Adapters",
    about: "Entry points for frameworks, telemetry, and the interfaces of other libraries.",
    sources: inSdk("integrations/adapters", "integrations/grpc-js", "integrations/web-locks"),
  },
  {
    title: "Administration",
    about: "`client.admin` manages members, and `client.users` manages users and roles.",
    sources: inSdk("etcd/admin"),
  },
  {
    title: "Testing",
    about: "`simulate()` runs a cluster and its clients in virtual time, with faults and checks.",
    sources: ["testing"],
  },
  {
    title: "Embedded server",
    about: "`startServer()` runs a member in your own process.",
    sources: ["server"],
  },
];

function inSdk(...names: readonly string[]): string[] {
  return names.map((name) => `client/src/${name}`);
}

/**
 * Exports from the packages below the SDK belong to the client.
 * @param file relative to `packages`
 */
export function topicOf(file: string): Topic {
  const matches = TOPICS.flatMap((topic) =>
    topic.sources.filter((source) => file.startsWith(source)).map((source) => ({ topic, source })),
  );
  const [longest] = matches.sort((a, b) => b.source.length - a.source.length);
  return longest?.topic ?? topicOf("client/src/");
}

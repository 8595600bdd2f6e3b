/** The components that CPU time is attributed to, in page order. */
export const COMPONENTS = [
  "connections, frames, headers (`rpc`)",
  "messages decoded and encoded (`wire`)",
  "services (`server/api`)",
  "proposals, reads, waiters, the loop (`server/member`)",
  "consensus (`raft`)",
  "commands applied, watchers notified (`state-machine`)",
  "log and state (`server/storage`)",
  "LevelDB's binding",
  "the rest of Conclave",
  "Node's sockets",
  "the rest of Node",
  "collector",
  "libuv and the kernel, outside JavaScript",
] as const;
export type Component = (typeof COMPONENTS)[number];

/** The first matching pattern determines a source file's component. */
const SOURCES: readonly (readonly [RegExp, Component])[] = [
  [/packages\/rpc\/src\//, "connections, frames, headers (`rpc`)"],
  [/packages\/wire\/src\//, "messages decoded and encoded (`wire`)"],
  [/packages\/server\/src\/api\//, "services (`server/api`)"],
  [/packages\/server\/src\/member\//, "proposals, reads, waiters, the loop (`server/member`)"],
  [/packages\/raft\/src\//, "consensus (`raft`)"],
  [/packages\/state-machine\/src\//, "commands applied, watchers notified (`state-machine`)"],
  [/packages\/server\/src\/storage\//, "log and state (`server/storage`)"],
  [/node_modules\/.*level/, "LevelDB's binding"],
  [/packages\//, "the rest of Conclave"],
  [/^node:(net|stream|internal\/(stream|net))/, "Node's sockets"],
  [/^node:|node_modules\//, "the rest of Node"],
];

/** V8's pseudo-functions. */
const META: ReadonlyMap<string, Component> = new Map([
  ["(garbage collector)", "collector"],
  ["(program)", "libuv and the kernel, outside JavaScript"],
]);

export const isIdle = (functionName: string) => functionName === "(idle)";

/**
 * Returns the component of a function.
 * @param sources the files of the function and its callers, innermost first; built-ins have none and are attributed to their caller
 */
export function componentOf(functionName: string, sources: readonly string[]): Component {
  const meta = META.get(functionName);
  if (meta !== undefined) return meta;
  const source = sources.find((each) => each !== "");
  const known = SOURCES.find(([pattern]) => source !== undefined && pattern.test(source));
  return known?.[1] ?? "the rest of Node";
}

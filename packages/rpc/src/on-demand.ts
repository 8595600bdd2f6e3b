const loaded = new Map<string, unknown>();

/** Some are used for every lock, and Node's own lookup is slow. */
const load = <Module>(name: string): Module =>
  loaded.getOrInsertComputed(name, () => process.getBuiltinModule(name)) as Module;

/**
 * Node's modules that many programs never need. Each loads at its first use, because each adds
 * milliseconds to the import of the SDK and to the start of a command.
 */
export const onDemand = {
  get crypto(): typeof import("node:crypto") {
    return load("node:crypto");
  },
  get dns(): typeof import("node:dns") {
    return load("node:dns");
  },
  get fs(): typeof import("node:fs/promises") {
    return load("node:fs/promises");
  },
  get http(): typeof import("node:http") {
    return load("node:http");
  },
  get https(): typeof import("node:https") {
    return load("node:https");
  },
  get tls(): typeof import("node:tls") {
    return load("node:tls");
  },
  get v8(): typeof import("node:v8") {
    return load("node:v8");
  },
};

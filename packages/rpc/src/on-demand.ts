/**
 * Node's modules that many programs never need. Each loads at its first use, because each adds
 * milliseconds to the import of the SDK and to the start of a command.
 */
export const onDemand = {
  get crypto(): typeof import("node:crypto") {
    return process.getBuiltinModule("node:crypto");
  },
  get dns(): typeof import("node:dns") {
    return process.getBuiltinModule("node:dns");
  },
  get fs(): typeof import("node:fs/promises") {
    return process.getBuiltinModule("node:fs/promises");
  },
  get http(): typeof import("node:http") {
    return process.getBuiltinModule("node:http");
  },
  get https(): typeof import("node:https") {
    return process.getBuiltinModule("node:https");
  },
  get tls(): typeof import("node:tls") {
    return process.getBuiltinModule("node:tls");
  },
  get v8(): typeof import("node:v8") {
    return process.getBuiltinModule("node:v8");
  },
};

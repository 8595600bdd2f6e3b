// The builds for Windows and arm64 that the tests can install are older than Node 26. This adds what Conclave uses of it.
const { types } = require("node:util");

function provide(owner, name, value) {
  if (!(name in owner)) Object.defineProperty(owner, name, { value, configurable: true });
}

function getOrInsertComputed(key, make) {
  if (!this.has(key)) this.set(key, make(key));
  return this.get(key);
}

function getOrInsert(key, value) {
  return this.getOrInsertComputed(key, () => value);
}

provide(Map.prototype, "getOrInsert", getOrInsert);
provide(Map.prototype, "getOrInsertComputed", getOrInsertComputed);
provide(WeakMap.prototype, "getOrInsertComputed", getOrInsertComputed);
provide(Error, "isError", (value) => value instanceof Error || types.isNativeError(value));
provide(Promise, "withResolvers", () => {
  const resolvers = {};
  resolvers.promise = new Promise((resolve, reject) =>
    Object.assign(resolvers, { resolve, reject }),
  );
  return resolvers;
});

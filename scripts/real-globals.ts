/**
 * Replaces these globals in the published bundles (tsup-preset.ts), because test runners fake or remove them: fake timers would stop every call
 * of the SDK, and Jest's jsdom environment has no `setImmediate` and no `TextEncoder`. It has no imports, because every entry point loads it, and
 * `conclave/client/fencing` also runs without Node.
 */

const globals = globalThis;

/** A module of Node whose exports are named like globals. Other runtimes may have only those. */
const builtin = (name: string) =>
  (globals.process?.getBuiltinModule?.(name) ?? globals) as typeof globals;

/** Fake timers may be installed before this module is loaded. Those of Jest, Vitest and Sinon keep the originals on their clock. */
function real<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  const found = owner?.[name];
  return Object(found).clock?.[`_${name}`] ?? found;
}

const timers = builtin("node:timers");

export const setTimeout = real(timers, "setTimeout");
export const clearTimeout = real(timers, "clearTimeout");
export const setInterval = real(timers, "setInterval");
export const clearInterval = real(timers, "clearInterval");
export const setImmediate = real(timers, "setImmediate");
export const queueMicrotask = real(globals, "queueMicrotask");
export const performance = builtin("node:perf_hooks").performance;
export const TextDecoder = builtin("node:util").TextDecoder;
export const TextEncoder = builtin("node:util").TextEncoder;

const hrtime = real(globals.process, "hrtime");

export { hrtime as "process.hrtime" };

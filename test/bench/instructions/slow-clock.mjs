// @ts-check
/**
 * Preloaded into every process of a count. It slows their clocks by about as much as Valgrind slows
 * their code. Otherwise, they would log slow requests, probe connections and call elections.
 */
import { syncBuiltinESMExports } from "node:module";
import timers from "node:timers";

const SLOWDOWN = 50;
/** Node fires a longer timer at once. */
const DELAY_MS_MAX = 2 ** 31 - 1;

const monotonicMs = performance.now.bind(performance);
performance.now = () => monotonicMs() / SLOWDOWN;

const wallMs = Date.now;
const startMs = wallMs();
Date.now = () => startMs + Math.floor((wallMs() - startMs) / SLOWDOWN);

const setRealTimeout = timers.setTimeout;
/** @param {(...args: unknown[]) => void} callback @param {unknown[]} args */
const setSlowTimeout = (callback, delayMs = 0, ...args) =>
  setRealTimeout(callback, Math.min(delayMs * SLOWDOWN, DELAY_MS_MAX), ...args);
for (const owner of [timers, globalThis]) Object.assign(owner, { setTimeout: setSlowTimeout });
syncBuiltinESMExports();

import type { HeapProfiler, Profiler } from "node:inspector";
import { type Component, componentOf, isIdle } from "./components.ts";
import type { CallFrame, Place, Sources } from "./sources.ts";

/** A function's own cost, excluding its callees. */
export interface FunctionShare {
  readonly place: Place;
  /** Fraction of the total, excluding idle time. */
  readonly share: number;
}

export interface Shares {
  readonly components: ReadonlyMap<Component, number>;
  /** In descending order. */
  readonly functions: readonly FunctionShare[];
  /** 1 for CPU profiles, bytes for allocation profiles. */
  readonly total: number;
}

/** An amount sampled in a function, with its call stack. */
interface StackSample {
  readonly frame: CallFrame;
  readonly callers: readonly CallFrame[];
  readonly amount: number;
}

/** Built-ins that spend their time in the kernel. */
const SYSTEM_CALLS =
  /^(\(program\)|write(Buffer|v|Latin1String|Utf8String|AsciiString|UcsString)|shutdown|fdatasync|open|close)$/;

/**
 * The profiler's clock keeps running while the kernel runs another process, mostly during a write that wakes the reader. Samples in system
 * calls are therefore scaled to the measured kernel time, and all others to the remainder.
 * @param kernelShare the fraction of the thread's time spent in the kernel
 */
export function cpuShares(
  profile: Profiler.Profile,
  kernelShare: number,
  sources: Sources,
): Shares {
  const nodes = new Map(profile.nodes.map((node) => [node.id, node]));
  const parents = new Map<number, number>();
  for (const { id, children = [] } of profile.nodes) {
    for (const child of children) parents.set(child, id);
  }
  // Count samples, not their intervals, which include time when the process was descheduled.
  const samples = new Map<number, number>();
  for (const id of profile.samples ?? []) samples.set(id, (samples.get(id) ?? 0) + 1);
  const taken = [...samples].map(([id, amount]): StackSample => {
    const callers: CallFrame[] = [];
    for (let at = parents.get(id); at !== undefined; at = parents.get(at)) {
      callers.push(nodes.get(at)!.callFrame);
    }
    return { frame: nodes.get(id)!.callFrame, callers, amount };
  });
  const busy = taken.filter((each) => !isIdle(each.frame.functionName) && !isOfProbe(each));
  const calls = busy.filter(isSystemCall);
  const code = busy.filter((each) => !isSystemCall(each));
  return sharesOf([...scaled(calls, kernelShare), ...scaled(code, 1 - kernelShare)], sources);
}

export function allocationShares(
  profile: HeapProfiler.SamplingHeapProfile,
  sources: Sources,
): Shares {
  const taken: StackSample[] = [];
  const visit = (node: HeapProfiler.SamplingHeapProfileNode, callers: readonly CallFrame[]) => {
    taken.push({ frame: node.callFrame, callers, amount: node.selfSize });
    for (const child of node.children) visit(child, [node.callFrame, ...callers]);
  };
  visit(profile.head, []);
  return sharesOf(taken, sources);
}

const isSystemCall = ({ frame: { url, functionName } }: StackSample) =>
  url === "" && SYSTEM_CALLS.test(functionName);

/** Scales the amounts so that they add up to `whole`. */
function scaled(taken: readonly StackSample[], whole: number): StackSample[] {
  const total = taken.reduce((sum, { amount }) => sum + amount, 0);
  return taken.map((each) => ({ ...each, amount: (each.amount * whole) / total }));
}

/** Whether a sample belongs to the profiler or the probe. */
function isOfProbe({ frame, callers }: StackSample): boolean {
  return [frame, ...callers].some(({ url }) => /^node:inspector|\/probe\.mjs$/.test(url));
}

function sharesOf(all: readonly StackSample[], sources: Sources): Shares {
  const taken = all.filter((each) => each.amount > 0 && !isOfProbe(each));
  const total = taken.reduce((sum, { amount }) => sum + amount, 0);
  const components = new Map<Component, number>();
  const functions = new Map<string, { place: Place; share: number }>();
  for (const { frame, callers, amount } of taken) {
    const place = sources.placeOf(frame);
    const component = componentOf(
      place.name,
      [frame, ...callers].map((each) => sources.placeOf(each).source),
    );
    components.set(component, (components.get(component) ?? 0) + amount / total);
    const key = `${place.name} ${place.source}:${place.line}`;
    const known = functions.get(key) ?? { place, share: 0 };
    known.share += amount / total;
    functions.set(key, known);
  }
  return {
    components,
    functions: [...functions.values()].sort((a, b) => b.share - a.share),
    total,
  };
}

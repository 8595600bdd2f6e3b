import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { ObservedAdd, ObservedHold, ObservedJob, ObservedWait } from "../diagnostics.ts";

/** Waits, holds and jobs of all clients of this process. What a method returns is called at the end, with the same object. */
export interface Observer {
  onWait(wait: ObservedWait): () => void;
  onHold(hold: ObservedHold): () => void;
  onJob?(job: ObservedJob): () => void;
  onAdd?(add: ObservedAdd): void;
}

/** Tells an observer of each wait, hold and job from now on. Returns the way to stop. */
export function observe({ onWait, onHold, onJob, onAdd }: Observer): () => void {
  const stops = [
    pair("conclave.wait", (wait) => onWait(wait as ObservedWait)),
    pair("conclave.hold", (hold) => onHold(hold as ObservedHold)),
    ...(onJob ? [pair("conclave.job", (job) => onJob(job as ObservedJob))] : []),
  ];
  if (onAdd !== undefined) {
    const listener = (add: unknown) => onAdd(add as ObservedAdd);
    subscribe("conclave.job.add", listener);
    stops.push(() => unsubscribe("conclave.job.add", listener));
  }
  return () => {
    for (const stop of stops) stop();
  };
}

function pair(name: string, onBegin: (event: object) => () => void): () => void {
  const ends = new WeakMap<object, () => void>();
  const begin = (event: unknown) => void ends.set(event as object, onBegin(event as object));
  const end = (event: unknown) => ends.get(event as object)?.();
  subscribe(`${name}.begin`, begin);
  subscribe(`${name}.end`, end);
  return () => {
    unsubscribe(`${name}.begin`, begin);
    unsubscribe(`${name}.end`, end);
  };
}

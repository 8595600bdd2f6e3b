import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { ObservedAdd, ObservedHold, ObservedJob, ObservedWait } from "../diagnostics.ts";

/** Observes the waits, holds and jobs of all clients in this process. The function that a method returns is called at the end. */
export interface Observer {
  onWait(wait: ObservedWait): () => void;
  onHold(hold: ObservedHold): () => void;
  onJob?(job: ObservedJob): () => void;
  onAdd?(add: ObservedAdd): void;
}

/** Subscribes an observer. Returns a function that unsubscribes it. */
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

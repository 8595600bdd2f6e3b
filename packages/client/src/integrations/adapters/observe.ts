import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type {
  ObservedAdd,
  ObservedHold,
  ObservedJob,
  ObservedWait,
} from "../../support/observe/diagnostics.ts";

/** Observes the waits, holds and jobs of all clients in this process. The function that a method returns is called at the end. */
export interface Observer {
  onWait(wait: ObservedWait): () => void;
  onHold(hold: ObservedHold): () => void;
  onJob?(job: ObservedJob): () => void;
  onAdd?(add: ObservedAdd): void;
}

type Listener = readonly [channel: string, onMessage: (event: unknown) => void];

/** Subscribes an observer. Returns a function that unsubscribes it. */
export function observe({ onWait, onHold, onJob, onAdd }: Observer): () => void {
  const listeners = [...pair("conclave.wait", onWait), ...pair("conclave.hold", onHold)];
  if (onJob) listeners.push(...pair("conclave.job", onJob));
  if (onAdd) listeners.push(["conclave.job.add", (add) => onAdd(add as ObservedAdd)]);
  for (const listener of listeners) subscribe(...listener);
  return () => {
    for (const listener of listeners) unsubscribe(...listener);
  };
}

function pair<Event extends object>(
  name: string,
  onBegin: (event: Event) => () => void,
): Listener[] {
  const ends = new WeakMap<Event, () => void>();
  return [
    [`${name}.begin`, (event) => ends.set(event as Event, onBegin(event as Event))],
    [`${name}.end`, (event) => ends.get(event as Event)?.()],
  ];
}

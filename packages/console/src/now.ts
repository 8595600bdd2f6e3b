import { useEffect, useState } from "preact/hooks";

/** The offset of the member's wall clock from the browser's. Milliseconds. */
let offsetMs = 0;
const listeners = new Set<() => void>();
let timer: ReturnType<typeof setInterval> | undefined;

/** The page uses the member's clock, because the browser's may be wrong. */
export function setMemberTime(nowMs: number): void {
  const offset = nowMs - Date.now();
  // A smaller difference is just network latency.
  if (Math.abs(offset - offsetMs) > 1_000) offsetMs = offset;
}

export const memberNow = (): number => Date.now() + offsetMs;

/** The member's time, updated every second by one shared timer. */
export function useNow(): number {
  const [now, setNow] = useState(memberNow);
  useEffect(() => {
    const onTick = () => setNow(memberNow());
    listeners.add(onTick);
    timer ??= setInterval(() => {
      for (const listener of listeners) listener();
    }, 1_000);
    return () => {
      listeners.delete(onTick);
      if (listeners.size > 0) return;
      clearInterval(timer);
      timer = undefined;
    };
  }, []);
  return now;
}

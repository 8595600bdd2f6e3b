/** Waiting for the next change of a key. */
import { FilterType } from "@conclave/wire";
import { onAbort } from "../../support/async/abort.ts";
import type { ConclaveError } from "../../support/errors/errors.ts";
import type { Bytes, Namespace, Target } from "../kv/keys.ts";
import type { Subscription } from "./subscription.ts";
import type { WatchHub } from "./watch-hub.ts";

type Store = { readonly hub: WatchHub; readonly namespace: Namespace };

/** The filters that leave only this kind of change. */
const FILTERS = { put: [FilterType.NODELETE], delete: [FilterType.NOPUT], any: [] } as const;

/**
 * Calls `onEvent` once when `key` is deleted or written at `startRevision` or later. The caller read the key at the revision
 * before, so no change can be missed between the read and the watch (failure mode 10).
 */
export function onFirst(
  { hub, namespace }: Store,
  change: "delete" | "put",
  key: Bytes,
  startRevision: number,
  onEvent: () => void,
  onFailed: (error: ConclaveError) => void,
): Subscription {
  const filters = FILTERS[change];
  const subscription = hub.open(
    { ...namespace.rangeOf({ key }), startRevision, filters },
    {
      onEvents: () => {
        subscription.close();
        onEvent();
      },
      onFailed,
    },
  );
  return subscription;
}

/**
 * Runs the watches that `open` returns until one of them calls `resolve`. Also resolves when an event may have been
 * compacted away, so the caller must read again in either case.
 * @throws the signal's reason, or any other error of a watch
 */
export function untilEvent(
  signal: AbortSignal,
  open: (
    resolve: () => void,
    onFailed: (error: ConclaveError) => void,
  ) => readonly { close(): void }[],
): Promise<void> {
  return new Promise((resolve, reject) => {
    let stops: readonly (() => void)[] = [];
    let isOver = false;
    const settle = (act: () => void) => {
      if (isOver) return;
      isOver = true;
      for (const stop of stops) stop();
      act();
    };
    const onFailed = (error: ConclaveError) =>
      settle(() => (error.code === "COMPACTED" ? resolve() : reject(error)));
    const watches = open(() => settle(resolve), onFailed);
    const stopListening = onAbort(signal, () => settle(() => reject(signal.reason)));
    stops = [stopListening, ...watches.map((watch) => () => watch.close())];
    if (isOver) for (const stop of stops) stop();
  });
}

/** {@link untilEvent} for the first change of `target` at `startRevision` or later. */
export function untilFirst(
  { hub, namespace }: Store,
  change: keyof typeof FILTERS,
  target: Target,
  startRevision: number,
  signal: AbortSignal,
): Promise<void> {
  const spec = { ...namespace.rangeOf(target), startRevision, filters: FILTERS[change] };
  return untilEvent(signal, (onEvents, onFailed) => [hub.open(spec, { onEvents, onFailed })]);
}

/** The values of `WatchResponse.cancel_reason` that are not in etcd-errors.ts. Authorization errors use the format of {@link goErrorText}. */
export const WatchCancelReasons = {
  emptyRange: "mvcc: watcher range is empty",
  duplicateId: "mvcc: duplicate watch ID provided on the WatchStream",
} as const;

import type { Dial } from "@conclave/rpc";

/**
 * Reports refused connections. Once a process has died, its kernel refuses new connections immediately, long before a timeout would expire.
 * A machine that is off refuses nothing.
 */
export function reportingRefusals(dial: Dial, onRefused: () => void): Dial {
  return (target, result) =>
    dial(target, {
      onLink: (link) => result.onLink(link),
      onFailed: (reason, isRefused = false) => {
        if (isRefused) onRefused();
        result.onFailed(reason, isRefused);
      },
    });
}

import { Lock, type LockRequest, type LockResponseInit } from "@conclave/wire";
import * as EtcdErrors from "@conclave/wire/etcd-errors";
import { serveAbortable } from "./abortable.ts";
import type { LocalClient } from "./member-client.ts";
import type { MethodRegistry } from "./method-registry.ts";
import { joinQueue, leaseOrNew, prefixOf, waitInQueue } from "./queue.ts";
import type { QueueCleanup } from "./queue-cleanup.ts";

/**
 * The v3lock service (etcd 3.2): the holder is the key with the lowest create revision under `<name>/`. Go's `concurrency.Mutex` and `etcdctl
 * lock` use the same queue. As in etcd, errors are sent as UNKNOWN.
 */
export function registerLockService(
  methods: MethodRegistry,
  client: LocalClient,
  cleanup: QueueCleanup,
): void {
  methods.stream(
    Lock.Lock.path,
    serveAbortable(Lock.Lock, (request, signal, caller) =>
      lock(client.as(caller), cleanup, request, signal),
    ),
  );
  methods.stream(
    Lock.Unlock.path,
    serveAbortable(Lock.Unlock, async (request, _signal, caller) => {
      const { header } = await client.as(caller).deleteRange({ key: request.key });
      return { header };
    }),
  );
}

async function lock(
  client: LocalClient,
  cleanup: QueueCleanup,
  request: LockRequest,
  signal: AbortSignal,
): Promise<LockResponseInit> {
  const lease = await leaseOrNew(client, request.lease);
  signal.throwIfAborted();
  const prefix = prefixOf(request.name);
  const entry = await joinQueue(client, cleanup, { prefix, lease });
  const header = await waitInQueue(client, cleanup, entry, EtcdErrors.sessionExpired, signal);
  return { key: entry.key, header };
}

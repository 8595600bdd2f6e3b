import type { AuditLog } from "../auth/audit-log.ts";
import type { ScheduledBackups } from "../backup/scheduled-backups.ts";
import type { ClientListeners } from "../listeners/client-listeners.ts";
import type { Listeners } from "../listeners/listeners.ts";
import { flushLogFiles } from "../observe/background-writer.ts";
import type { HeldDirectory } from "../storage/held-directory.ts";
import type { MemberStorage } from "../storage/recovery.ts";
import type { AssembledMember } from "./assemble-member.ts";

/** What a start has opened so far. Each step adds its part as soon as that exists. */
export interface OpenParts {
  readonly listeners: Listeners;
  storage?: MemberStorage;
  held?: HeldDirectory;
  auditLog?: AuditLog;
  assembled?: AssembledMember;
  backups?: ScheduledBackups | null;
  clientListeners?: ClientListeners;
}

/**
 * Stops a running member, or cleans up after a failed start.
 * @param failed resolves if the member has failed or was removed
 */
export async function stopMember(parts: OpenParts, failed: Promise<Error>): Promise<void> {
  const { listeners, storage, held, auditLog, assembled, backups, clientListeners } = parts;
  // A backup waits for its volume, which may hang. That must not keep the leadership here.
  await Promise.all([backups?.close(), drainClients(parts, failed)]);
  assembled?.member.stop();
  clientListeners?.close();
  listeners.close();
  assembled?.peerServer.close();
  listeners.slots.closeAll();
  await assembled?.member.peers.written;
  await auditLog?.close();
  await held?.close();
  await storage?.close();
  await flushLogFiles();
}

async function drainClients(parts: OpenParts, failed: Promise<Error>): Promise<void> {
  const { listeners, assembled, clientListeners } = parts;
  if (clientListeners === undefined) return;
  await assembled?.clientApi.drain({
    failed,
    closePorts: () => {
      for (const listener of [...listeners.client, ...listeners.http]) listener.close();
    },
    drainHttp: () => clientListeners.drainHttp(),
  });
}

import { count } from "./format.ts";
import { Act, ActionsHead, Badge } from "./parts.tsx";
import type { MemberStatus } from "./protocol.ts";

interface MembersTableProps {
  readonly members: readonly MemberStatus[];
  readonly isDetailed?: boolean;
}

export function MembersTable({ members, isDetailed = false }: MembersTableProps) {
  const isLeaderHere = members.some(({ isHere, role }) => isHere && role === "leader");
  const problem = clusterProblemOf(members);
  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            <th>Name</th>
            <th>Role</th>
            <th>State</th>
            <th>Client URLs</th>
            {isDetailed && <th>Peer URLs</th>}
            {isDetailed && <th>ID</th>}
            <ActionsHead />
          </tr>
        </thead>
        <tbody>
          {members.map((member) => (
            <tr key={member.id}>
              <td class="name">
                {member.name} {member.isHere && <span class="muted">(this member)</span>}
              </td>
              <td>
                <Badge tone={member.role === "leader" && problem === null ? "good" : "plain"}>
                  {member.role}
                </Badge>
              </td>
              <td>
                <MemberState member={member} problem={problem} />
              </td>
              <td class="mono urls">
                {member.clientUrls.map((url) => (
                  <ClientUrl key={url} url={url} isHere={member.isHere} />
                ))}
              </td>
              {isDetailed && (
                <td class="mono urls" data-name="peer URLs">
                  {member.peerUrls.join(", ")}
                </td>
              )}
              {isDetailed && (
                <td class="mono muted" data-name="ID">
                  {member.id}
                </td>
              )}
              <td class="actions">
                {isLeaderHere && member.role === "follower" && member.isConnected && (
                  <Act
                    label="Make leader"
                    title={`Make ${member.name} the leader?`}
                    action={{ kind: "move-leader", to: member.id }}
                  >
                    Requests pause briefly during the transfer. Locks and leases are not affected.
                  </Act>
                )}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Links to the console of another member. */
function ClientUrl({ url, isHere }: { readonly url: string; readonly isHere: boolean }) {
  return (
    <span class="url">
      {isHere || !/^https?:/.test(url) ? url : <a href={`${url}/ui/`}>{url}</a>}
    </span>
  );
}

/** Why this member cannot know whether any member is up to date, or null. */
function clusterProblemOf(members: readonly MemberStatus[]): string | null {
  const voters = members.filter(({ role }) => role !== "learner");
  if (2 * voters.filter(({ isConnected }) => isConnected).length <= voters.length) {
    return "no majority";
  }
  return members.some(({ role }) => role === "leader") ? null : "no leader";
}

interface MemberStateProps {
  readonly member: MemberStatus;
  readonly problem: string | null;
}

function MemberState({ member, problem }: MemberStateProps) {
  const { isConnected, entriesBehind, name } = member;
  if (!isConnected) return <Badge tone="bad">disconnected</Badge>;
  if (problem !== null) return <Badge tone="bad">{problem}</Badge>;
  if (name === member.id) return <Badge tone="warning">not started</Badge>;
  if ((entriesBehind ?? 0) > 1_000) {
    return <Badge tone="warning">{`${count(entriesBehind ?? 0)} entries behind`}</Badge>;
  }
  return <Badge tone="good">up to date</Badge>;
}

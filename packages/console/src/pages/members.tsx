import { bytes, count } from "../format.ts";
import { useLive } from "../live.ts";
import { MembersTable } from "../members-table.tsx";
import { Empty, Page, Section, Waiting } from "../parts.tsx";
import type { MembersView, ResourceUsage } from "../protocol.ts";

export function MembersPage() {
  const view = useLive("members")?.view;
  return (
    <Page title="Members">
      {view === undefined ? (
        <Waiting />
      ) : (
        <>
          <MembersTable members={view.members} isDetailed />
          <Users view={view} />
        </>
      )}
    </Page>
  );
}

const UNITS = {
  storedBytes: "stored",
  leases: "leases",
  watches: "watches on this member",
  requestsPerSecond: "requests/s to this member",
} as const;

function usageText({ resource, used, limit }: ResourceUsage): string {
  const shown = resource === "storedBytes" ? bytes : count;
  return `${shown(used)}${limit === null ? "" : ` of ${shown(limit)}`} ${UNITS[resource]}`;
}

function Users({ view: { users, isSignInNeeded } }: { readonly view: MembersView }) {
  return (
    <Section title="Users" about={users !== null && users.length > 0 && count(users.length)}>
      {users === null ? (
        <Empty title="Only root sees the users">Sign in as a user with the role root.</Empty>
      ) : users.length === 0 ? (
        <Empty title="There are no users">
          Whoever reaches this port can read and write everything. Give each service its own keys:{" "}
          <code>conclave user add shop --prefix shop/</code>
        </Empty>
      ) : (
        <>
          {!isSignInNeeded && (
            <p class="notice warning">
              Nobody has to sign in yet. Switch users on with conclave auth enable.
            </p>
          )}
          <div class="table">
            <table>
              <thead>
                <tr>
                  <th>User</th>
                  <th>Roles</th>
                  <th class="wide">May do</th>
                  <th>Usage and limits</th>
                </tr>
              </thead>
              <tbody>
                {users.map(({ name, roles, usage }) => (
                  <tr key={name}>
                    <td>{name}</td>
                    <td>
                      {roles.map((role) => role.name).join(", ") || <span class="muted">none</span>}
                    </td>
                    <td>
                      {roles.flatMap(({ rights }) => rights).join("; ") || (
                        <span class="muted">nothing</span>
                      )}
                    </td>
                    <td>
                      {usage.length === 0 && <span class="muted">no limits</span>}
                      {usage.map((each) => (
                        <div key={each.resource}>{usageText(each)}</div>
                      ))}
                    </td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        </>
      )}
    </Section>
  );
}

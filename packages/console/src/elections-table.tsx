import { isSilent } from "./lease-left.tsx";
import { Badge, CountCell, Who, WhoCell } from "./parts.tsx";
import type { ElectionSummary } from "./protocol.ts";
import { addressOf, Link } from "./route.tsx";
import { Ending, SinceMoment } from "./terms.tsx";

/** Elections with their leader, or with the end of their last term. */
export function ElectionsTable({ rows }: { readonly rows: readonly ElectionSummary[] }) {
  return (
    <div class="table">
      <table>
        <thead>
          <tr>
            <th>Election</th>
            <th>Leader</th>
            <th>Since</th>
            <th class="number">Candidates</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ name, leader, since, ending, result, candidates }) => (
            <tr key={name}>
              <td class="name">
                <Link to={addressOf("elections", { name })}>{name}</Link>
              </td>
              <WhoCell class="line">
                {leader === null ? (
                  <Badge tone="bad">no leader</Badge>
                ) : (
                  <Who owner={leader.owner} />
                )}{" "}
                {leader !== null && isSilent(leader.lease) && <Badge tone="bad">not renewed</Badge>}
                {ending !== null && (
                  <>
                    <span class="muted">last term:</span> <Ending ending={result ?? ending} />
                  </>
                )}
              </WhoCell>
              <td data-name="since">
                <SinceMoment moment={since} />
              </td>
              <CountCell name="candidates" value={candidates} />
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

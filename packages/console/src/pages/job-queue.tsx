import { count } from "../format.ts";
import { Pause } from "../job-actions.tsx";
import { Until, useNamespace } from "../job-parts.tsx";
import { useLive } from "../live.ts";
import {
  Act,
  Badge,
  CountTotal,
  Empty,
  Page,
  Section,
  Since,
  Waiting,
  Who,
  WhoCell,
} from "../parts.tsx";
import type { DeadJob, JobQueueDetail, RunningJobRow, WaitingJob } from "../protocol.ts";
import { addressOf, Link } from "../route.tsx";
import { useParameter } from "../search.tsx";
import { formsOf, shownAs } from "../value.ts";

/** One queue: its dead letters, running jobs and next jobs. */
export function JobQueuePage({ name }: { readonly name: string }) {
  const { namespace, addressWith } = useNamespace();
  const [after] = useParameter("after");
  const view = useLive("job-queue", { in: namespace, name, after })?.view;
  const queue = view?.queue;
  return (
    <Page
      title={namespace + name}
      above={<Link to={addressWith({})}>Queues</Link>}
      about={
        view &&
        view.pausedMs !== null && (
          <>
            <Badge tone="warning">paused</Badge> for <Since ms={view.pausedMs} />
          </>
        )
      }
      tools={queue && <Pause row={queue} />}
    >
      {view === undefined && <Waiting />}
      {queue === null && (
        <Empty title="Queue not found">
          The queue does not exist, or you do not have permission to read it.
        </Empty>
      )}
      {view && queue && (
        <>
          <dl class="totals">
            <CountTotal name="Waiting" value={queue.counts.waiting} />
            <CountTotal name="Delayed" value={queue.counts.delayed} />
            <CountTotal name="Running" value={queue.counts.running} />
            <CountTotal name="Dead letters" value={queue.counts.dead} tone="bad" />
            <CountTotal name="Workers" value={queue.workers} />
          </dl>
          <DeadLetters view={view} name={name} />
          <Running jobs={view.running} total={queue.counts.running} />
          <Line title="Waiting" jobs={view.waiting} total={queue.counts.waiting} />
          {view.delayed.length > 0 && (
            <Line title="Delayed" jobs={view.delayed} total={queue.counts.delayed} />
          )}
        </>
      )}
    </Page>
  );
}

function DeadLetters({ view, name }: { readonly view: JobQueueDetail; readonly name: string }) {
  const { dead, isMoreDead } = view;
  const [after, setAfter] = useParameter("after");
  if (dead.length === 0 && after === "") return null;
  const last = dead.at(-1);
  return (
    <Section title="Dead letters" about="jobs that failed permanently, oldest first">
      {dead.length === 0 ? (
        <Empty title="No more dead letters">Go to the first page to see earlier ones.</Empty>
      ) : (
        <ol class="history">
          {dead.map((job) => (
            <li key={job.letter}>
              <Letter job={job} name={name} />
            </li>
          ))}
        </ol>
      )}
      <div class="paging">
        {dead.length > 1 && (
          <Both name={name} jobs={dead} what={`these ${dead.length} dead letters`} isAll />
        )}
        {(after !== "" || isMoreDead) && (
          <>
            <button
              type="button"
              class="small"
              disabled={after === ""}
              onClick={() => setAfter("")}
            >
              First
            </button>
            <button
              type="button"
              class="small"
              disabled={!isMoreDead}
              onClick={() => last && setAfter(last.letter, false)}
            >
              Next
            </button>
          </>
        )}
      </div>
    </Section>
  );
}

function Letter({ job, name }: { readonly job: DeadJob; readonly name: string }) {
  const { id, error, attempts, diedMs, value, key } = job;
  return (
    <details>
      <summary>
        <span class="letter-id">{id}</span>
        <span class="error fill">{error.split("\n", 1)}</span>
        <span class="muted">
          {attempts} {attempts === 1 ? "attempt" : "attempts"}, <Since ms={diedMs} isShort /> ago
        </span>
      </summary>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by keyboard */}
      <pre tabIndex={0}>
        <span class="error">{error}</span>
        {"\n\n"}
        {shownAs(value, formsOf(value)[0]!)}
      </pre>
      <div class="history-foot tools">
        <Both name={name} jobs={[job]} what={id} />
        <Link to={addressOf("keys", { key: key.base64 })}>
          {value.isCut ? "View the full value" : "View the key"}
        </Link>
      </div>
    </details>
  );
}

interface BothProps {
  readonly name: string;
  readonly jobs: readonly DeadJob[];
  readonly what: string;
  readonly isAll?: boolean;
}

/** The buttons that retry or delete dead letters. */
function Both({ name, jobs, what, isAll = false }: BothProps) {
  const { namespace } = useNamespace();
  const about = { in: namespace, name, letters: jobs.map(({ letter }) => letter) };
  return (
    <>
      <Act
        label={isAll ? "Retry all" : "Retry"}
        title={`Retry ${what} in ${name}?`}
        action={{ kind: "retry-dead", ...about }}
      >
        The attempt count is reset, and {jobs.length === 1 ? "the job goes" : "the jobs go"} to the
        back of the queue.
      </Act>
      <Act
        label={isAll ? "Delete all" : "Delete"}
        title={`Delete ${what} from ${name}?`}
        action={{ kind: "delete-dead", ...about }}
        isDangerous
      >
        This cannot be undone. A job with the same ID can be added again afterwards.
      </Act>
    </>
  );
}

interface RunningProps {
  readonly jobs: readonly RunningJobRow[];
  readonly total: number;
}

function Running({ jobs, total }: RunningProps) {
  return (
    <Section title="Running">
      {jobs.length === 0 ? (
        <Empty title="No running jobs">Running jobs appear here with their workers.</Empty>
      ) : (
        <div class="table">
          <table>
            <thead>
              <tr>
                <th class="wide">Job</th>
                <th>Worker</th>
                <th class="number">Attempt</th>
                <th>Progress</th>
              </tr>
            </thead>
            <tbody>
              {jobs.map(({ id, worker, attempt, progress }) => (
                <tr key={id}>
                  <td class="name">{id}</td>
                  <WhoCell>
                    {worker === null ? (
                      <Badge tone="bad">worker lost</Badge>
                    ) : (
                      <Who owner={worker} />
                    )}
                  </WhoCell>
                  <td class="number" data-name="attempt">
                    {attempt}
                  </td>
                  <td class="value mono">{progress}</td>
                </tr>
              ))}
            </tbody>
          </table>
          <More total={total} shown={jobs.length} />
        </div>
      )}
    </Section>
  );
}

interface LineProps {
  readonly title: string;
  readonly jobs: readonly WaitingJob[];
  readonly total: number;
}

function Line({ title, jobs, total }: LineProps) {
  return (
    <Section title={title}>
      {jobs.length === 0 ? (
        <Empty title="No waiting jobs">Jobs appear here until a worker takes them.</Empty>
      ) : (
        <div class="table">
          <table>
            <thead>
              <tr>
                <th class="wide">Job</th>
                <th>Value</th>
                <th class="number">Priority</th>
                <th>{jobs[0]?.dueMs === null ? "Added" : "Due"}</th>
              </tr>
            </thead>
            <tbody>
              {jobs.map(({ id, key, preview, priority, addedMs, dueMs }) => (
                <tr key={key.base64}>
                  <td class="name">
                    <Link to={addressOf("keys", { key: key.base64 })}>{id}</Link>
                  </td>
                  <td class="value mono">{preview}</td>
                  <td class="number" data-name="priority">
                    {priority}
                  </td>
                  <td data-name={dueMs === null ? "added" : "due"}>
                    {dueMs === null ? <Since ms={addedMs} isPast /> : <Until ms={dueMs} />}
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
          <More total={total} shown={jobs.length} />
        </div>
      )}
    </Section>
  );
}

function More({ total, shown }: { readonly total: number; readonly shown: number }) {
  return total > shown ? <p class="table-foot muted">and {count(total - shown)} more</p> : null;
}

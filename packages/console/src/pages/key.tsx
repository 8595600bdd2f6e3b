import { useState } from "preact/hooks";
import { bytes, count } from "../format.ts";
import { LeaseLeft } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import { Act, Empty, Fact, Page, Section, Waiting } from "../parts.tsx";
import type { KeyDetail, KeyVersion } from "../protocol.ts";
import { addressOf, Link } from "../route.tsx";
import { changesBetween, type Form, formsOf, shownAs } from "../value.ts";
import { Edit } from "./key-editor.tsx";

const FORMS: Readonly<Record<Form, string>> = { json: "JSON", text: "Text", hex: "Hex" };

/** One key: its value and its earlier versions. */
export function KeyPage({ base64 }: { readonly base64: string }) {
  const view = useLive("key", { key: base64 })?.view;
  const text = textOfKey(base64);
  return (
    <Page
      title={text}
      above={<Link to={addressOf("keys", { prefix: text.replace(/[^/]*$/, "") })}>Keys</Link>}
    >
      {view === undefined && <Waiting />}
      {view?.exists === false && (
        <Empty title="Key not found">
          The key does not exist, or you do not have permission to read it.
        </Empty>
      )}
      {view?.exists === true && <Detail view={view} base64={base64} text={text} />}
    </Page>
  );
}

function textOfKey(base64: string): string {
  try {
    const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
    return new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  } catch {
    return "Invalid key";
  }
}

interface DetailProps {
  readonly view: KeyDetail;
  readonly base64: string;
  readonly text: string;
}

function Detail({ view, base64, text }: DetailProps) {
  const { versions, createRevision, lease } = view;
  const [newest] = versions;
  const [form, setForm] = useState<Form | null>(null);
  if (newest === undefined) return null;
  const forms = formsOf(newest.value);
  const shown = form !== null && forms.includes(form) ? form : forms[0]!;
  return (
    <>
      <section class="card" aria-label="Value">
        <div class="card-head">
          <fieldset class="choice">
            <legend class="hidden">Format</legend>
            {forms.map((each) => (
              <button
                key={each}
                type="button"
                aria-pressed={each === shown}
                onClick={() => setForm(each)}
              >
                {FORMS[each]}
              </button>
            ))}
          </fieldset>
          <div class="tools">
            <Edit version={newest} base64={base64} text={text} />
            <Act
              label="Delete"
              title={`Delete ${text}?`}
              action={{
                kind: "delete-key",
                key: base64,
                createRevision,
                modRevision: newest.modRevision,
              }}
              isDangerous
            >
              Watchers are notified. The console cannot show or restore a deleted key, so first copy
              any value that you need.
            </Act>
          </div>
        </div>
        {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by keyboard */}
        <pre tabIndex={0}>{shownAs(newest.value, shown)}</pre>
        {newest.value.isCut && <p class="table-foot muted">The value is truncated.</p>}
        <dl class="facts">
          <Fact name="Size">{bytes(newest.sizeBytes)}</Fact>
          <Fact name="Version">{count(newest.version)}</Fact>
          <Fact name="Modified at revision">{newest.modRevision}</Fact>
          <Fact name="Created at revision">{createRevision}</Fact>
          <Fact name="Lease">{lease === null ? "none" : <LeaseLeft lease={lease} />}</Fact>
        </dl>
      </section>
      <History versions={versions} base64={base64} text={text} />
    </>
  );
}

interface HistoryProps {
  readonly versions: readonly KeyVersion[];
  readonly base64: string;
  readonly text: string;
}

function History({ versions, base64, text }: HistoryProps) {
  const [newest] = versions;
  const isWhole = versions.at(-1)?.version === 1;
  const about = isWhole ? "all versions" : "most recent versions";
  return (
    <Section title="History" about={about}>
      <ol class="history">
        {versions.map((version, at) => (
          <li key={version.modRevision}>
            <details open={at === 0}>
              <summary>
                <span>Version {count(version.version)}</span>
                <span class="muted">
                  revision {version.modRevision}, {bytes(version.sizeBytes)}
                </span>
              </summary>
              <Changes before={versions[at + 1]} after={version} />
              {version.value.isCut && <p class="history-foot muted">Only the start is compared.</p>}
              {at > 0 && newest !== undefined && !version.value.isCut && (
                <p class="history-foot">
                  <Act
                    label="Restore"
                    title={`Restore version ${version.version} of ${text}?`}
                    action={{
                      kind: "put-key",
                      key: base64,
                      modRevision: newest.modRevision,
                      value: version.value,
                    }}
                  >
                    This value is written as a new version. Existing versions are kept.
                  </Act>
                </p>
              )}
            </details>
          </li>
        ))}
      </ol>
    </Section>
  );
}

interface ChangesProps {
  readonly before: KeyVersion | undefined;
  readonly after: KeyVersion;
}

const SIGNS = { same: " ", added: "+", removed: "-" } as const;

/** The changes in a version, line by line. */
function Changes({ before, after }: ChangesProps) {
  const lines =
    before === undefined
      ? [{ kind: "same", text: shownAs(after.value, formsOf(after.value)[0]!) } as const]
      : changesBetween(before.value, after.value);
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by keyboard
    <pre tabIndex={0}>
      {lines.map(({ kind, text }, at) => (
        <span key={at} class={`diff ${kind}`}>
          {before === undefined ? text : `${SIGNS[kind]} ${text}`}
          {"\n"}
        </span>
      ))}
    </pre>
  );
}

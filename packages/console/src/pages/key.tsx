import { useState } from "preact/hooks";
import { Confirm } from "../confirm.tsx";
import { bytes, count } from "../format.ts";
import { LeaseLeft } from "../lease-left.tsx";
import { useLive } from "../live.ts";
import { Act, Empty, Fact, Page, Section, useReadOnly, Waiting } from "../parts.tsx";
import type { KeyDetail, KeyVersion } from "../protocol.ts";
import { act } from "../request.ts";
import { addressOf, Link } from "../route.tsx";
import { difference, type Form, formsOf, shownAs } from "../value.ts";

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
    return new TextDecoder().decode(bytes);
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
  const [isEdited, setIsEdited] = useState(false);
  const [form, setForm] = useState<Form | null>(null);
  const readOnly = useReadOnly();
  if (newest === undefined) return null;
  const forms = formsOf(newest.value);
  const shown = form !== null && forms.includes(form) ? form : forms[0]!;
  const isEditable = newest.value.encoding === "text" && !newest.value.isCut;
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
            {isEditable && (
              <button
                type="button"
                class="small"
                aria-disabled={readOnly !== null}
                title={readOnly ?? undefined}
                onClick={() => readOnly === null && setIsEdited(true)}
              >
                Edit
              </button>
            )}
            <Act
              label="Delete"
              title={`Delete ${text}?`}
              action={{ kind: "delete-key", key: base64, createRevision }}
              isDangerous
            >
              Watchers are notified. Earlier values remain in the history until it is compacted.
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
      {isEdited && (
        <Editor version={newest} base64={base64} text={text} onClose={() => setIsEdited(false)} />
      )}
    </>
  );
}

interface EditorProps {
  readonly version: KeyVersion;
  readonly base64: string;
  readonly text: string;
  readonly onClose: () => void;
}

/** Edits the version that was current when the editor opened, so that a concurrent write is not overwritten. */
function Editor({ version, base64, text, onClose }: EditorProps) {
  const [opened] = useState(version);
  const [data, setData] = useState(opened.value.data);
  const { modRevision } = opened;
  return (
    <Confirm
      title={`Edit ${text}`}
      label="Save"
      isWide
      run={() =>
        act({ kind: "put-key", key: base64, modRevision, value: { encoding: "text", data } })
      }
      onClose={onClose}
    >
      <textarea
        aria-label="Value"
        class="mono"
        rows={14}
        spellcheck={false}
        value={data}
        onInput={(event) => setData(event.currentTarget.value)}
      />
    </Confirm>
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
  const form = formsOf(after.value)[0]!;
  const now = shownAs(after.value, form);
  const lines =
    before === undefined
      ? now.split("\n").map((line) => ({ kind: "same" as const, text: line }))
      : difference(shownAs(before.value, formsOf(before.value)[0]!), now);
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

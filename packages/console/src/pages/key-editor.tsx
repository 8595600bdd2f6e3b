import { useEffect, useState } from "preact/hooks";
import { Confirm } from "../confirm.tsx";
import { openDialog } from "../dialogs.tsx";
import { useLive } from "../live.ts";
import { useIsOffered } from "../permissions.ts";
import type { KeyVersion } from "../protocol.ts";
import { act } from "../request.ts";
import { formsOf, lineEndOf, shownAs } from "../value.ts";

interface EditProps {
  readonly version: KeyVersion;
  readonly base64: string;
  readonly text: string;
}

const MIXED = "A browser cannot keep the line endings of this value. Use conclave put.";

/** The button that opens the editor, for values that are complete text. */
export function Edit(props: EditProps) {
  const { value, modRevision } = props.version;
  const isOffered = useIsOffered({ kind: "put-key", key: props.base64, modRevision, value });
  if (!isOffered || value.encoding !== "text" || value.isCut) return null;
  const lineEnd = lineEndOf(value.data);
  return (
    <button
      type="button"
      class="small"
      aria-disabled={lineEnd === null}
      title={lineEnd === null ? MIXED : undefined}
      onClick={() => lineEnd !== null && openDialog(<Editor {...props} lineEnd={lineEnd} />)}
    >
      Edit
    </button>
  );
}

/** A text area turns every line ending into a line feed, so saving restores `lineEnd`. */
function Editor({ version, base64, text, lineEnd }: EditProps & { readonly lineEnd: string }) {
  const [draft, setDraft] = useState(version.value.data.replaceAll(lineEnd, "\n"));
  const [modRevision, setModRevision] = useState(version.modRevision);
  const value = { encoding: "text", data: draft.replaceAll("\n", lineEnd) } as const;
  const hasDraft = value.data !== version.value.data;
  useEffect(() => {
    if (!hasDraft) return;
    const askFirst = (event: Event): void => event.preventDefault();
    addEventListener("beforeunload", askFirst);
    return () => removeEventListener("beforeunload", askFirst);
  }, [hasDraft]);
  return (
    <Confirm
      title={`Edit ${text}`}
      label="Save"
      isWide
      hasDraft={hasDraft}
      run={() => act({ kind: "put-key", key: base64, modRevision, value }, `Saved ${text}`)}
    >
      <textarea
        aria-label="Value"
        class="mono"
        rows={14}
        spellcheck={false}
        value={draft}
        onInput={(event) => setDraft(event.currentTarget.value)}
      />
      <Conflict base64={base64} opened={version} accepted={modRevision} onAccept={setModRevision} />
    </Confirm>
  );
}

interface ConflictProps {
  readonly base64: string;
  readonly opened: KeyVersion;
  /** The revision of the value that saving may replace. */
  readonly accepted: number;
  readonly onAccept: (modRevision: number) => void;
}

/** Shows a value that was written since the editor opened, and lets the user choose to replace it. */
function Conflict({ base64, opened, accepted, onAccept }: ConflictProps) {
  const view = useLive("key", { key: base64 })?.view;
  if (view === undefined) return null;
  const [newest] = view.versions;
  if (newest === undefined) {
    return (
      <p class="notice warning conflict">
        The key was deleted, or you may no longer read it. Copy your draft before you cancel.
      </p>
    );
  }
  const { modRevision, value } = newest;
  if (modRevision === opened.modRevision) return null;
  return (
    <section class="card conflict" aria-label="Current value">
      <div class="card-head">
        <strong>The key was written after you opened it. Its current value:</strong>
        <label class="toggle">
          <input
            type="checkbox"
            checked={accepted === modRevision}
            onChange={(event) =>
              onAccept(event.currentTarget.checked ? modRevision : opened.modRevision)
            }
          />
          Replace it with my draft
        </label>
      </div>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: a region that scrolls has to be reached by keyboard */}
      <pre tabIndex={0}>{shownAs(value, formsOf(value).includes("text") ? "text" : "hex")}</pre>
      {value.isCut && <p class="table-foot">The value is truncated.</p>}
    </section>
  );
}

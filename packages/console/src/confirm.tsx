import type { ComponentChildren } from "preact";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import { useDialogEnd } from "./dialogs.tsx";
import { isSignInNeeded } from "./live.ts";
import { useSignal } from "./signal.ts";

interface ConfirmProps {
  readonly title: string;
  /** The text of the confirm button. */
  readonly label: string;
  readonly isDangerous?: boolean;
  readonly isWide?: boolean;
  /** Whether the user has typed something. Then only Cancel discards it. */
  readonly hasDraft?: boolean;
  readonly children: ComponentChildren;
  /** Rejects with an error whose message is displayed. */
  readonly run: () => Promise<void>;
}

/** A dialog that is dismissed while its action is pending returns if the action fails. */
type Phase =
  | { readonly name: "asking" | "pending" | "dismissed" }
  | { readonly name: "failed"; readonly error: string };

/** A confirmation for `openDialog`. It ends when its action has succeeded, or the user cancels it. */
export function Confirm(props: ConfirmProps) {
  const { title, label, isDangerous, isWide, hasDraft = false, children, run } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const [phase, setPhase] = useState<Phase>({ name: "asking" });
  const id = useId();
  const end = useDialogEnd();
  const isSignedOut = useSignal(isSignInNeeded);
  const isShown = !isSignedOut && phase.name !== "dismissed";
  const isPending = phase.name === "pending";
  useEffect(() => dialog.current?.showModal(), [isShown]);
  useEffect(() => {
    if (isSignedOut && !hasDraft && phase.name === "asking") end();
  }, [isSignedOut]);

  const leave = (): void => {
    dialog.current?.close(); // returns the focus
    if (isPending) setPhase({ name: "dismissed" });
    else end();
  };
  const onEscape = (): void => {
    if (isPending || !hasDraft) leave();
    else if (dialog.current?.open === false) dialog.current.showModal();
  };
  useEffect(() => {
    if (!isShown) return;
    addEventListener("popstate", onEscape);
    return () => removeEventListener("popstate", onEscape);
  });

  const onSubmit = async (event: Event): Promise<void> => {
    event.preventDefault();
    setPhase({ name: "pending" });
    try {
      await run();
      dialog.current?.close();
      end();
    } catch (problem) {
      setPhase({ name: "failed", error: (problem as Error).message });
    }
  };
  if (!isShown) return null;
  return (
    <dialog ref={dialog} class={isWide ? "wide" : ""} aria-labelledby={id} onClose={onEscape}>
      <form onSubmit={(event) => void onSubmit(event)}>
        <h2 id={id}>{title}</h2>
        <div class="dialog-text">{children}</div>
        {phase.name === "failed" && (
          <p class="error" role="alert">
            {phase.error}
          </p>
        )}
        <footer>
          <button type="button" onClick={leave}>
            {isPending ? "Close" : "Cancel"}
          </button>
          <button type="submit" class={isDangerous ? "danger" : "primary"} disabled={isPending}>
            {label}
          </button>
        </footer>
      </form>
    </dialog>
  );
}

import { createContext, type VNode } from "preact";
import { useContext, useEffect } from "preact/hooks";
import { signal, useSignal } from "./signal.ts";

/** How long the confirmation of an action is shown. Milliseconds. */
const SUCCESS_MS = 6_000;

interface OpenDialog {
  readonly dialog: VNode;
  readonly end: () => void;
}

/** Several only while the actions of dismissed ones are pending. */
const opened = signal<readonly OpenDialog[]>([]);
const success = signal<{ readonly text: string } | null>(null);

const End = createContext<() => void>(() => {});

/**
 * Shows a dialog outside the page, whose updates therefore neither change nor close it. Its text,
 * its action and the action's condition stay as they were at this call.
 */
export function openDialog(dialog: VNode): void {
  const end = (): void => opened.set(opened.get().filter((other) => other.end !== end));
  opened.set([...opened.get(), { dialog, end }]);
}

/** The function that removes the calling dialog, with its state. */
export const useDialogEnd = (): (() => void) => useContext(End);

export const reportSuccess = (text: string): void => success.set({ text });

export const clearSuccess = (): void => success.set(null);

/** Leaves nothing of one user to the next. */
export function discardDialogs(): void {
  opened.set([]);
  clearSuccess();
}

/** They stay mounted while the user signs in again, so that they keep drafts and results. */
export function Dialogs() {
  return useSignal(opened).map(({ dialog, end }) => (
    <End.Provider key={end} value={end}>
      {dialog}
    </End.Provider>
  ));
}

/** Confirms the last action, whose effect may not be visible on the page. */
export function Success() {
  const shown = useSignal(success);
  useEffect(() => {
    const timer = setTimeout(clearSuccess, SUCCESS_MS);
    return () => clearTimeout(timer);
  }, [shown]);
  return (
    <section class="success" aria-label="Result" aria-live="polite">
      {shown && <p class="notice good">{shown.text}</p>}
    </section>
  );
}

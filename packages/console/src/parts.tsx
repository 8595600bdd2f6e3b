import type { ComponentChildren } from "preact";
import { useEffect, useId } from "preact/hooks";
import { Confirm } from "./confirm.tsx";
import { openDialog } from "./dialogs.tsx";
import { count, exact, span } from "./format.ts";
import { useNow } from "./now.ts";
import { useIsOffered } from "./permissions.ts";
import type { Action, Owner } from "./protocol.ts";
import { act } from "./request.ts";

interface PageProps {
  readonly title: string;
  /** The list that it belongs to. */
  readonly above?: ComponentChildren;
  /** A short summary. */
  readonly about?: ComponentChildren;
  /** Search fields and filters. */
  readonly tools?: ComponentChildren;
  readonly children: ComponentChildren;
}

/** The layout of every page. */
export function Page({ title, above, about, tools, children }: PageProps) {
  useEffect(() => {
    document.title = `${title} – Conclave`;
  }, [title]);
  return (
    <main id="main" tabIndex={-1}>
      <header class="page-head">
        <div>
          {above && <p class="above">{above}</p>}
          <h1>{title}</h1>
          {about && <p class="muted">{about}</p>}
        </div>
        {tools && <div class="tools">{tools}</div>}
      </header>
      {children}
    </main>
  );
}

interface SectionProps {
  readonly title: string;
  readonly about?: ComponentChildren;
  readonly children: ComponentChildren;
}

export function Section({ title, about, children }: SectionProps) {
  const id = useId();
  return (
    <section aria-labelledby={id}>
      <header class="section-head">
        <h2 id={id}>{title}</h2>
        {about && <p class="muted">{about}</p>}
      </header>
      {children}
    </section>
  );
}

/** Explains why a list is empty. */
export function Empty({ title, children }: Omit<SectionProps, "about">) {
  return (
    <div class="empty">
      <p class="empty-title">{title}</p>
      <p>{children}</p>
    </div>
  );
}

/** Shown until the first update arrives. */
export function Waiting() {
  return <p class="waiting muted">Loading…</p>;
}

interface SinceProps {
  readonly ms: number;
  readonly isShort?: boolean;
  /** Appends "ago". */
  readonly isPast?: boolean;
}

/** How long ago something was, and when. */
export function Since({ ms, isShort = false, isPast = false }: SinceProps) {
  const now = useNow();
  const date = new Date(ms);
  const at = exact(ms, now);
  return (
    <time dateTime={date.toISOString()} title={date.toString()}>
      {span(now - ms)}
      {isPast && " ago"}
      {!isShort && <span class="exact">{at}</span>}
    </time>
  );
}

/** The process behind a lock or a candidate, and its label or value. */
export function Who({ owner }: { readonly owner: Owner | null }) {
  if (owner === null) return <span class="muted">none</span>;
  const { host, pid, label, text } = owner;
  if (host === null && text === null) return <span class="muted">unknown process</span>;
  return (
    <span class="who">
      {label !== null && (
        <span class="who-value" title={label}>
          {label}
        </span>
      )}
      {label === null && text !== null && (
        <span class="who-value mono" title={text}>
          {text}
        </span>
      )}
      {host !== null && (
        <span class={(label ?? text) === null ? "host" : "host muted"} title={host}>
          <bdi>{host}</bdi>
        </span>
      )}
      {host !== null && pid !== null && <span class="pid"> pid {pid}</span>}
    </span>
  );
}

interface WhoCellProps {
  /** Shown before the content on narrow screens. */
  readonly name?: string;
  readonly class?: string;
  readonly children: ComponentChildren;
}

/** A table cell for a {@link Who} and its badges. It shortens the names, so that the other columns stay in view. */
export function WhoCell({ name, class: style = "", children }: WhoCellProps) {
  return (
    <td class={`process ${style}`} data-name={name}>
      <span class="who">{children}</span>
    </td>
  );
}

interface CountProps {
  /** Shown before the number on narrow screens, where the table has no header. */
  readonly name: string;
  readonly value: number;
  /** Highlights a value above 0. */
  readonly tone?: Tone;
}

/** A table cell with a number. */
export function CountCell({ name, value, tone }: CountProps) {
  return (
    <td class="number" data-name={name}>
      {tone !== undefined && value > 0 ? (
        <Badge tone={tone}>{count(value)}</Badge>
      ) : (
        <span class={value === 0 ? "muted" : ""}>{count(value)}</span>
      )}
    </td>
  );
}

/** A number in a row of totals. */
export function CountTotal({ name, value, tone }: CountProps) {
  return (
    <div class={`total ${value > 0 ? (tone ?? "") : ""}`}>
      <dt>{name}</dt>
      <dd>{count(value)}</dd>
    </div>
  );
}

/** The header of the column of buttons. */
export function ActionsHead() {
  return (
    <th>
      <span class="hidden">Actions</span>
    </th>
  );
}

/** One of the facts of a card. */
export function Fact({ name, isWide = false, children }: FactProps) {
  return (
    <div class={isWide ? "whole-row" : ""}>
      <dt>{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

interface FactProps {
  readonly name: string;
  /** Takes a whole row. */
  readonly isWide?: boolean;
  readonly children: ComponentChildren;
}

type Tone = "good" | "warning" | "bad" | "plain";

export function Badge({ tone, children }: { readonly tone: Tone; readonly children: string }) {
  return <span class={`badge ${tone}`}>{children}</span>;
}

interface ActProps {
  /** The verb on the button. */
  readonly label: string;
  /** A question that names what is changed. */
  readonly title: string;
  /** The consequences. */
  readonly children: ComponentChildren;
  readonly action: Action;
  readonly isDangerous?: boolean;
}

/** A button that asks for confirmation, and shows the result. It is omitted if the user lacks the permission. */
export function Act({ label, title, children, action, isDangerous = false }: ActProps) {
  if (!useIsOffered(action)) return null;
  const run = () => act(action, `Done: ${title.replace(/\?$/, "")}`);
  const dialog = (
    <Confirm title={title} label={label} isDangerous={isDangerous} run={run}>
      {children}
    </Confirm>
  );
  return (
    <button
      type="button"
      class="small"
      aria-label={`${label}: ${title}`}
      onClick={() => openDialog(dialog)}
    >
      {label}
    </button>
  );
}

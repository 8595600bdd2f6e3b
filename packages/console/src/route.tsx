import type { ComponentChildren } from "preact";
import { signal, useSignal } from "./signal.ts";

/** The current location: a path below `/ui/`, and its query. */
export interface Place {
  readonly path: string;
  readonly query: URLSearchParams;
}

const placeNow = (): Place => ({
  path: location.pathname.replace(/^\/ui\/?/, "").replace(/\/$/, ""),
  query: new URLSearchParams(location.search),
});

const place = signal(placeNow());
addEventListener("popstate", () => place.set(placeNow()));

export const usePlace = (): Place => useSignal(place);

export function addressOf(path: string, query: Readonly<Record<string, string>> = {}): string {
  const set = Object.entries(query).filter(([, value]) => value !== "");
  const text = new URLSearchParams(set).toString();
  return `/ui/${path}${text === "" ? "" : `?${text}`}`;
}

/** @param isReplacing whether to replace the current history entry, such as a partly typed search */
export function go(address: string, isReplacing = false): void {
  if (isReplacing) history.replaceState(null, "", address);
  else history.pushState(null, "", address);
  place.set(placeNow());
  if (!isReplacing) scrollTo(0, 0);
}

interface LinkProps {
  readonly to: string;
  readonly children: ComponentChildren;
  readonly class?: string;
  readonly isCurrent?: boolean;
}

/** A real link, so that it can also be opened in a new tab. */
export function Link({ to, children, class: style, isCurrent }: LinkProps) {
  const onClick = (event: MouseEvent) => {
    if (event.button !== 0 || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) {
      return;
    }
    event.preventDefault();
    go(to);
  };
  return (
    <a href={to} class={style} aria-current={isCurrent ? "page" : undefined} onClick={onClick}>
      {children}
    </a>
  );
}

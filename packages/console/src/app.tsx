import { useLayoutEffect, useRef } from "preact/hooks";
import { Confirm } from "./confirm.tsx";
import { Dialogs, openDialog, Success } from "./dialogs.tsx";
import { exact, span } from "./format.ts";
import { connection, failedViews, isSignInNeeded, latest } from "./live.ts";
import { useNow } from "./now.ts";
import { pages } from "./pages.ts";
import { Empty, Page } from "./parts.tsx";
import { signOut } from "./request.ts";
import { addressOf, Link, usePlace } from "./route.tsx";
import { SignIn } from "./sign-in.tsx";
import { useSignal } from "./signal.ts";

export function App() {
  return (
    <>
      {useSignal(isSignInNeeded) ? <SignIn /> : <Frame />}
      <Dialogs />
    </>
  );
}

function Frame() {
  const { path } = usePlace();
  const Shown = pages.find((page) => page.path === path)?.Page ?? NotFound;
  return (
    <div class="frame">
      <a class="skip" href="#main">
        Skip to content
      </a>
      <aside>
        <div class="brand">
          <img src="/ui/icon.svg" alt="" width="20" height="20" />
          Conclave
        </div>
        <Tabs path={path} />
        <Status />
      </aside>
      <div class="content">
        <Warning />
        <Shown />
      </div>
      <Success />
    </div>
  );
}

/** On a narrow screen the tabs scroll sideways. The current one is centered when they appear, and whenever their width changes. */
function Tabs({ path }: { readonly path: string }) {
  const tabs = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    const nav = tabs.current!;
    const observer = new ResizeObserver(() => {
      const current = nav.querySelector("[aria-current]")?.getBoundingClientRect();
      if (current) nav.scrollLeft += current.left - (innerWidth - current.width) / 2;
    });
    observer.observe(nav);
    return () => observer.disconnect();
  }, [path]);
  return (
    <nav aria-label="Pages" ref={tabs}>
      {pages.map(({ path: to, title }) => (
        <Link key={to} to={addressOf(to)} isCurrent={to === path}>
          {title}
        </Link>
      ))}
    </nav>
  );
}

function NotFound() {
  return (
    <Page title="Page not found">
      <Empty title="This page does not exist">
        <Link to={addressOf("")}>Go to the overview</Link>
      </Empty>
    </Page>
  );
}

/** The connection state and the user. */
function Status() {
  const { state } = useSignal(connection);
  const update = useSignal(latest);
  const viewer = update?.viewer;
  const hasFailed = useSignal(failedViews) > 0;
  const connected = update?.leader === null ? "stale" : "live";
  const shown = state === "live" ? (hasFailed ? "failed" : connected) : state;
  const text = {
    connecting: "Connecting",
    live: "Live",
    stale: "Stale data",
    failed: "Error",
    lost: "Disconnected",
    refused: "Refused",
  }[shown];
  return (
    <footer class="status">
      <p role="status">
        <span class={`dot ${shown}`} aria-hidden="true" />
        {text}
        {update && <span class="muted"> from {update.member}</span>}
      </p>
      {viewer?.user && (
        <p class="user">
          <span class="muted">{viewer.user}</span>
          {viewer.hasSession && (
            <button
              type="button"
              class="small"
              onClick={() => void signOut().catch(reportFailedSignOut)}
            >
              Sign out
            </button>
          )}
        </p>
      )}
    </footer>
  );
}

function reportFailedSignOut(): void {
  openDialog(
    <Confirm title="Signing out has failed" label="Try again" run={signOut}>
      The member did not confirm it, so this browser may still be signed in.
    </Confirm>,
  );
}

/** Warns that the whole page may be stale. */
function Warning() {
  const at = useSignal(connection);
  const update = useSignal(latest);
  const hasFailed = useSignal(failedViews) > 0;
  const now = useNow();
  if (at.state === "refused") {
    return (
      <div class="notice bad" role="alert">
        {at.reason}
      </div>
    );
  }
  if (at.state === "lost") {
    const isLong = Date.now() - at.sinceMs > 2_000;
    return isLong ? (
      <div class="notice warning" role="alert">
        The member has not responded for {span(Date.now() - at.sinceMs)}.
        {update && ` Last update: ${exact(update.nowMs, now)}.`} Reconnecting…
      </div>
    ) : null;
  }
  if (hasFailed) {
    return (
      <div class="notice bad" role="alert">
        <div>
          <strong>This page failed with an internal error.</strong> The member keeps serving, and
          its log has the details. Retrying…
        </div>
      </div>
    );
  }
  if (update === null || update.leader !== null) return null;
  return (
    <div class="notice bad" role="alert">
      <div>
        <strong>The cluster has no leader.</strong> Writes are unavailable, and the data from{" "}
        {update.member} may be stale. A majority of the members must be running and connected to
        each other.
      </div>
    </div>
  );
}

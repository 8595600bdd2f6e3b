import { clearSuccess, discardDialogs, reportSuccess } from "./dialogs.tsx";
import { isSignInNeeded, latest } from "./live.ts";
import { ACTION_MS, type Action, type Refusal } from "./protocol.ts";
import { addressOf, go } from "./route.tsx";

/** Longer than the member's own limit, whose error says more. */
const RESPONSE_MS = ACTION_MS + 2_000;
/** A sign-out needs no other member, so a longer wait means that the network is down. */
const SIGN_OUT_MS = 5_000;

/** All tabs share one sign-in. The others hide their drafts, and keep them for the same user. */
const signOuts = new BroadcastChannel("sign-out");
signOuts.addEventListener("message", showSignedOut);
addEventListener("pagehide", () => signOuts.close());

/** @throws Error with a message for the user */
async function send(
  method: string,
  path: string,
  body: unknown,
  timeoutMs: number = RESPONSE_MS,
): Promise<void> {
  const isAction = path === "act";
  let answer: Response;
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const init = { method, signal, headers: { "content-type": "application/json" } };
    answer = await fetch(`/ui/api/${path}`, { ...init, body: JSON.stringify(body) });
  } catch {
    const doubt = " The action may have taken effect, so check before you retry.";
    throw new Error(`The member did not respond.${isAction ? doubt : ""}`);
  }
  if (answer.ok) return;
  if (answer.status === 401 && isAction) {
    isSignInNeeded.set(true);
    throw new Error("Nothing was changed, because your sign-in had ended. Try again.");
  }
  const reason = await reasonOf(answer).catch(() => undefined);
  throw new Error(reason || `The member responded with status ${answer.status}.`);
}

async function reasonOf(answer: Response): Promise<string | undefined> {
  if (answer.headers.get("content-type")?.startsWith("text/plain")) return answer.text();
  return ((await answer.json()) as Partial<Refusal>).error;
}

/** @param done the message if it succeeds */
export async function act(action: Action, done: string): Promise<void> {
  const user = latest.get()?.viewer.user;
  // The confirmation of another action would be taken for the result of this one.
  clearSuccess();
  try {
    await send("POST", "act", action);
  } finally {
    clearSuccess();
  }
  if (latest.get()?.viewer.user === user) reportSuccess(done);
}

export async function signIn(name: string, password: string): Promise<void> {
  await send("POST", "session", { name, password });
  if ((latest.get()?.viewer.user ?? name) !== name) forgetUser();
  isSignInNeeded.set(false);
}

export async function signOut(): Promise<void> {
  await send("DELETE", "session", {}, SIGN_OUT_MS);
  signOuts.postMessage(null);
  showSignedOut();
  forgetUser();
}

function showSignedOut(): void {
  isSignInNeeded.set(true);
  clearSuccess();
  // The address names a key or a lock.
  go(addressOf(""), true);
}

function forgetUser(): void {
  discardDialogs();
  latest.set(null);
}

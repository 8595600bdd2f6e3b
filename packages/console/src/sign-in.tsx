import { useEffect, useState } from "preact/hooks";
import { signIn } from "./request.ts";

export function SignIn() {
  const [error, setError] = useState<string | null>(null);
  const [isBusy, setIsBusy] = useState(false);
  useEffect(() => {
    document.title = "Sign in – Conclave";
  }, []);
  const onSubmit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const form = new FormData(event.currentTarget as HTMLFormElement);
    setIsBusy(true);
    try {
      await signIn(String(form.get("name")), String(form.get("password")));
    } catch (problem) {
      setError((problem as Error).message);
      setIsBusy(false);
    }
  };
  return (
    <main class="sign-in">
      <form onSubmit={(event) => void onSubmit(event as SubmitEvent)}>
        <img src="/ui/icon.svg" alt="" width="36" height="36" />
        <h1>Sign in to Conclave</h1>
        <p class="muted">
          Use a cluster account. Its roles determine what you can view and change.
        </p>
        <label>
          User
          <input name="name" autocomplete="username" required autofocus />
        </label>
        <label>
          Password
          <input name="password" type="password" autocomplete="current-password" required />
        </label>
        {error !== null && (
          <p class="error" role="alert">
            {error}
          </p>
        )}
        <button type="submit" class="primary" disabled={isBusy}>
          Sign in
        </button>
      </form>
    </main>
  );
}

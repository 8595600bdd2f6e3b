import { connect } from "@conclave/client";
import { startServer } from "@conclave/server";
import { onTestFinished } from "vitest";
import type { Action, Update, ViewName, Views } from "../../packages/console/src/protocol.ts";
import { IN_MEMORY } from "../../packages/server/src/testing/running-member.ts";
import { unlessLoss } from "./client-support.ts";

export async function startConsole() {
  const server = await startServer({ ...IN_MEMORY, bcryptCost: 4 });
  onTestFinished(() => server.close());
  return { server, ...(await openConsole(server.clientUrls[0]!)) };
}

/** Follows the views of a member as its page does. */
export async function openConsole(url: string) {
  const client = await connect(url);
  onTestFinished(() => client.close().catch(unlessLoss));
  let cookie = "";
  const post = (path: string, body: unknown) =>
    fetch(`${url}/ui/api/${path}`, {
      method: "POST",
      body: JSON.stringify(body),
      headers: { cookie },
    });

  /** The first update that is loaded and `isReady`. */
  async function read<Name extends ViewName>(
    view: Name,
    parameters: Readonly<Record<string, string>> = {},
    isReady: (view: NonNullable<Views[Name]>) => boolean = () => true,
  ): Promise<NonNullable<Views[Name]>> {
    const query = new URLSearchParams({ view, ...parameters });
    const response = await fetch(`${url}/ui/api/live?${query}`, { headers: { cookie } });
    let text = "";
    for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
      const events = (text + chunk).split("\n\n");
      text = events.pop()!;
      for (const event of events) {
        const data = /^event: view\ndata: (.*)$/m.exec(event)?.[1];
        const shown = data ? (JSON.parse(data) as Update<Views[Name]>).view : null;
        if (shown && Object(shown).state !== "reading" && isReady(shown)) return shown;
      }
    }
    throw new Error("the stream ended");
  }

  /** Enables authentication, and signs in as a user who can read one prefix. */
  async function signInToRead(prefix: string): Promise<void> {
    for (const name of ["root", "viewer"]) {
      await client.users.addRole(name);
      await client.users.add(name, "password");
      await client.users.grantRole(name, name);
    }
    await client.users.grantPermission("viewer", "read", { prefix });
    await client.users.enableAuth();
    const response = await post("session", { name: "viewer", password: "password" });
    cookie = response.headers.get("set-cookie")!.split(";")[0]!;
  }

  return { client, read, signInToRead, act: (action: Action) => post("act", action) };
}

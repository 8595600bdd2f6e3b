import { readersOfViews } from "../../../packages/server/src/console/views.ts";

export type Parameters = Readonly<Record<string, string>>;

/** Taken from the member's own table, so a new view is tested without being listed here. */
export const VIEWS: readonly string[] = Object.keys(readersOfViews);

/** The parameters with which the lists show everything. */
export const LISTS: readonly Parameters[] = [
  { internal: "true", flat: "true" },
  { kind: "election" },
];

/** The parameters of the pages that a view links to: one set for each thing with a name. */
export function linksIn(view: unknown): readonly Parameters[] {
  const links = new Map<string, Parameters>();
  JSON.stringify(view, (_, value: unknown) => {
    const { name, namespace = "", service, key } = Object(value);
    if (typeof name === "string") links.set(namespace + name, { name, in: namespace });
    else if (service !== undefined) links.set(key.base64, { key: key.base64 });
    return value;
  });
  return [...links.values()];
}

/** The first update of a view that is loaded, or the name of the event that ends its stream. */
export async function readView(url: string, parameters: Parameters, cookie = ""): Promise<unknown> {
  const query = new URLSearchParams(parameters);
  const response = await fetch(`${url}/ui/api/live?${query}`, { headers: { cookie } });
  if (!response.ok) return response.text();
  let text = "";
  for await (const chunk of response.body!.pipeThrough(new TextDecoderStream())) {
    text += chunk;
    // Searching all of a large view again for each chunk would take seconds.
    if (!chunk.includes("\n")) continue;
    const events = text.split("\n\n");
    text = events.pop()!;
    for (const event of events) {
      const [, name, data] = /event: ([\w-]+)\ndata:(.*)/s.exec(event)!;
      if (name === "beat") continue;
      const view = name === "view" ? JSON.parse(data!).view : name;
      if (view?.state !== "reading") return view;
    }
  }
  throw new Error("the stream ended without an event");
}

import { prefixEnd, utf8ByteString, ZERO_BYTE } from "@conclave/base";
import type { Queue } from "../feed/queue-feed.ts";
import type { ViewContext } from "../feed/view-context.ts";

export const EVERYTHING = { key: ZERO_BYTE, isSingle: false, end: null };

/** The queues whose keys the user may read, ordered by name. */
export function readableQueues(context: ViewContext): readonly Queue[] {
  return context.feed.cached(`readable ${context.rights}`, () => {
    const all = context.feed.queues.values();
    return context.mayRead(EVERYTHING) ? all : all.filter((queue) => isReadable(context, queue));
  });
}

/** The queue of a name, if the user may read it. */
export function readableQueue(context: ViewContext, name: string): Queue | null {
  const queue = context.feed.queues.get(utf8ByteString(`${name}/`));
  return queue !== undefined && isReadable(context, queue) ? queue : null;
}

export function isReadable(
  { mayRead }: ViewContext,
  { prefix: key }: Pick<Queue, "prefix">,
): boolean {
  return mayRead({ key, isSingle: false, end: prefixEnd(key) });
}

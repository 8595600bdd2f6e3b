interface Link<Tag> {
  callback: (() => void) | null;
  readonly tag: Tag | undefined;
  previous: Link<Tag>;
  next: Link<Tag>;
}

/**
 * Callbacks in the order in which they were added. A linked list, because a long-lived Set that changes with every lock keeps
 * its discarded tables, and all that they refer to, alive until the next full garbage collection.
 */
export class Callbacks<Tag = never> {
  readonly #head: Link<Tag>;

  constructor() {
    const head = { callback: null, tag: undefined } as Link<Tag>;
    head.previous = head;
    head.next = head;
    this.#head = head;
  }

  get isEmpty(): boolean {
    return this.#head.next === this.#head;
  }

  /** The tag with which each current callback was added. */
  get tags(): readonly (Tag | undefined)[] {
    return this.#links().map(({ tag }) => tag);
  }

  /** Returns a function that removes it, and calls `onEmpty` if it was the last. */
  add(callback: () => void, onEmpty: () => void, tag?: Tag): () => void {
    const head = this.#head;
    const link: Link<Tag> = { callback, tag, previous: head.previous, next: head };
    head.previous.next = link;
    head.previous = link;
    return () => {
      if (link.callback === null) return;
      link.previous.next = link.next;
      link.next.previous = link.previous;
      link.callback = null;
      link.previous = link;
      link.next = link;
      if (this.isEmpty) onEmpty();
    };
  }

  /** Calls the current callbacks, except those that an earlier one removes. */
  callAll(): void {
    for (const link of this.#links()) link.callback?.();
  }

  #links(): readonly Link<Tag>[] {
    const links: Link<Tag>[] = [];
    for (let link = this.#head.next; link !== this.#head; link = link.next) links.push(link);
    return links;
  }
}

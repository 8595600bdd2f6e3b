const DONE = { done: true, value: undefined } as const;

/**
 * An async iterator for one reader, which may be slow. The producer owns the unread data, and decides whether to queue it, merge it, or
 * keep only the latest value.
 */
export class AsyncReader<T> implements AsyncIterableIterator<T, undefined> {
  readonly #take: () => IteratorYieldResult<T> | null;
  readonly #onLeft: () => void;
  readonly #waiting: PromiseWithResolvers<IteratorResult<T, undefined>>[] = [];
  #over: { readonly error: unknown } | null = null;

  /**
   * @param take returns the next unread item, or null
   * @param onLeft is called when the reader stops; `take` must return null from then on
   */
  constructor(take: () => IteratorYieldResult<T> | null, onLeft: () => void) {
    this.#take = take;
    this.#onLeft = onLeft;
  }

  /** Call when an item becomes available. */
  wake(): void {
    while (this.#waiting.length > 0) {
      const taken = this.#take();
      if (taken === null) return;
      this.#waiting.shift()!.resolve(taken);
    }
  }

  /** Ends the iteration after the unread items. It then rejects once with `error`, unless that is null. */
  end(error: unknown): void {
    if (this.#over !== null) return;
    this.#over = { error };
    for (const waiting of this.#waiting.splice(0))
      this.next().then(waiting.resolve, waiting.reject);
  }

  next(): Promise<IteratorResult<T, undefined>> {
    const taken = this.#take();
    if (taken !== null) return Promise.resolve(taken);
    if (this.#over === null) {
      const waiting = Promise.withResolvers<IteratorResult<T, undefined>>();
      this.#waiting.push(waiting);
      return waiting.promise;
    }
    const { error } = this.#over;
    this.#over = { error: null };
    return error === null ? Promise.resolve(DONE) : Promise.reject(error);
  }

  return(): Promise<IteratorResult<T, undefined>> {
    this.#onLeft();
    this.end(null);
    this.#over = { error: null };
    return Promise.resolve(DONE);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}

/** A changing value and its readers. Each reader starts with the current value, and a slow one skips intermediate values. */
export class Latest<T> {
  /** Each reader, with the callback that notifies it of a change. */
  readonly #readers = new Map<AsyncReader<T>, () => void>();
  #make: () => T;
  #made: { readonly value: T } | null;
  #over: { readonly error: unknown } | null = null;

  constructor(value: T) {
    this.#make = () => value;
    this.#made = { value };
  }

  get value(): T {
    this.#made ??= { value: this.#make() };
    return this.#made.value;
  }

  set(value: T): void {
    if (!Object.is(value, this.value)) this.setLazily(() => value);
  }

  /** Sets the value lazily: `make` is called on the first read, and not at all if the value is superseded before then. */
  setLazily(make: () => T): void {
    if (this.#over !== null) return;
    this.#make = make;
    this.#made = null;
    for (const onChange of this.#readers.values()) onChange();
  }

  /** Ends all current and future readers. They reject once with `error`, unless it is null. */
  end(error: unknown): void {
    if (this.#over !== null) return;
    this.#over = { error };
    for (const reader of this.#readers.keys()) reader.end(error);
    this.#readers.clear();
  }

  read(): AsyncIterableIterator<T> {
    let hasChanged = true;
    const take = () => {
      if (!hasChanged) return null;
      hasChanged = false;
      return { done: false, value: this.value } as const;
    };
    const reader = new AsyncReader<T>(take, () => {
      hasChanged = false;
      this.#readers.delete(reader);
    });
    const onChange = () => {
      hasChanged = true;
      reader.wake();
    };
    if (this.#over === null) this.#readers.set(reader, onChange);
    else reader.end(this.#over.error);
    return reader;
  }
}

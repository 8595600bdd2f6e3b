/**
 * Tells which callbacks await the running code. Each callback runs inside an async function with a
 * unique name, which then appears in the async stack trace of everything that the callback awaits.
 */
import { functionsOnStack } from "./async-stack.ts";

/** Wrappers are reused, because creating a function with a new name is slow. Count. */
const IDLE_WRAPPERS_MAX = 1_024;

type Run = <Argument, Result>(
  callback: (argument: Argument) => Result | Promise<Result>,
  argument: Argument,
  onEnded?: () => void,
) => Promise<Result>;

/** A uniquely named function that runs one callback at a time. */
interface Wrapper {
  readonly run: Run;
  /** What its callback stands for, such as a lock or a job; null while it is idle. */
  owner: object | null;
}

const wrappers = new Map<string, Wrapper>();
const idleWrappers: Wrapper[] = [];
let count = 0;
/** Keeps the names apart from those of another copy of the SDK in the same process. */
let copyId: string | undefined;

/**
 * Returns a function that calls one callback on behalf of `owner`, and calls `onEnded` as soon as
 * that has settled. Requires: it is called exactly once.
 */
export function wrapperFor(owner: object): Run {
  const wrapper = idleWrappers.pop() ?? newWrapper();
  wrapper.owner = owner;
  return wrapper.run;
}

function newWrapper(): Wrapper {
  copyId ??= crypto.getRandomValues(new Uint32Array(1))[0]!.toString(16);
  const name = `conclave callback ${copyId}-${++count}`;
  const named: Record<string, Run> = {
    [name]: async (callback, argument, onEnded) => {
      try {
        return await callback(argument);
      } finally {
        wrapper.owner = null;
        if (idleWrappers.length < IDLE_WRAPPERS_MAX) idleWrappers.push(wrapper);
        else wrappers.delete(name);
        onEnded?.();
      }
    },
  };
  const wrapper: Wrapper = { run: named[name]!, owner: null };
  wrappers.set(name, wrapper);
  return wrapper;
}

/** The owners of all callbacks that have not settled. */
export function runningOwners(): readonly object[] {
  return [...wrappers.values()].flatMap(({ owner }) => owner ?? []);
}

/** The owners of the callbacks that await the caller. Requires: as for {@link functionsOnStack}. */
export function ownersOnStack(): readonly object[] {
  return functionsOnStack().flatMap((name) => wrappers.get(name)?.owner ?? []);
}

/**
 * A process can have two versions of the SDK, and pass the client of one to the Redlock adapter of
 * the other. That adapter is the only one that holds locks itself, so it has to join the shutdown.
 */
import { onAbort } from "../support/async/abort.ts";
import { Lifecycle, type Wait } from "./lifecycle.ts";
import type { Holder, Section, Work } from "./section.ts";
import type { Stage } from "./stages.ts";

type EarlierSection = Work | { readonly isInProgress: boolean };

interface Cutoff {
  readonly signal: AbortSignal;
}

interface Extension {
  onSectionStarted(section: EarlierSection): void;
  hasLateSection(sections: readonly EarlierSection[]): boolean;
  addWait(sections: readonly EarlierSection[], signal: AbortSignal | undefined): () => void;
}

/** What the adapters up to 0.7.0 use of the lifecycle of a client. */
export interface EarlierLifecycle {
  readonly graceMs: number;
  readonly signal: AbortSignal;
  readonly finished: AbortSignal;
  readonly newWork: Cutoff;
  readonly workInProgress: Cutoff;
  readonly lateSections: Cutoff;
  readonly extension: Extension;
  enter(onEnding: () => void, describe?: () => string): () => void;
}

/** The lifecycle of a client, which also serves the adapters of earlier releases. */
export class SharedLifecycle extends Lifecycle implements EarlierLifecycle {
  readonly #known = new WeakMap<EarlierSection, Section>();
  readonly extension: Extension = {
    onSectionStarted: (started) => {
      const work = {
        get isOver() {
          return "isOver" in started ? started.isOver : !started.isInProgress;
        },
      };
      this.#known.set(started, this.openCallback(work, this.sectionOf(work)));
    },
    hasLateSection: (sections) => this.#ownOf(sections).some(({ isLate }) => isLate),
    addWait: (sections, signal) => this.startWait(this.#ownOf(sections), signal).end,
  };

  get signal(): AbortSignal {
    return this.stages.signalOf("grace");
  }

  get newWork(): Cutoff {
    return { signal: this.signal };
  }

  get workInProgress(): Cutoff {
    return { signal: this.stages.signalOf("extension") };
  }

  get lateSections(): Cutoff {
    return { signal: this.stages.signalOf("last-sections") };
  }

  enter(askToStop: () => void, describe: () => string = () => "a lock"): () => void {
    const section = this.openHolder({ describe, askToStop, isEndless: false });
    return () => section.end();
  }

  #ownOf(sections: readonly EarlierSection[]): Section[] {
    return sections.flatMap((each) => this.#known.get(each) ?? []);
  }
}

const workOf = (section: Section): Work => ({
  get isOver() {
    return !section.isRunning;
  },
});

/** Follows the stages of a client of 0.7.0, and reports sections and waits to it. */
class FollowingLifecycle extends Lifecycle {
  readonly #earlier: EarlierLifecycle;

  constructor({ lifecycle: earlier }: { readonly lifecycle: EarlierLifecycle }) {
    super();
    this.#earlier = earlier;
    const starts: readonly (readonly [Stage, AbortSignal])[] = [
      ["grace", earlier.signal],
      ["extension", earlier.workInProgress.signal],
      ["last-sections", earlier.lateSections.signal],
      ["finished", earlier.finished],
    ];
    for (const [stage, signal] of starts) {
      onAbort(signal, () => {
        this.startGracePeriod(earlier.graceMs);
        this.stages.advance(stage, () => {});
      });
    }
  }

  override openHolder(holder: Holder, requesters?: readonly Section[]): Section {
    const section = super.openHolder(holder, requesters);
    section.onEnded(this.#earlier.enter(() => {}, holder.describe));
    this.#earlier.extension.onSectionStarted(workOf(section));
    return section;
  }

  override startWait(...args: Parameters<Lifecycle["startWait"]>): Wait {
    const wait = super.startWait(...args);
    const [sections, signal] = args;
    const endEarlier = this.#earlier.extension.addWait(sections.map(workOf), signal);
    const end = (): void => {
      wait.end();
      endEarlier();
    };
    return { ...wait, end };
  }
}

/** The part of a client's context that has the same form in every release. */
interface Context {
  readonly lifecycle: EarlierLifecycle;
  singleton<Instance>(type: new (context: Context) => Instance): Instance;
}

/** The lifecycle of a client that may belong to another release. */
export function lifecycleOf(context: Context): Lifecycle {
  const { lifecycle } = context;
  return "stages" in lifecycle
    ? (lifecycle as SharedLifecycle)
    : context.singleton(FollowingLifecycle);
}

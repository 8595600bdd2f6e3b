import type { Mutant } from "./mutant.ts";

const HUB = "packages/state-machine/src/watch/watch-hub.ts";
const STREAM = "packages/state-machine/src/watch/watch-stream.ts";

/** Watches: every change, in order, once. */
export const WATCH_MUTANTS: readonly Mutant[] = [
  {
    id: "cursor-ahead-of-queue",
    bug: "etcd #17529",
    title: "The cursor of a slow watcher moves past a revision that was not queued",
    simulator: "cluster",
    edits: [
      {
        file: HUB,
        find: "this.#fallBehind(watcher, deliveries.firstRevisionFor(watcher));",
        replace: "this.#fallBehind(watcher, deliveries.firstRevisionFor(watcher) + 1);",
      },
    ],
  },
  {
    id: "compacted-watcher-stays",
    bug: "etcd #21174",
    title: "A watcher that was overtaken by compaction stays among those that lag",
    simulator: "cluster",
    edits: [
      {
        file: STREAM,
        find: "this.lagging.delete(watcher);\n    this.#hub.remove(watcher);",
        replace: "this.#hub.remove(watcher);",
      },
    ],
  },
  {
    id: "progress-ahead-of-events",
    bug: "etcd #15220",
    title: "Progress is told, unasked, of watchers that have not been sent everything",
    simulator: "cluster",
    edits: [
      {
        file: STREAM,
        find: "return !watcher.isLagging && revision >= watcher.startRevision - 1;",
        replace: "return revision >= watcher.startRevision - 1;",
      },
    ],
  },
  {
    id: "asked-progress-ahead-of-events",
    bug: "etcd #15220",
    title: "Who asks for progress is told of revisions that lagging watchers have not been sent",
    simulator: "cluster",
    edits: [
      {
        file: STREAM,
        find: "return this.#isProgressPending && this.#isWritable && this.lagging.size === 0;",
        replace: "return this.#isProgressPending && this.#isWritable;",
      },
      {
        file: STREAM,
        find: "return !watcher.isLagging && revision >= watcher.startRevision - 1;",
        replace: "return revision >= watcher.startRevision - 1;",
      },
    ],
  },
  {
    id: "progress-for-later-watches",
    bug: "Conclave 1.1.0, W11",
    title: "The SDK applies a progress response to watches that it created after the request",
    simulator: "cluster",
    edits: [
      {
        file: "packages/client/src/etcd/watch/watch-stream.ts",
        find: "for (const [watchId, requestsBefore] of this.#requestsBefore) {",
        replace: "for (const watchId of this.#byId.keys()) { const requestsBefore = 0;",
      },
    ],
  },
  {
    id: "travels-back-after-snapshot",
    bug: "etcd #15271",
    title: "After a snapshot a watcher begins again where it was created",
    simulator: "cluster",
    edits: [
      {
        file: HUB,
        find: "Math.max(watcher.startRevision, cursor)",
        replace: "watcher.startRevision",
      },
    ],
  },
  {
    id: "future-watch-after-snapshot",
    bug: "etcd #20221",
    title: "After a snapshot a watch of a revision to come gets those before it",
    simulator: "cluster",
    edits: [
      {
        file: HUB,
        find: "Math.max(watcher.startRevision, cursor)",
        replace: "cursor",
      },
    ],
  },
  {
    id: "start-revision-ignored",
    bug: "etcd #20221",
    title: "A watch of a revision to come gets the changes before it",
    simulator: "cluster",
    edits: [
      {
        file: "packages/state-machine/src/watch/range-deliveries.ts",
        find: "Math.max(this.#firstRevision, startRevision, cursor)",
        replace: "Math.max(this.#firstRevision, cursor)",
      },
    ],
  },
  {
    id: "caught-up-while-loading",
    bug: "W7",
    title: "Watchers are caught up with a state that is still being loaded",
    simulator: "cluster",
    edits: [
      {
        file: HUB,
        find: "if (this.#revisionBeforeReset !== null) return false;",
        replace: "",
      },
    ],
  },
  {
    id: "event-sent-twice",
    bug: "etcd #17247, W3",
    title: "A watcher that has caught up is sent the last revision again",
    simulator: "cluster",
    edits: [
      {
        file: "packages/state-machine/src/watch/catch-up.ts",
        find: "this.#recent.visitFrom(watcher.cursor,",
        replace: "this.#recent.visitFrom(Math.max(1, watcher.cursor - 1),",
      },
    ],
  },
  {
    id: "watch-from-present-misses",
    bug: "W6",
    title: "A watch that begins at the present revision is not sent that revision",
    simulator: "cluster",
    edits: [
      {
        file: HUB,
        find: "if (startRevision > this.revision) return;",
        replace: "if (startRevision >= this.revision) return;",
      },
    ],
  },
  {
    id: "recent-changes-outlive-state",
    bug: "W5",
    title: "What changed lately is remembered across a snapshot, with a hole in it",
    simulator: "cluster",
    edits: [{ file: HUB, find: "this.#recent.clear(this.revision);", replace: "" }],
  },
];

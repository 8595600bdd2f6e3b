import type { Mutant } from "./mutant.ts";

/** What members send each other, on its way. */
export const TRANSPORT_MUTANTS: readonly Mutant[] = [
  {
    id: "frame-not-checked",
    bug: "a flipped bit between members",
    title: "A frame of a peer is believed that was damaged on its way",
    simulator: "cluster",
    edits: [
      {
        file: "packages/server/src/peer/peer-frame.ts",
        find: "crc32WithEntries(frame, 0, end, 0, entries) === readUint32(frame, end);",
        replace: "true;",
      },
    ],
  },
];

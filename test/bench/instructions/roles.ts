import { join } from "node:path";

/** The processes that take part in a lock cycle. */
export const ROLES = ["sdk", "leader", "follower"] as const;
export type Role = (typeof ROLES)[number];

/** Node's arguments for a member. @param root a checkout in which the server has been built */
export const serverOf = (root: string): string[] => [
  join(root, "packages/server/dist/cli.js"),
  "serve",
  // Under Valgrind or strace, requests would be logged as slow.
  "--warning-apply-duration=1h",
];

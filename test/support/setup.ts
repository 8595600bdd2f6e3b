/** Runs before every test file. */
import { fileURLToPath } from "node:url";
import { beforeEach } from "vitest";
import { checkRetry } from "./retry.ts";

const root = fileURLToPath(new URL("../..", import.meta.url));

beforeEach(({ task }) => checkRetry(task, root));

// @ts-check
/** Runs before `npm run types`, which compares the current types with those of the last release. tsconfig.json includes the folder. */
import { join } from "node:path";
import { root } from "../../../scripts/commands.mjs";
import { LAST_RELEASE } from "../../support/releases.mjs";
import { copyDeclarations } from "./declarations.mjs";

copyDeclarations([LAST_RELEASE], join(root, "test/.cache/last-release"));

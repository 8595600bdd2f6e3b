import { defineConfig } from "tsup";
import { builtEntries } from "../../scripts/entries.mjs";
import { published } from "../../scripts/tsup-preset.ts";

export default defineConfig(published({ entries: builtEntries("client") }));

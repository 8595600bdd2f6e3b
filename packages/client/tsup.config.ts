import { defineConfig } from "tsup";
import { builtEntries } from "../../scripts/entries.ts";
import { published } from "../../scripts/tsup-preset.ts";

export default defineConfig(published({ entries: builtEntries("client") }));

import { defineConfig } from "tsup";
import { builtEntries } from "../../scripts/entries.ts";
import { published } from "../../scripts/tsup-preset.ts";

export default defineConfig(
  published({
    entries: builtEntries("testing"),
    // Not bundled, so that a client made here is the `Client` that the tested code knows.
    siblings: /^@conclave\/(client|server)($|\/)/,
  }),
);

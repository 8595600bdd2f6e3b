import { defineConfig } from "tsup";
import { builtEntries } from "../../scripts/entries.ts";
import { published } from "../../scripts/tsup-preset.ts";

export default defineConfig(
  published({
    entries: builtEntries("server"),
    programs: { cli: "server/src/cli.ts" },
    standalone: { "client-commands": "server/src/cli/client-program.ts" },
    external: /^level$/,
    inject: ["src/bundle/buffer.ts"],
  }),
);

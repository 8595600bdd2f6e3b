// @ts-check
/** `npm run docs [-- DIRECTORY]`: generates the API reference from the docstrings, by default into `api-docs`. Any warning is a failure. */
import { join, resolve } from "node:path";
import { CommandFailed, main, readJson, root } from "./commands.mjs";
import { PUBLISHED } from "./entries.mjs";
import { install } from "./install.mjs";

/** Entries that only this repository imports. */
const INTERNAL_ENTRIES = ["./simulation", "./internal", "./cluster"];

/** The names that users import, by source file. @returns {Map<string, string>} */
function publicEntries() {
  const entries = new Map();
  for (const name of PUBLISHED) {
    const directory = join(root, "packages", name);
    for (const [entry, target] of Object.entries(
      readJson(join(directory, "package.json")).exports,
    )) {
      if (INTERNAL_ENTRIES.includes(entry)) continue;
      entries.set(join(directory, target["conclave-source"]), `conclave/${name}${entry.slice(1)}`);
    }
  }
  return entries;
}

await main(async () => {
  const out = resolve(process.argv[2] ?? join(root, "api-docs"));
  await install();
  const { Application, TSConfigReader } = await import("typedoc"); // installed by now
  const entries = publicEntries();
  const app = await Application.bootstrap(
    {
      name: "Conclave API reference",
      entryPoints: [...entries.keys()],
      tsconfig: join(root, "tsconfig.json"),
      readme: "none",
      excludeInternal: true,
      excludeProtected: true,
      excludeExternals: true,
      disableSources: true,
      skipErrorChecking: true, // `npm run types` does that
      validation: { invalidLink: true, notExported: false },
    },
    [new TSConfigReader()],
  );
  // The repository's tsconfig.json also includes all tests.
  app.options.setCompilerOptions(
    [...entries.keys()],
    app.options.getCompilerOptions(app.logger),
    [],
  );
  const entryPoints = (app.getEntryPoints() ?? []).map((entry) => ({
    ...entry,
    displayName: entries.get(resolve(entry.sourceFile.fileName)) ?? entry.displayName,
  }));
  const project = app.converter.convert(entryPoints);
  app.validate(project);
  await app.generateDocs(project, out);
  if (app.logger.hasErrors() || app.logger.hasWarnings()) {
    throw new CommandFailed("TypeDoc reported problems: correct the docstrings listed above");
  }
  console.log(`Open ${join(out, "index.html")}`);
});

/** Generates the API reference as Markdown: a page for each export, and an index by topic. */
import { writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { Application, ReflectionKind, TSConfigReader } from "typedoc";
import { load, MarkdownPageEvent } from "typedoc-plugin-markdown";
import { CommandFailed, readJson, root } from "../scripts/commands.mjs";
import { PUBLISHED } from "../scripts/entries.mjs";
import { anchorOf } from "./manual.mjs";
import { TOPICS, topicOf } from "./topics.mjs";

/** Entries that only this repository imports. */
const INTERNAL_ENTRIES = ["./simulation", "./internal", "./cluster"];
/** Within a topic, values are listed before types. */
const VALUES = [ReflectionKind.Function, ReflectionKind.Class, ReflectionKind.Variable];

const INTRODUCTION = `---
pageClass: api-index
---
# API reference

Most programs import only [\`createClient()\`](/functions/conclave_client.createClient.md) from \`conclave/client\`, and reach everything else through the
[\`Client\`](/classes/conclave_client.Client.md) that it returns. Fencing checks, adapters, the testing kit and the server have their own
[entry points](/modules.md), and each page names the one to import from.

A duration is a number of milliseconds, or a string such as \`"10s"\`. Calls that wait take the options \`timeout\` and \`signal\`.
Each topic lists its classes and functions first, and then its types. Examples with \`await using\` need Node 24 or TypeScript.
`;

/** The names that users import, by source file. @returns {Map<string, string>} */
function publicEntries() {
  const entries = new Map();
  for (const name of PUBLISHED) {
    const directory = join(root, "packages", name);
    const { exports } = readJson(join(directory, "package.json"));
    for (const [entry, target] of Object.entries(exports)) {
      if (INTERNAL_ENTRIES.includes(entry)) continue;
      entries.set(join(directory, target["conclave-source"]), `conclave/${name}${entry.slice(1)}`);
    }
  }
  return entries;
}

/**
 * Replaces the contents of `out` with the pages.
 * @param {string} out
 * @throws CommandFailed for any warning, such as a broken link or an export without a docstring
 */
export async function writeApiReference(out) {
  const entries = publicEntries();
  const app = await Application.bootstrapWithPlugins(
    {
      name: "Entry points",
      plugin: [load],
      entryPoints: [...entries.keys()],
      tsconfig: join(root, "tsconfig.json"),
      readme: "none",
      excludeInternal: true,
      excludeProtected: true,
      excludeExternals: true,
      disableSources: true,
      skipErrorChecking: true, // `npm run types` does that
      validation: { invalidLink: true, notExported: false },
      logLevel: "Warn",
      out,
      router: "kind", // the paths of TypeDoc's own HTML output, which users may have linked to
      entryFileName: "modules",
      useHTMLAnchors: true, // TypeDoc and VitePress number repeated names differently
      hidePageHeader: true,
      hideBreadcrumbs: true,
      parametersFormat: "table",
      pageTitleTemplates: { member: "{name}" },
    },
    [new TSConfigReader()],
  );
  // The repository's tsconfig.json also includes all tests.
  const compilerOptions = app.options.getCompilerOptions(app.logger);
  app.options.setCompilerOptions([...entries.keys()], compilerOptions, []);
  const project = app.converter.convert(
    (app.getEntryPoints() ?? []).map((entry) => ({
      ...entry,
      displayName: entries.get(resolve(entry.sourceFile.fileName)) ?? entry.displayName,
    })),
  );
  app.validate(project);

  const exported = [];
  app.renderer.on(MarkdownPageEvent.END, (page) => {
    const { model, url } = page;
    if (model.kindOf(ReflectionKind.SomeModule | ReflectionKind.Project)) return;
    const { fileName } = project.getSymbolIdFromReflection(model);
    const topic = topicOf(relative(join(root, "packages"), fileName));
    const summary = summaryOf(model);
    if (summary === "") app.logger.warn(`${model.getFullName()} has no docstring`);
    exported.push({ model, url, topic, summary });
    const place = `[${topic.title}](/api.md#${anchorOf(topic.title)})`;
    const origin = `${ReflectionKind.singularString(model.kind)} in \`${model.parent.name}\``;
    const body = page.contents.replace("\n", `\n\n${origin} · ${place}\n`);
    page.contents = `---\npageClass: api-entry\nprev: false\nnext: false\n---\n${body}`;
  });
  await app.generateOutputs(project);
  if (app.logger.hasErrors() || app.logger.hasWarnings()) {
    throw new CommandFailed("TypeDoc reported problems: correct the docstrings listed above");
  }
  const sections = TOPICS.map((topic) => sectionOf(topic, exported));
  writeFileSync(join(out, "api.md"), [INTRODUCTION, ...sections].join("\n"));
}

/** The first sentence of an export's docstring. */
function summaryOf({ comment, signatures = [] }) {
  const parts = [comment, ...signatures.map((each) => each.comment)].find(Boolean)?.summary ?? [];
  const text = parts.map(({ kind, text }) => (kind === "inline-tag" ? `\`${text}\`` : text));
  return /^(`[^`]*`|.)*?(\.(?= |$)|$)/.exec(text.join("").replaceAll(/\s+/g, " "))[0];
}

function sectionOf(topic, exported) {
  const rank = ({ model }) => (model.kindOf(VALUES) ? 0 : 1);
  const rows = exported
    .filter((entry) => entry.topic === topic)
    .sort((a, b) => rank(a) - rank(b) || a.model.name.localeCompare(b.model.name, "en"))
    .map(({ model, url, summary }) => {
      const name = model.kindOf(ReflectionKind.Function) ? `${model.name}()` : model.name;
      const entry = model.parent.name;
      const origin = entry.startsWith("conclave/client/") ? `<br><small>${entry}</small>` : "";
      return `| [\`${name}\`](/${url})${origin} | ${summary.replaceAll("|", "\\|")} |\n`;
    });
  return `## ${topic.title}\n\n${topic.about}\n\n| name | summary |\n|---|---|\n${rows.join("")}`;
}

/** Generates the API reference as Markdown: a page for each export, and an index by topic. */
import { writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import {
  Application,
  type DeclarationReflection,
  type ProjectReflection,
  ReferenceType,
  ReflectionGroup,
  ReflectionKind,
  TSConfigReader,
  type TypeDocOptions,
} from "typedoc";
import { load, MarkdownPageEvent, type PluginOptions } from "typedoc-plugin-markdown";
import { CommandFailed, readJson, root } from "../scripts/commands.ts";
import { PUBLISHED } from "../scripts/entries.ts";
import { anchorOf } from "./manual.ts";
import { ADVANCED_MEMBERS, COMMON_EXPORTS } from "./tiers.ts";
import { TOPICS, type Topic, topicOf } from "./topics.ts";

/** Entries that only this repository imports. */
const INTERNAL_ENTRIES = ["./simulation", "./internal", "./cluster"];
/** Among the advanced exports of a topic, values are listed before types. */
const VALUES = [ReflectionKind.Function, ReflectionKind.Class, ReflectionKind.Variable];

interface Exported {
  readonly model: DeclarationReflection;
  readonly url: string;
  readonly topic: Topic;
  readonly summary: string;
}

const INTRODUCTION = `---
pageClass: api-index
---
# API reference

Most programs import only [\`createClient()\`](/functions/conclave_client.createClient.md) from \`conclave/client\`, and reach everything else through the
[\`Client\`](/classes/conclave_client.Client.md) that it returns. Fencing checks, adapters, the testing kit and the server have their own
[entry points](/modules.md), and each page names the one to import from.

| to | call |
|---|---|
| run work in one process | [\`client.election(name).lead()\`](/classes/conclave_client.Election.md#lead) |
| spread work over processes | [\`client.shards(name, options).run()\`](/classes/conclave_client.Shards.md#run) |
| run a critical section | [\`client.locks.request()\`](/classes/conclave_client.Locks.md#request) |
| register or find a service | [\`client.services.register()\` and \`use()\`](/classes/conclave_client.Services.md) |
| wait for other processes | [\`client.latch()\`](/classes/conclave_client.Client.md#latch) and [\`client.barrier()\`](/classes/conclave_client.Client.md#barrier) |
| change several keys atomically | [\`client.transact()\`](/classes/conclave_client.Client.md#transact) |
| read, write and watch keys | [\`client.kv\`](/classes/conclave_client.Kv.md) and [\`client.watch()\`](/classes/conclave_client.Client.md#watch) |
| run a cron job | [\`client.schedule()\`](/classes/conclave_client.Client.md#schedule) |
| shut down gracefully | [\`closeOnSignals()\`](/functions/conclave_client_shutdown.closeOnSignals.md) |

A callback receives two abort signals. [\`signal\` and \`lost\`](/docs/reference/callbacks.md#signal-and-lost) explains which one to pass on.

A duration is a number of milliseconds, or a string such as \`"10s"\`. Calls that wait take the options \`timeout\` and \`signal\`.
Each topic and each page starts with what most programs need, and lists advanced features last.
`;

/** The names that users import, by source file. */
function publicEntries(): Map<string, string> {
  const entries = new Map<string, string>();
  for (const name of PUBLISHED) {
    const directory = join(root, "packages", name);
    const { exports } = readJson(join(directory, "package.json"));
    for (const [entry, target] of Object.entries<{ "conclave-source": string }>(exports)) {
      if (INTERNAL_ENTRIES.includes(entry)) continue;
      entries.set(join(directory, target["conclave-source"]), `conclave/${name}${entry.slice(1)}`);
    }
  }
  return entries;
}

/**
 * Replaces the contents of `out` with the pages.
 * @throws CommandFailed for any warning, such as a broken link or an export without a docstring
 */
export async function writeApiReference(out: string): Promise<void> {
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
    } satisfies TypeDocOptions & PluginOptions as TypeDocOptions,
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
  for (const name of unknownTierNames(project))
    app.logger.warn(`site/tiers.ts names ${name}, which does not exist`);
  for (const model of exportsOf(project)) groupAdvancedMembers(model);

  const exported: Exported[] = [];
  app.renderer.on(MarkdownPageEvent.END, (page) => {
    const { url } = page;
    const model = page.model as DeclarationReflection;
    if (model.kindOf(ReflectionKind.SomeModule | ReflectionKind.Project)) return;
    const { fileName } = project.getSymbolIdFromReflection(model)!;
    const topic = topicOf(relative(join(root, "packages"), fileName!));
    const summary = summaryOf(model);
    if (summary === "") app.logger.warn(`${model.getFullName()} has no docstring`);
    exported.push({ model, url, topic, summary });
    const place = `[${topic.title}](/api.md#${anchorOf(topic.title)})`;
    const origin = `${ReflectionKind.singularString(model.kind)} in \`${model.parent!.name}\``;
    const body = page.contents!.replace("\n", `\n\n${origin} · ${place}\n`);
    page.contents = `---\npageClass: api-entry\nprev: false\nnext: false\n---\n${body}`;
  });
  await app.generateOutputs(project);
  if (app.logger.hasErrors() || app.logger.hasWarnings()) {
    throw new CommandFailed("TypeDoc reported problems: correct the docstrings listed above");
  }
  const sections = TOPICS.map((topic) => sectionOf(topic, exported));
  writeFileSync(join(out, "api.md"), [INTRODUCTION, ...sections].join("\n"));
}

const exportsOf = (project: ProjectReflection): DeclarationReflection[] =>
  project.children!.flatMap((entry) => entry.children!);

function unknownTierNames(project: ProjectReflection): string[] {
  const known = exportsOf(project).flatMap(({ name, children = [] }) => [
    name,
    ...children.map((member) => `${name}.${member.name}`),
  ]);
  const members = Object.entries(ADVANCED_MEMBERS).flatMap(([name, list]) =>
    list.map((member) => `${name}.${member}`),
  );
  return [...COMMON_EXPORTS, ...members].filter((name) => !known.includes(name));
}

/** Whether a member is listed as advanced for this type, or for one that it extends. */
function isAdvanced(model: DeclarationReflection, name: string): boolean {
  if (ADVANCED_MEMBERS[model.name]?.includes(name)) return true;
  return (model.extendedTypes ?? []).some(
    (type) =>
      type instanceof ReferenceType &&
      type.reflection?.isDeclaration() &&
      isAdvanced(type.reflection, name),
  );
}

/** Moves the advanced members of a class or an interface to the end of its page. */
function groupAdvancedMembers(model: DeclarationReflection): void {
  const advanced = new ReflectionGroup("Advanced", model);
  advanced.children = (model.children ?? []).filter(({ name }) => isAdvanced(model, name));
  if (advanced.children.length === 0) return;
  for (const group of model.groups!) {
    group.children = group.children.filter((member) => !advanced.children.includes(member));
  }
  model.groups = [...model.groups!.filter(({ children }) => children.length > 0), advanced];
}

/** The first sentence of an export's docstring. */
function summaryOf({ comment, signatures = [] }: DeclarationReflection): string {
  const parts = [comment, ...signatures.map((each) => each.comment)].find(Boolean)?.summary ?? [];
  const text = parts.map(({ kind, text }) => (kind === "inline-tag" ? `\`${text}\`` : text));
  return /^(`[^`]*`|.)*?(\.(?= |$)|$)/.exec(text.join("").replaceAll(/\s+/g, " "))![0];
}

function sectionOf(topic: Topic, exported: readonly Exported[]): string {
  const rank = ({ model }: Exported) => (model.kindOf(VALUES) ? 0 : 1);
  const entries = exported.filter((entry) => entry.topic === topic);
  const common = COMMON_EXPORTS.flatMap((name) =>
    entries.filter(({ model }) => model.name === name),
  );
  const others = entries
    .filter((entry) => !common.includes(entry))
    .sort((a, b) => rank(a) - rank(b) || a.model.name.localeCompare(b.model.name, "en"));
  return [
    `## ${topic.title}`,
    topic.about,
    tableOf(common),
    `::: details Advanced features and supporting types\n${tableOf(others)}:::\n`,
  ].join("\n\n");
}

function tableOf(entries: readonly Exported[]): string {
  const rows = entries.map(({ model, url, summary }) => {
    const name = model.kindOf(ReflectionKind.Function) ? `${model.name}()` : model.name;
    const entry = model.parent!.name;
    const origin = entry.startsWith("conclave/client/") ? `<br><small>${entry}</small>` : "";
    return `| [\`${name}\`](/${url})${origin} | ${summary.replaceAll("|", "\\|")} |\n`;
  });
  return `| name | summary |\n|---|---|\n${rows.join("")}`;
}

import { expect, test } from "vitest";
import { type Flag, flags } from "./flags.ts";
import { foreignFlags, formerFlags } from "./foreign-flags.ts";

const PAGE = "../../../../docs/reference/flags.md";

const table = (head: readonly string[], rows: readonly (readonly string[])[]): string => {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [line(head), `|${"---|".repeat(head.length)}`, ...rows.map(line)].join("\n");
};

function tableOf(group: Flag["group"]): string {
  const own = flags.filter((flag) => flag.group === group);
  const rows = own.map(({ name, defaultText, usage }) => {
    const isCode =
      /^(\S+|\{.*\})$/.test(defaultText) && !["none", "any", "Node's"].includes(defaultText);
    return [`\`--${name}\``, isCode ? `\`${defaultText}\`` : defaultText, usage];
  });
  return `## ${group}\n\n${table(["flag", "default", "description"], rows)}\n`;
}

/** Flags with one reason in one row. */
function withoutEffect(): string {
  const byReason = new Map<string, string[]>();
  for (const [name, { inertValues, reason }] of foreignFlags) {
    if (inertValues !== "any") continue;
    byReason.set(reason, [...(byReason.get(reason) ?? []), `\`--${name}\``]);
  }
  return table(
    ["flags", "why they have no effect"],
    [...byReason].map(([reason, names]) => [names.join(", "), reason]),
  );
}

function refused(): string {
  const names = [...foreignFlags].filter(([, { inertValues }]) => inertValues !== "any");
  return names
    .map(([name]) => `\`--${name}\``)
    .filter((name) => name !== "`--config-file`")
    .join(", ");
}

const former = Object.entries(formerFlags).map(([name, [now]]) => `\`--${name}\` is \`--${now}\``);

test("docs/reference/flags.md has every flag (npx vitest run THIS_FILE -u writes it)", async () => {
  const page = `# Flags of a member

\`conclave serve\` has etcd's flags, and some of its own; \`conclave help flags\` prints them. The same settings can come from three places:

- **Flags**: \`--name value\`, \`--name=value\`, also with one dash. A boolean flag takes no value, or \`=true\` or \`=false\`.
- **Variables**: \`ETCD_DATA_DIR\` for \`--data-dir\`. A flag takes precedence over its variable. An empty variable is ignored.
- **A configuration file** of etcd, in YAML or JSON: \`--config-file FILE\` or \`ETCD_CONFIG_FILE\`. It replaces all flags and variables. A duration without a
  unit is in nanoseconds there, so write \`24h\`. A backup interval below one second without a unit is refused.

Numbers may be written as in Go: \`0x10\`, \`1_000\`. Durations are \`5s\`, \`1h30m\` or \`100ms\`.

${(["Member", "Cluster", "Limits", "Observation"] as const).map(tableOf).join("\n")}
## etcd flags that have no effect

These flags are accepted, so existing start scripts keep working. Each one is logged as ignored.

${withoutEffect()}

Older names work: \`--experimental-NAME\` is \`--NAME\`, ${former.join(", ")}.

## etcd flags that are refused

With one of these, a member would not behave as its start script intends: ${refused()}. An empty value is accepted, and so is \`--proxy=off\`.
`;
  await expect(page).toMatchFileSnapshot(PAGE);
});

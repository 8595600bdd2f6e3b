/** The result of one row of the section. */
export interface Table {
  /** How it was measured, in Markdown. */
  readonly method: string;
  readonly heading: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

export function markdownOf({ method, heading, rows }: Table): string {
  const alignment = heading.map((_, at) => (at === 0 ? "---" : "--:"));
  const lines = [heading, alignment, ...rows].map((cells) => `| ${cells.join(" | ")} |`);
  return `${method}\n\n${lines.join("\n")}\n`;
}

// Writes the files that derive from others: node examples/deploy/generate.ts.
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const pathOf = (name: string) => fileURLToPath(new URL(name, import.meta.url));

/** @returns the contents of each file, by path */
export function generatedFiles(): Record<string, string> {
  const alerts = readFileSync(pathOf("prometheus-alerts.yaml"), "utf8");
  return {
    // A chart can read only its own files.
    [pathOf("chart/files/alerts.yaml")]: `# Copied by examples/deploy/generate.ts.\n${alerts}`,
  };
}

if (import.meta.main) {
  for (const [path, text] of Object.entries(generatedFiles())) writeFileSync(path, text);
}

// Writes the files that derive from others: node examples/deploy/generate.mjs. Requires Helm.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

/** @param {string} name */
const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));

const HEADER = `# Generated from the chart and statefulset.values.yaml by generate.mjs.
# Three members without TLS, users or backups. Replace the image, then run: kubectl apply -f statefulset.yaml
# Clients in the namespace connect to http://conclave-members:2379. For production, install the chart instead.
`;

/** @returns {Record<string, string>} the contents of each file, by path */
export function generatedFiles() {
  const values = pathOf("statefulset.values.yaml");
  const args = ["template", "conclave", pathOf("chart"), "--values", values];
  const manifest = execFileSync(process.env.HELM_BINARY ?? "helm", args, { encoding: "utf8" });
  const alerts = readFileSync(pathOf("prometheus-alerts.yaml"), "utf8");
  return {
    [pathOf("statefulset.yaml")]: HEADER + manifest.replaceAll(/^(# Source: .*| *)\n/gm, ""),
    // A chart can read only its own files.
    [pathOf("chart/files/alerts.yaml")]: `# Copied by examples/deploy/generate.mjs.\n${alerts}`,
  };
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  for (const [path, text] of Object.entries(generatedFiles())) writeFileSync(path, text);
}

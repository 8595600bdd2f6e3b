import { readFileSync, writeFileSync } from "node:fs";
import { cpus, totalmem } from "node:os";

/**
 * Replaces the text between a section's markers in a page. A new section is appended to the page. Text between the markers is overwritten by
 * every run, so manual edits belong outside them.
 */
export function writeSection(path: string, name: string, text: string): void {
  writeFileSync(path, withSection(readFileSync(path, "utf8"), name, text));
}

/** {@link writeSection} on the text of a page. */
export function withSection(page: string, name: string, text: string): string {
  const begin = `<!-- ${name} -->\n`;
  const end = `<!-- end of ${name} -->\n`;
  const [from, to] = [page.indexOf(begin), page.indexOf(end)];
  if (from < 0 !== to < 0 || to < from)
    throw new Error(`the markers of section ${name} do not match`);
  const [before, after] =
    from < 0 ? [`${page}\n`, ""] : [page.slice(0, from), page.slice(to + end.length)];
  return `${before}${begin}${text.trimEnd()}\n${end}${after}`;
}

/** For reports: `2 × AMD EPYC, 24 GiB`. */
export function machine(): string {
  const [cpu] = cpus();
  return `${cpus().length} × ${cpu?.model.trim()}, ${Math.round(totalmem() / 2 ** 30)} GiB`;
}

/** For reports: `2026-11-21, 2 × AMD EPYC, 24 GiB`. */
export function dayAndMachine(): string {
  return `${new Date().toISOString().slice(0, 10)}, ${machine()}`;
}

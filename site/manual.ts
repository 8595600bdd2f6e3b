/** Turns the repository's Markdown files, and the files that they link to, into the pages and the navigation of the site. */
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, dirname, extname, join, relative } from "node:path";

interface Group {
  readonly text: string;
  readonly items: { readonly text: string; readonly link: string }[];
}

/** A code block or code span, or a link to a file of the repository with its path and anchor. */
const CODE_OR_LINK =
  /^~{8}[\s\S]*?^~{8}$|^ *```[\s\S]*?^ *```$|`[^`\n]*`|\]\((?!\w+:)([^)\s#]+)(#[^)\s]*)?\)/gm;
/**
 * A code span with a path in the repository. The package lacks these files, so its pages cannot
 * link to them.
 */
const PATH_SPAN = /^`((?:packages|proto|scripts|site|test)\/[\w./-]+|[A-Z]+\.md)`$/;
const INDEX = "docs/README.md";
const LANGUAGES = new Map(Object.entries({ ".mjs": "js", ".ts": "ts", ".yaml": "yaml" }));

/** The anchor that a heading has on GitHub, which is what the pages link to. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, "")
    .replaceAll(/\s/g, "-");
}

export class Manual {
  readonly #root: string;

  /** @param root of the repository */
  constructor(root: string) {
    this.#root = root;
  }

  /**
   * The README, the pages in `docs`, and everything that they link to.
   * @returns contents by path
   * @throws Error if a link has no target
   */
  pages(): Map<string, string | Buffer> {
    const pages = new Map<string, string | Buffer>();
    const paths = new Set(["README.md", ...this.#docs()]);
    for (const path of paths) {
      const address = this.#addressOf(path);
      if (!address.endsWith(".md")) {
        const mark = address.endsWith(".txt") ? "\uFEFF" : ""; // tells the browser that the text is UTF-8
        const contents = readFileSync(join(this.#root, path));
        pages.set(`/public${address}`, Buffer.concat([Buffer.from(mark), contents]));
        continue;
      }
      const markdown = this.#markdownOf(path);
      const addressOf = (target: string) => {
        paths.add(target);
        return this.#addressOf(target);
      };
      const text = markdown.replaceAll(CODE_OR_LINK, (match, link, anchor, at) => {
        if (link !== undefined) return `](${addressOf(this.#targetOf(path, link))}${anchor ?? ""})`;
        const named =
          path.endsWith(".md") && markdown[at - 1] !== "[" && PATH_SPAN.exec(match)?.[1];
        if (!named || named.includes("/dist") || !existsSync(join(this.#root, named))) return match;
        return `[${match}](${addressOf(this.#targetOf("README.md", named))})`;
      });
      pages.set(address, text);
    }
    return pages;
  }

  /**
   * A group for each row of the index's table. A page in `docs` that the table omits joins the
   * last group with a page from its folder.
   * @throws Error if that table links to no page
   */
  navigation(): Group[] {
    const table =
      this.#read(INDEX)
        .match(/(^\|.*\n)+/gm)
        ?.at(-1) ?? "";
    const rows = [...table.matchAll(/^\|(.*?)\|(.*)$/gm)].map(([, topic = "", links = ""]) => ({
      topic: topic.replaceAll("*", "").trim(),
      paths: [...links.matchAll(CODE_OR_LINK)]
        .flatMap(([, link]) => (link === undefined ? [] : [this.#targetOf(INDEX, link)]))
        .filter((path) => path.endsWith(".md")),
    }));
    const groups = rows.filter(({ paths }) => paths.length > 0);
    const last = groups.at(-1);
    if (last === undefined) throw new Error(`the table of ${INDEX} must list the pages`);
    for (const path of this.#docs()) {
      if (path === INDEX) continue;
      // A page without a title only says where its contents have moved.
      if (groups.some(({ paths }) => paths.includes(path)) || !this.#titleOf(path)) continue;
      const isNeighbor = (other: string) => dirname(other) === dirname(path);
      (groups.findLast(({ paths }) => paths.some(isNeighbor)) ?? last).paths.push(path);
    }
    return groups.map(({ topic, paths }) => ({
      text: topic.replace(/^./, (first) => first.toUpperCase()),
      items: [...new Set(paths)].map((path) => ({
        text: this.#titleOf(path) ?? path,
        link: this.#addressOf(path),
      })),
    }));
  }

  #read(path: string): string {
    return readFileSync(join(this.#root, path), "utf8");
  }

  #titleOf(path: string): string | undefined {
    return /^# (.*)/.exec(this.#read(path))?.[1]?.replaceAll("`", "");
  }

  #docs(): string[] {
    const files = readdirSync(join(this.#root, "docs"), { recursive: true, encoding: "utf8" });
    return files.flatMap((file) => (file.endsWith(".md") ? [`docs/${file}`] : [])).sort();
  }

  /** A link to a folder leads to its README, if it has one. */
  #targetOf(from: string, link: string): string {
    const target = join(this.#root, dirname(from), link);
    if (!existsSync(target)) throw new Error(`${from} links to ${link}, which does not exist`);
    const readme = join(target, "README.md");
    return relative(this.#root, existsSync(readme) ? readme : target);
  }

  /**
   * The site has no repository to link to, so it includes source files: folders and examples as pages, and the others as plain text.
   */
  #addressOf(path: string): string {
    if (/\.(md|png|svg)$/.test(path)) return `/${path.replace(/README\.md$/, "index.md")}`;
    const isPage = path.startsWith("examples/") || statSync(join(this.#root, path)).isDirectory();
    return `/source/${path}.${isPage ? "md" : "txt"}`;
  }

  #markdownOf(path: string): string {
    if (/^examples\/.+\/README\.md$/.test(path)) {
      return `${this.#read(path)}\n## Files\n\n${this.#listOf(dirname(path), ".")}`;
    }
    if (path.endsWith(".md")) return this.#read(path);
    const head = `---\nsearch: false\naside: false\n---\n# \`${path}\`\n\n`;
    if (statSync(join(this.#root, path)).isDirectory()) {
      return head + this.#listOf(path, basename(path));
    }
    const language = LANGUAGES.get(extname(path)) ?? "text";
    return `${head}~~~~~~~~${language}\n${this.#read(path)}\n~~~~~~~~\n`;
  }

  /** @param prefix of the links */
  #listOf(folder: string, prefix: string): string {
    return readdirSync(join(this.#root, folder), { withFileTypes: true })
      .filter((entry) => entry.isFile() && entry.name !== "README.md")
      .map(({ name }) => `- [\`${name}\`](${prefix}/${name})\n`)
      .join("");
  }
}

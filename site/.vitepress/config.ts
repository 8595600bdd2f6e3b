import { dirname, relative } from "node:path";
import type { DefaultTheme, MarkdownRenderer, UserConfig } from "vitepress";
import { readJson, root } from "../../scripts/commands.ts";
import { anchorOf, Manual } from "../manual.ts";
import { TOPICS } from "../topics.ts";

const { description, version } = readJson(`${root}/package.json`);
const topics = TOPICS.map(({ title }) => ({ text: title, link: `/api.md#${anchorOf(title)}` }));
const api = [{ text: "API reference", link: "/api.md", items: topics }];
/** The path at which the site is served, with a slash at both ends. GitHub Pages uses `/NAME/`. */
const base = process.env.SITE_BASE ?? "/";

const [core, ...groups] = new Manual(root).navigation();
const isInternal = ({ items }: { items: { link: string }[] }) =>
  items[0]!.link.startsWith("/docs/inside/");
const internals = groups.filter(isInternal);
const collapsed = groups
  .filter((group) => !isInternal(group))
  .map((group) => ({ ...group, collapsed: true }));
const API_PATHS = ["api", "modules", "classes", "functions", "interfaces", "types", "variables"];

/** Opened as a file, a page cannot load its modules or resolve paths from the site's root. This keeps its styles, images and links working. */
const openedAsFile = (top: string) => `<script>
if (location.protocol === "file:") for (const name of ["href", "src"]) for (const element of document.querySelectorAll(\`[\${name}^="/"]\`))
  element.setAttribute(name, "${top}" + element.getAttribute(name).slice(${base.length - 1}).replace(/\\/(#|$)/, "/index.html$1"));
</script>`;

/** VitePress adds the base to links, but not to images. */
const withBase = (html: string) => html.replaceAll(' src="/', ` src="${base}`);

/**
 * VitePress compiles each page as a Vue template, in which `<name>` and `{{` are syntax. These pages are written for GitHub, so they are passed
 * through as HTML, which also builds much faster.
 */
function renderAsHtml(markdown: MarkdownRenderer): void {
  const render = markdown.render.bind(markdown);
  markdown.render = (source, env) => {
    const html = render(source, env);
    if (env.realPath === undefined) return html; // for the search index
    return `<div v-html="${markdown.utils.escapeHtml(JSON.stringify(withBase(html)))}" />`;
  };
}

/** Highlighting is the largest cost of a build, and each page is rendered again for the search index. */
function highlightOnce({ options }: MarkdownRenderer): void {
  const { highlight } = options;
  const known = new Map<string, string>();
  options.highlight = (...args) => {
    const key = args.join("\0");
    return known.getOrInsertComputed(key, () => highlight!(...args));
  };
}

export default {
  title: "Conclave",
  description,
  base,
  srcDir: ".cache/pages",
  cacheDir: ".cache/vite",
  head: [["link", { rel: "icon", href: "data:," }]],
  metaChunk: true,
  ignoreDeadLinks: [/^https?:/],
  markdown: {
    theme: "github-dark", // a second theme would double the time spent highlighting
    attrs: { disable: true },
    anchor: { slugify: anchorOf },
    config(markdown) {
      highlightOnce(markdown);
      renderAsHtml(markdown);
    },
  },
  vite: { build: { chunkSizeWarningLimit: 3_000 } }, // the search index is one file, loaded on demand
  transformHtml: (html, _, { page }) =>
    html.replace("</body>", () => `${openedAsFile(relative(dirname(page), ".") || ".")}</body>`),
  themeConfig: {
    nav: [
      { text: "Manual", link: "/", activeMatch: "^/($|docs/(?!inside)|examples/)" },
      { text: "API reference", link: "/api.md" },
      { text: "Internals", link: "/docs/inside/architecture.md", activeMatch: "^/docs/inside/" },
      { text: version, link: "/CHANGELOG.md" },
    ],
    sidebar: {
      ...Object.fromEntries(API_PATHS.map((path) => [`/${path}`, api])),
      "/docs/inside/": internals.toReversed(),
      "/": [
        { text: "Quick start", link: "/" },
        { text: "Index", link: "/docs/index.md" },
        core!,
        ...collapsed,
      ],
    },
    outline: [2, 3],
    search: {
      provider: "local",
      options: {
        miniSearch: {
          // SESSION_LOST and max-request-keys are also words of their own, so that a page with the exact name ranks first.
          options: {
            tokenize: (text) => [
              ...text.split(/[\s\p{P}]+/u),
              ...(text.match(/\w+(?:[-_][a-z\d]+)+/gi) ?? []),
            ],
          },
          searchOptions: {
            // Otherwise a word such as "fence" finds a dozen properties before the page that explains it.
            boostDocument: (id) => (/\/docs\/(?!inside|bench)/.test(id) ? 2.5 : 1),
          },
        },
      },
    },
  },
} satisfies UserConfig<DefaultTheme.Config>;

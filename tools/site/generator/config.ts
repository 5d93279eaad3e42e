import { readFileSync } from "node:fs";
import { slug } from "github-slugger";
import type { DefaultTheme, MarkdownRenderer, UserConfig } from "vitepress";
import { licences } from "./licences.ts";
import { sidebarOf } from "./navigation.ts";
import { searchOptions } from "./search.ts";

export function siteConfig(
  { source, outDir, base }: Record<"source" | "outDir" | "base", string>,
): UserConfig<DefaultTheme.Config> {
  const index = readFileSync(`${source}/docs/README.md`, "utf8");
  return {
    title: "Sauropod",
    description: "A Kubernetes-compatible cluster for demos, failover experiments and scheduling benchmarks",
    base,
    outDir,
    metaChunk: true,
    // check_links.ts checks the built site instead, with its anchors, the demo and the reports.
    ignoreDeadLinks: true,
    head: [["link", { rel: "icon", href: `${base}icon.svg` }]],
    transformHead: ({ page }) => page === "index.md" ? [["script", {}, redirectToDemo]] : [],
    markdown: {
      html: false,
      linkify: false,
      attrs: { disable: true },
      anchor: { slugify: (title) => slug(title) },
      config(markdown) {
        keepBraces(markdown);
        bypassRouter(markdown, base);
      },
    },
    vite: { plugins: [licences], build: { reportCompressedSize: false } },
    themeConfig: {
      logo: { src: "/icon.svg", alt: "" },
      nav: [
        { text: "Manual", link: "/docs/README", activeMatch: "^/docs/" },
        { text: "Demo", link: "/demo/", target: "_self" },
        { text: "Reports", link: "/sample-reports" },
      ],
      sidebar: sidebarOf(index),
      outline: [2, 3],
      search: { provider: "local", options: searchOptions(index) },
      footer: {
        message: `<a href="${base}LICENSE.txt">Apache-2.0</a> · <a href="${base}NOTICE.txt">Notice</a> · ` +
          `<a href="${base}LICENSES.txt">Bundled libraries</a>`,
      },
    },
  };
}

/** Links that people have shared, such as `/#step=5`, expect the demo at the site's root. */
const redirectToDemo = `if (location.hash.includes("=") || new URLSearchParams(location.search).has("language"))
  location.replace("demo/" + location.search + location.hash);`;

/** Vue would evaluate `{{ }}`, which the manual quotes from templates. */
function keepBraces({ renderer: { rules } }: MarkdownRenderer): void {
  for (const name of ["text", "code_inline", "code_block"]) {
    const render = rules[name];
    if (render) rules[name] = (...args) => render(...args).replaceAll("{{", "&#123;&#123;");
  }
}

/** The demo and the reports are no pages of VitePress, whose router leaves a link alone only if it has a target. */
function bypassRouter(markdown: MarkdownRenderer, base: string): void {
  markdown.core.ruler.push("bypass_router", ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? [])) {
      const href = token.attrGet("href") ?? "";
      if (!/^\/(demo|reports)\//.test(href)) continue;
      token.attrSet("href", base + href.slice(1));
      token.attrSet("target", "_self");
    }
  });
}

import { readFileSync } from "node:fs";
import type { DefaultTheme } from "vitepress";
import "./search_term.ts";

/** Returns the keywords of sections, by `PAGE.html#ANCHOR`. */
function readKeywords(): Map<string, string> {
  const text = readFileSync(new URL("../search_keywords.md", import.meta.url), "utf8");
  const links = [...text.matchAll(/^- \[(.+)\]\(.*\/([\w-]+)\.md(#.+)\)$/gm)];
  return new Map(links.map(([, words = "", page, anchor]) => [`${page}.html${anchor}`, words]));
}

/** @param index docs/README.md, whose summary of each page is searched as part of that page's opening */
export function searchOptions(index: string): DefaultTheme.LocalSearchOptions {
  // The pattern leaves out subdirectories, whose pages are for contributors.
  const entries = [...index.matchAll(/\]\(\.\/([\w-]+\.md)\): (.+)/g)];
  const summaries = new Map(entries.map(([, page, summary]) => [`docs/${page}`, summary]));
  const keywords = readKeywords();
  return {
    _render(text, env, markdown) {
      const summary = summaries.get(env.relativePath);
      if (summary === undefined) return "";
      return markdown.render(text.replace(/^# .*/, (title) => `${title}\n\n${summary}\n`), env);
    },
    miniSearch: {
      options: {
        // VitePress passes this option to MiniSearch, although its types leave it out.
        ...{ fields: ["title", "titles", "text", "keywords"] },
        extractField: (section, field) =>
          field === "keywords" ? keywords.get(section.id.split("/").at(-1)) : section[field],
        processTerm: (word) => Reflect.get(globalThis, "searchTerm")(word),
      },
      searchOptions: {
        // Only the last word can be unfinished, and a short stem with another letter is another word.
        prefix: (_term, position, terms) => position === terms.length - 1,
        fuzzy: (term) => term.length > 5 ? 0.2 : false,
        boost: { keywords: 3, title: 3, text: 2, titles: 1 },
        // A page's opening has no headings above it, and is the best answer to a general question.
        boostDocument: (_id, _term, fields) => Array.isArray(fields?.titles) && fields.titles.length === 0 ? 1.5 : 1,
      },
    },
  };
}

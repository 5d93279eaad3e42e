import type { DefaultTheme } from "vitepress";
import "./search_term.ts";

/** @param index docs/README.md, whose summary of each page is searched as part of that page's opening */
export function searchOptions(index: string): DefaultTheme.LocalSearchOptions {
  // The pattern leaves out subdirectories, whose pages are for contributors.
  const entries = [...index.matchAll(/\]\(\.\/([\w-]+\.md)\): (.+)/g)];
  const summaries = new Map(entries.map(([, page, summary]) => [`docs/${page}`, summary]));
  return {
    _render(text, env, markdown) {
      const summary = summaries.get(env.relativePath);
      if (summary === undefined) return "";
      return markdown.render(text.replace(/^# .*/, (title) => `${title}\n\n${summary}\n`), env);
    },
    miniSearch: {
      options: { processTerm: (word) => Reflect.get(globalThis, "searchTerm")(word) },
      searchOptions: {
        // Only the last word can be unfinished, and a short stem with another letter is another word.
        prefix: (_term, position, terms) => position === terms.length - 1,
        fuzzy: (term) => term.length > 5 ? 0.2 : false,
        boost: { title: 3, text: 2, titles: 1 },
        // A page's opening has no headings above it, and is the best answer to a general question.
        boostDocument: (_id, _term, fields) => Array.isArray(fields?.titles) && fields.titles.length === 0 ? 1.5 : 1,
      },
    },
  };
}

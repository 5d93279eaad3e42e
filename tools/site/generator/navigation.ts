import type { DefaultTheme } from "vitepress";

/** Turns the headings and the lists of docs/README.md into the sidebar. */
export function sidebarOf(index: string): DefaultTheme.SidebarItem[] {
  const parts: DefaultTheme.SidebarItem[] = [];
  let items: DefaultTheme.SidebarItem[] = [];
  for (const [, level, heading, title, page] of index.matchAll(/^(###?) (.+)|^- \[(.+?)\]\((?:\.\/)?(\S+)\.md\)/gm)) {
    if (heading === undefined) {
      items.push({ text: title, link: `/docs/${page}` });
      continue;
    }
    items = [];
    const siblings = level === "##" ? parts : parts.at(-1)?.items;
    siblings?.push({ text: heading, items, collapsed: heading !== "Guides" });
  }
  return parts;
}

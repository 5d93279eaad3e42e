/** Checks the links, anchors and resources of a built site: `check_links.ts DIRECTORY BASE [FILE THAT WAS LEFT OUT...]`. */
import { existsSync, globSync } from "node:fs";
import { Parser } from "htmlparser2";

interface Link {
  readonly page: string;
  readonly address: string;
  /** Whether the browser loads it without a click. */
  readonly isResource: boolean;
}

const [directory = ".", base = "/", ...leftOut] = Deno.args;
const origin = "https://site.invalid";
const anchors = new Set<string>();
const links: Link[] = [];

function problemOf({ page, address, isResource }: Link): string | null {
  const url = new URL(address, origin + base + page);
  if (url.origin !== origin) return isResource && url.protocol !== "data:" ? "is loaded from another site" : null;
  if (!url.pathname.startsWith(base)) return "is outside the base path";
  const file = decodeURIComponent(url.pathname).replace(/\/$/, "/index.html").slice(base.length);
  if (leftOut.includes(file)) return null;
  if (!existsSync(`${directory}/${file}`)) return "does not exist";
  // The demo keeps its state in the fragment.
  if (url.hash === "" || file === "demo/index.html") return null;
  return anchors.has(file + decodeURIComponent(url.hash)) ? null : "names no anchor";
}

const pages = globSync("**/*.html", { cwd: directory });
for (const page of pages) {
  new Parser({
    onopentag(tag, { id, href, src }) {
      if (id !== undefined) anchors.add(`${page}#${id}`);
      const address = href ?? src;
      if (address !== undefined) links.push({ page, address, isResource: tag !== "a" });
    },
  }).end(Deno.readTextFileSync(`${directory}/${page}`));
}
for (const link of links) {
  const problem = problemOf(link);
  if (problem === null) continue;
  console.error(`${link.page}: ${link.address} ${problem}`);
  Deno.exitCode = 1;
}
console.log(`checked ${links.length} links in ${pages.length} pages`);

import { existsSync } from "node:fs";
import { dirname, extname, join, relative } from "node:path";

const picture = /\.(png|svg)$/;
/** This matches code too, so that what looks like a link inside it is passed over. */
const codeOrLink = /^```[^]*?^```|`[^`\n]*`|\]\((?![a-z]+:|\/)([^)#\s]+)/gm;

/**
 * Returns the generator's input by path: the files `first` and everything that they link, directly or not. A linked
 * example or directory becomes a page, so that the site needs no repository to point to.
 * @throws {Error} if a link leads to no file below `root`
 */
export function collectPages(root: string, first: readonly string[]): Map<string, string | Uint8Array> {
  const pages = new Map<string, string | Uint8Array>();
  const reached = new Set(first);
  for (const path of reached) {
    if (picture.test(path)) {
      pages.set(path, Deno.readFileSync(join(root, path)));
      continue;
    }
    const text = markdownOf(root, path).replace(codeOrLink, (match, link?: string) => {
      if (link === undefined) return match;
      const target = join(dirname(path), link).replace(/\/$/, "");
      if (target.startsWith("..") || !existsSync(join(root, target))) throw new Error(`${path}: broken link ${link}`);
      reached.add(target);
      return `](./${relative(dirname(pagePath(path)), pagePath(target))}`;
    });
    pages.set(pagePath(path), text);
  }
  return pages;
}

/** Dots are replaced, since the generator would skip a hidden file, and take a link to `a.yaml` for a download. */
function pagePath(path: string): string {
  return path.endsWith(".md") || picture.test(path) ? path : `${path.replaceAll(".", "-")}.md`;
}

function markdownOf(root: string, path: string): string {
  const file = join(root, path);
  if (Deno.statSync(file).isDirectory) {
    const names = [...Deno.readDirSync(file)].map(({ name }) => name).filter((name) => !name.startsWith(".")).sort();
    const items = names.map((name) => `- [${name}](${relative(dirname(path), join(path, name))})`);
    return `# ${path}\n\n${items.join("\n")}\n`;
  }
  const text = Deno.readTextFileSync(file);
  if (path.endsWith(".md")) return text;
  const fence = "`".repeat(5);
  return `# ${path}\n\n${fence}${extname(path) === ".yaml" ? "yaml" : "text"}\n${text.trimEnd()}\n${fence}\n`;
}

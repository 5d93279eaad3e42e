import { readdirSync, statSync } from "node:fs";
import { dirname, join } from "node:path/posix";
import { pageDirectory } from "../../cluster/dashboard_page.ts";

/**
 * The dashboard's page as the package holds it: its sources, which are bundled where they are used. What they import from
 * the rest of the program is JavaScript there.
 */
export function packedPage(root: string): { files: Map<string, string>; imported: Set<string> } {
  const [files, imported] = [new Map<string, string>(), new Set<string>()];
  for (const name of readdirSync(`${root}/${pageDirectory}`, { recursive: true, encoding: "utf8" })) {
    const path = join(pageDirectory, name);
    if (!statSync(`${root}/${path}`).isFile()) continue;
    const source = Deno.readTextFileSync(`${root}/${path}`);
    files.set(
      path,
      source.replaceAll(/^import (?!type )[^;]*? from "(\.[^"]+\.ts)";/gm, (statement, relative) => {
        const target = join(dirname(path), relative);
        if (target.startsWith(`${pageDirectory}/`)) return statement;
        imported.add(target);
        return statement.replace(/ts";$/, 'js";');
      }),
    );
  }
  return { files, imported };
}

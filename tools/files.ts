/**
 * Separate Deno projects, so that their dependencies are downloaded only when needed (ADR 47). `deno task` downloads
 * every package of the root's lock file before it runs anything, whatever the task imports.
 */
export const sideProjects: readonly string[] = [
  "addons/dashboard/page",
  "asm/compiler",
  "tests/browser",
  "tests/client_node",
  "tools/package/declarations",
  "tools/site/generator",
];

/**
 * Repo-relative paths of the TypeScript files under `root`, sorted; hidden directories, test data, node_modules, dist and
 * {@linkcode sideProjects} left out.
 */
export function sourceFiles(root: string): string[] {
  const found: string[] = [];
  function walk(directory: string): void {
    for (const entry of Deno.readDirSync(`${root}/${directory}`)) {
      if (entry.name.startsWith(".") || entry.name === "node_modules" || entry.name === "testdata") continue;
      const path = directory === "" ? entry.name : `${directory}/${entry.name}`;
      if (path === "dist" || sideProjects.includes(path)) continue;
      if (entry.isDirectory) walk(path);
      else if (entry.isFile && entry.name.endsWith(".ts") && !entry.name.endsWith(".d.ts")) found.push(path);
    }
  }
  walk("");
  return found.sort();
}

export function repositoryRoot(): string {
  return new URL("..", import.meta.url).pathname.replace(/\/$/, "");
}

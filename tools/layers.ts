/**
 * Fails on any import that tools/import_rules.ts forbids, and on import cycles: `deno run -A tools/layers.ts [repository]`.
 * Reads the module graph that Deno itself resolves, types and dynamic imports included.
 */
import { isRecord, items } from "../base/json.ts";
import { hostImportChains } from "./browser_imports.ts";
import { fileCycles, folderCycles } from "./circles.ts";
import { doubledTypeNames } from "./experiments_packages.ts";
import { repositoryRoot, sourceFiles } from "./files.ts";
import { linuxOnlyImportChains } from "./linux_only.ts";
import { type Edge, isTest, violatedImportRule } from "./import_rules.ts";

export interface Violation extends Edge {
  readonly rule: string;
}

/** The specifier a dependency resolves to; packages keep their name. */
function targetOf(dependency: Record<string, unknown>): string | null {
  if (typeof dependency.npmPackage === "string") return `npm:${dependency.npmPackage}`;
  for (const side of [dependency.code, dependency.type]) {
    if (isRecord(side) && typeof side.specifier === "string") return side.specifier;
  }
  return null;
}

/** The edges of a `deno info --json` graph that begin in `root`, repo-relative. Throws when an import does not resolve. */
export function edgesOf(info: unknown, root: string): Edge[] {
  const base = `file://${root}/`;
  const edges: Edge[] = [];
  for (const module of items(isRecord(info) ? info.modules : null)) {
    if (!isRecord(module) || typeof module.specifier !== "string" || !module.specifier.startsWith(base)) continue;
    if (typeof module.error === "string") throw new Error(`${module.specifier}: ${module.error}`);
    const from = module.specifier.slice(base.length);
    for (const dependency of items(module.dependencies)) {
      if (!isRecord(dependency)) continue;
      const to = targetOf(dependency);
      if (to === null) throw new Error(`${from}: cannot resolve ${String(dependency.specifier)}`);
      const typeOnly = dependency.code === undefined && dependency.type !== undefined;
      const dynamic = dependency.isDynamic === true;
      edges.push({
        from,
        to: to.startsWith(base) ? to.slice(base.length) : to,
        ...(typeOnly ? { typeOnly } : {}),
        ...(dynamic ? { dynamic } : {}),
      });
    }
  }
  return edges;
}

export function violations(edges: readonly Edge[]): Violation[] {
  const found: Violation[] = [];
  for (const edge of edges) {
    const rule = violatedImportRule(edge);
    if (rule !== null) found.push({ ...edge, rule });
  }
  return found;
}

/** Returns the module graph of these files under `root`, using a temporary module that imports them all. */
export async function readGraph(root: string, files: readonly string[] = sourceFiles(root)): Promise<unknown> {
  const all = await Deno.makeTempFile({ prefix: "layers-", suffix: ".ts" });
  try {
    const imports = files.map((path) => `import ${JSON.stringify(`file://${root}/${path}`)};`);
    await Deno.writeTextFile(all, imports.join("\n"));
    const config = `${root}/deno.json`;
    const hasConfig = await Deno.stat(config).then(() => true, () => false);
    const args = ["info", "--json", ...(hasConfig ? ["--config", config] : ["--no-config"]), "--no-lock", all];
    const output = await new Deno.Command(Deno.execPath(), { args, stdout: "piped", stderr: "piped" }).output();
    if (!output.success) throw new Error(`deno info failed: ${new TextDecoder().decode(output.stderr)}`);
    return JSON.parse(new TextDecoder().decode(output.stdout));
  } finally {
    await Deno.remove(all);
  }
}

if (import.meta.main) {
  const root = await Deno.realPath(Deno.args[0] ?? repositoryRoot());
  const edges = edgesOf(await readGraph(root), root);
  const found = violations(edges);
  for (const { from, to, rule } of found) console.error(`${from} imports ${to}: ${rule}`);
  const cycles = [...folderCycles(edges), ...fileCycles(edges)];
  for (const { folders, imports } of cycles) {
    console.error(
      `${
        folders.every((each) => each.endsWith(".ts")) ? "files" : "folders of a package"
      } import each other in a circle: ${folders.join(" -> ")}`,
    );
    for (const { from, to } of imports) console.error(`  ${from} imports ${to}`);
  }
  const linuxOnlyPaths = linuxOnlyImportChains(edges);
  for (const path of linuxOnlyPaths) {
    console.error(`only Linux could start this: ${path.join(" -> ")}; load it with await import()`);
  }
  const hostPaths = hostImportChains(edges, (path) => Deno.readTextFileSync(`${root}/${path}`));
  for (const path of hostPaths) {
    console.error(`no browser could run this: ${path.join(" -> ")}; import a package's portable.ts, or pass it in`);
  }
  const ofExperiments = sourceFiles(root).filter((path) => path.startsWith("experiments/") && !isTest(path));
  const doubled = doubledTypeNames(
    new Map(ofExperiments.map((path) => [path, Deno.readTextFileSync(`${root}/${path}`)])),
  );
  for (const [name, paths] of doubled) {
    console.error(`${paths.join(" and ")} export a type ${name}: rename all but one`);
  }
  console.log(`layers: ${edges.length} imports, ${found.length} forbidden, ${cycles.length} circles`);
  if (found.length + cycles.length + linuxOnlyPaths.length + hostPaths.length + doubled.size > 0) Deno.exit(1);
}

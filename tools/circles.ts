import { type Edge, isTest } from "./import_rules.ts";

/** A cycle between folders of a package. `folders` repeats the first at the end; `imports` has one edge per step. */
export interface ImportCycle {
  readonly folders: readonly string[];
  readonly imports: readonly Edge[];
}

/**
 * Returns the two folders that an import connects, at the point where the paths diverge, or null if there are none. A
 * file directly in a package counts as a folder. At deeper levels, only imports between two subfolders count.
 */
function foldersOf({ from, to }: Edge): readonly [string, string] | null {
  const a = from.split("/");
  const b = to.split("/");
  let depth = 0;
  while (a[depth] === b[depth]) depth++;
  const isFolder = (path: readonly string[]) => path.length > depth + 1;
  if (depth === 0 || (depth > 1 && !(isFolder(a) && isFolder(b)))) return null;
  return [a.slice(0, depth + 1).join("/"), b.slice(0, depth + 1).join("/")];
}

/** Returns each folder's shortest cycle once. Type-only imports are erased, so they cannot affect load order. */
export function folderCycles(edges: readonly Edge[]): ImportCycle[] {
  return cyclesAmong(edges.filter(({ typeOnly }) => typeOnly !== true), foldersOf);
}

/** Returns the import cycles between files, including type-only and dynamic imports. */
export function fileCycles(edges: readonly Edge[]): ImportCycle[] {
  return cyclesAmong(edges, ({ from, to }) => [from, to]);
}

function cyclesAmong(edges: readonly Edge[], endsOf: (edge: Edge) => readonly [string, string] | null): ImportCycle[] {
  const graph = new Map<string, Map<string, Edge>>();
  for (const edge of edges) {
    const joined = edge.from === edge.to ? null : endsOf(edge);
    if (joined === null || isTest(edge.from) || isTest(edge.to)) continue;
    const [from, to] = joined;
    const targets = graph.get(from) ?? new Map<string, Edge>();
    if (!targets.has(to)) targets.set(to, edge);
    graph.set(from, targets);
  }
  const found = new Map<string, ImportCycle>();
  for (const start of [...graph.keys()].sort()) {
    const imports = shortestCycle(graph, start);
    if (imports === null) continue;
    const folders = [...imports.map((edge) => endsOf(edge)?.[0] ?? ""), start];
    const name = folders.slice(1).sort().join();
    if (!found.has(name)) found.set(name, { folders, imports });
  }
  return [...found.values()];
}

function shortestCycle(graph: ReadonlyMap<string, ReadonlyMap<string, Edge>>, start: string): Edge[] | null {
  const paths = new Map<string, Edge[]>([[start, []]]);
  for (const [folder, path] of paths) {
    for (const [to, edge] of graph.get(folder) ?? []) {
      if (to === start) return [...path, edge];
      // Map iteration visits entries added during the loop, which makes this a breadth-first search.
      if (!paths.has(to)) paths.set(to, [...path, edge]);
    }
  }
  return null;
}

import { type Edge, isTest } from "./import_rules.ts";

/** Folders of one package that import each other in a circle, the first one again at the end, with a file's import a step. */
export interface Circle {
  readonly folders: readonly string[];
  readonly imports: readonly Edge[];
}

/**
 * The folders that an import joins: where the paths of the two files diverge. A file beside the folders of a package stands for
 * itself; deeper down files of one folder may know each other. Null: it joins no two.
 */
function foldersOf({ from, to }: Edge): readonly [string, string] | null {
  const [a, b] = [from.split("/"), to.split("/")];
  let depth = 0;
  while (a[depth] === b[depth]) depth++;
  const isFolder = (path: readonly string[]) => path.length > depth + 1;
  if (depth === 0 || (depth > 1 && !(isFolder(a) && isFolder(b)))) return null;
  return [a.slice(0, depth + 1).join("/"), b.slice(0, depth + 1).join("/")];
}

/**
 * The shortest circle through each folder that is in one, each circle once. What is imported for its types alone does not
 * count: it is gone when the program runs, so nothing is loaded before what it needs, and two folders that hand each other
 * objects may name them.
 */
export function circles(edges: readonly Edge[]): Circle[] {
  return circlesAmong(edges.filter(({ typeOnly }) => typeOnly !== true), foldersOf);
}

/** Files that import each other in a circle, type imports and dynamic imports included. */
export function fileCircles(edges: readonly Edge[]): Circle[] {
  return circlesAmong(edges, ({ from, to }) => [from, to]);
}

function circlesAmong(edges: readonly Edge[], endsOf: (edge: Edge) => readonly [string, string] | null): Circle[] {
  const graph = new Map<string, Map<string, Edge>>();
  for (const edge of edges) {
    const joined = edge.from === edge.to ? null : endsOf(edge);
    if (joined === null || isTest(edge.from) || isTest(edge.to)) continue;
    const [from, to] = joined;
    const targets = graph.get(from) ?? new Map<string, Edge>();
    if (!targets.has(to)) targets.set(to, edge);
    graph.set(from, targets);
  }
  const found = new Map<string, Circle>();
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
      // A Map goes on with what is added while it is read: nearest first.
      if (!paths.has(to)) paths.set(to, [...path, edge]);
    }
  }
  return null;
}

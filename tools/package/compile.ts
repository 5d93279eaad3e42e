import { stripTypeScriptTypes } from "node:module";
import type { Edge } from "../import_rules.ts";

/** Returns `roots` and all repository files that they import transitively at run time. */
export function filesOf(roots: readonly string[], edges: readonly Edge[]): string[] {
  const imports = Map.groupBy(
    edges.filter(({ to, typeOnly }) => typeOnly !== true && !/^\w+:/.test(to)),
    (edge) => edge.from,
  );
  const found = new Set(roots);
  for (const file of found) for (const { to } of imports.get(file) ?? []) found.add(to);
  return [...found].sort();
}

/** Strips the types from a module but preserves positions, so that stack traces match the source. */
export function stripTypes(source: string): string {
  const lines = source.split("\n");
  return rewriteImportsToJs(stripTypeScriptTypes(source)).split("\n")
    // Trim the blanks that stripping left. Whitespace that already ended a line may be inside a string.
    .map((line, i) => /\s$/.test(lines[i] ?? "") ? line : line.trimEnd())
    .join("\n");
}

export function rewriteImportsToJs(code: string): string {
  return code.replaceAll(/\b(from\s*|import\s*\(?\s*)(["'])(\.{1,2}\/[^"'\n]+)\.ts\2/g, "$1$2$3.js$2");
}

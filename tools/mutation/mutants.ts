/** A mutant is one changed operator. This module lists the possible ones, and writes the sources that contain them. */
import { fileURLToPath } from "node:url";
import { run } from "../../tests/e2e/harness.ts";
import type { Site } from "./operators_plugin.ts";

export interface Mutant extends Site {
  /** The index in the result of {@linkcode listMutants}. */
  readonly id: number;
  readonly file: string;
  /** The unchanged text of the file. */
  readonly source: string;
  /** FILE:LINE:COLUMN. */
  readonly position: string;
}

/** Texts that replace files, by their paths in the repository. */
export type Sources = ReadonlyMap<string, string>;

export interface Edit {
  readonly offset: number;
  readonly original: string;
  readonly replacement: string;
}

interface LintOutput {
  readonly diagnostics: readonly { readonly filename: string; readonly code: string; readonly message: string }[];
  readonly errors: readonly { readonly message: string }[];
}

const lintTimeoutMs = 600_000;

/** Returns false for tests, their fixtures, the shared contract tests, Raft's test harness and generated code. */
export function isProductCode(file: string): boolean {
  return !/(_test|[/_]testing|\/contract|raft\/_\w+)\.ts$|(^|\/)(test_|(tests|testing|gen)\/)/.test(file);
}

export function lineOf(source: string, offset: number): number {
  return source.slice(0, offset).split("\n").length;
}

export async function listMutants(root: string, files: readonly string[], scratch: string): Promise<Mutant[]> {
  const config = `${scratch}/lint.json`;
  const lint = { plugins: [import.meta.resolve("./operators_plugin.ts")], rules: { tags: [] } };
  await Deno.writeTextFile(config, JSON.stringify({ lint }));
  const args = ["lint", "--json", `--config=${config}`, ...files];
  const { stdout, stderr } = await run(Deno.execPath(), args, { cwd: root, timeoutMs: lintTimeoutMs });
  if (stdout === "") throw new Error(`Cannot parse the sources: ${stderr}`);
  const { diagnostics, errors }: LintOutput = JSON.parse(stdout);
  if (errors[0] !== undefined) throw new Error(`Cannot parse the sources: ${errors[0].message}`);
  const byPath = Map.groupBy(
    diagnostics.filter(({ code }) => code === "mutation/operators"),
    ({ filename }) => filename.startsWith("file:") ? fileURLToPath(filename) : filename,
  );
  const mutants: Mutant[] = [];
  for (const file of files) {
    const source = await Deno.readTextFile(`${root}/${file}`);
    const sites = (byPath.get(`${root}/${file}`) ?? []).map(({ message }): Site => JSON.parse(message));
    for (const site of sites.sort((a, b) => a.offset - b.offset)) {
      const position = `${file}:${lineOf(source, site.offset)}:${site.offset - source.lastIndexOf("\n", site.offset)}`;
      if (!source.startsWith(site.original, site.offset)) {
        throw new Error(`There is no ${site.original} at ${position}`);
      }
      mutants.push({ ...site, id: mutants.length, file, source, position });
    }
  }
  return mutants;
}

/** The spaces keep the new operator from joining its neighbours, as it would in `a+-1` and `return!a`. */
function operatorEdits({ offset, original, replacement }: Mutant): Edit[] {
  return [{ offset, original, replacement: ` ${replacement} ` }];
}

/** Returns the files of `mutants` with their changes, or with the edits that `editsOf` gives in their place. */
export function sourcesWith(mutants: readonly Mutant[], editsOf = operatorEdits): Sources {
  const sources = new Map<string, string>();
  for (const [file, own] of Map.groupBy(mutants, ({ file }) => file)) {
    let text = own[0]?.source ?? "";
    for (const { offset, original, replacement } of own.flatMap(editsOf).sort((a, b) => b.offset - a.offset)) {
      text = text.slice(0, offset) + replacement + text.slice(offset + original.length);
    }
    sources.set(file, text);
  }
  return sources;
}

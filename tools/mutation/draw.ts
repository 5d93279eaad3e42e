/** Draws mutants at random, and leaves out those that the type checker would catch without any test. */
import { pathToFileURL } from "node:url";
import { prng } from "../../base/prng.ts";
import { lineOf, type Mutant, sourcesWith } from "./mutants.ts";
import type { Sandbox } from "./sandbox.ts";

/** About a third of all mutants are ill-typed, so this many candidates nearly always suffice. */
const candidatesPerMutant = 3;
const typeCheckMsMax = 900_000;

/** Returns at most one mutant of each declaration, so that a type error or a test's failure belongs to one of them. */
function shuffledCandidates(mutants: readonly Mutant[], seed: number): Mutant[] {
  const random = prng(seed);
  const ranked = mutants.map((mutant) => ({ mutant, rank: random.next() })).sort((a, b) => a.rank - b.rank);
  const byDeclaration = Map.groupBy(ranked, ({ mutant }) => `${mutant.file}:${mutant.declaration[0]}`);
  return [...byDeclaration.values()].flatMap(([first]) => first?.mutant ?? []);
}

async function illTypedAmong(mutants: readonly Mutant[], root: string, sandbox: Sandbox): Promise<Set<Mutant>> {
  const sources = sourcesWith(mutants);
  const args = ["check", "--quiet", ...sources.keys()];
  const { success, output } = await sandbox({ args, sources, silenceMsMax: () => typeCheckMsMax });
  const errors = [...output.matchAll(/^TS\d+ \[ERROR\][^]*?^ +at (file:\S+):(\d+):\d+$/gm)];
  if (!success && errors.length === 0) throw new Error(`Cannot check the types:\n${output}`);
  const errorsByUrl = Map.groupBy(errors, ([, url]) => url);
  return new Set(
    mutants.filter(({ file, source, declaration: [start, end] }) =>
      errorsByUrl.get(pathToFileURL(`${root}/${file}`).href)
        ?.some(([, , line]) => lineOf(source, start) <= Number(line) && Number(line) <= lineOf(source, end))
    ),
  );
}

/** Draws up to `count` mutants of each group. A larger count with the same seed continues the same sequence. */
export async function draw(
  groups: readonly (readonly Mutant[])[],
  { seed, count, root }: { readonly seed: number; readonly count: number; readonly root: string },
  sandbox: Sandbox,
): Promise<Mutant[][]> {
  const candidates = groups.map((group) => shuffledCandidates(group, seed).slice(0, count * candidatesPerMutant));
  const illTyped = await illTypedAmong(candidates.flat(), root, sandbox);
  return candidates.map((group) => group.filter((mutant) => !illTyped.has(mutant)).slice(0, count));
}

/** Measures how many planted changes the tests catch. tests/README.md describes the method. */
import { sourceFiles } from "../files.ts";
import { isUnder, pathIn } from "../test_runner/select.ts";
import { runBaseline } from "./baseline.ts";
import { draw } from "./draw.ts";
import { isProductCode, lineOf, listMutants, type Mutant } from "./mutants.ts";
import { createSandbox } from "./sandbox.ts";
import { findCatchingTests } from "./search.ts";

export interface Options {
  readonly root: string;
  /** Folders and files to draw from, or the positions of single mutants. */
  readonly targets: readonly string[];
  readonly testFiles: readonly string[];
  readonly seed: number;
  readonly count: number;
  readonly processes: number;
  readonly signal: AbortSignal;
  readonly log: (line: string) => void;
}

export interface Outcome {
  readonly position: string;
  /** The line of code, with the change as `[old → new]`. */
  readonly change: string;
  readonly result: "caught" | "survived" | "not reached";
  readonly caughtBy: string | null;
}

export interface TargetReport {
  readonly target: string;
  /** The outcomes are in the order of the draw. */
  readonly outcomes: readonly Outcome[];
  readonly operatorCount: number;
  /** The positions of all operators, drawn or not, that no test evaluates. */
  readonly unreached: readonly string[];
}

export interface Report {
  readonly targets: readonly TargetReport[];
  readonly tests: { readonly used: number; readonly skipped: number; readonly failing: readonly string[] };
}

const lineAndColumn = /:\d+:\d+$/;

function changeOf({ source, offset, original, replacement }: Mutant): string {
  const marked = `${source.slice(0, offset)}[${original} → ${replacement}]${source.slice(offset + original.length)}`;
  return marked.split("\n")[lineOf(source, offset) - 1]?.trim() ?? "";
}

export async function measure(options: Options, scratch: string): Promise<Report> {
  const { root, signal, log } = options;
  const targets = options.targets.map((target) => pathIn(root, target));
  const files = sourceFiles(root)
    .filter((file) =>
      isProductCode(file) && targets.some((target) => isUnder(file, target.replace(lineAndColumn, "")))
    );
  const mutants = files.length === 0 ? [] : await listMutants(root, files, scratch);
  const groups = targets.map((target) => {
    const group = mutants.filter(({ file, position }) => position === target || isUnder(file, target));
    if (group.length > 0) return group;
    throw new Error(
      `There is no operator to change in ${target}. ` +
        "A target is a subfolder or a file of product code, or the FILE:LINE:COLUMN at which an operator starts.",
    );
  });
  if (new Set(groups.flat()).size < groups.flat().length) throw new Error("The targets overlap");
  const sandbox = await createSandbox(root, scratch, signal);
  const isReplay = targets.every((target) => lineAndColumn.test(target));
  const drawnGroups = isReplay ? groups : await draw(groups, options, sandbox);
  const drawn = drawnGroups.flat();
  for (const mutant of drawn) log(`drawn: ${mutant.position}  ${changeOf(mutant)}`);

  const { tests, failures, skippedCount, reached } = await runBaseline(sandbox, { ...options, mutants, drawn });
  if (tests.length === 0) throw new Error("No test passes without a mutant");
  const caught = await findCatchingTests(sandbox, { ...options, tests, drawn });

  function outcomeOf(mutant: Mutant): Outcome {
    const described = { position: mutant.position, change: changeOf(mutant) };
    const test = caught.get(mutant);
    if (test !== undefined) return { ...described, result: "caught", caughtBy: `${test.file}: ${test.name}` };
    const isReached = tests.some(({ reaches }) => reaches.has(mutant.id));
    return { ...described, result: isReached ? "survived" : "not reached", caughtBy: null };
  }
  return {
    targets: groups.map((group, i) => ({
      target: targets[i] ?? "",
      outcomes: drawnGroups[i]?.map(outcomeOf) ?? [],
      operatorCount: group.length,
      unreached: group.filter(({ id }) => !reached.has(id)).map(({ position }) => position),
    })),
    tests: { used: tests.length, skipped: skippedCount, failing: failures },
  };
}

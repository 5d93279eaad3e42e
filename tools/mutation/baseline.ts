/** Runs all tests on unchanged code with probes, to learn which tests pass and which mutants each of them reaches. */
import { mapLimit } from "../../platform/async/semaphore.ts";
import { planJobs } from "../test_runner/plan.ts";
import { reachedFlags } from "./load_tests.ts";
import { type Mutant, type Sources, sourcesWith } from "./mutants.ts";
import type { Sandbox } from "./sandbox.ts";
import { journalPath, runTestProcess, type TestResults } from "./test_process.ts";

export interface Test {
  readonly key: string;
  readonly name: string;
  readonly file: string;
  /** The tests of one job of the test runner can share a process. */
  readonly job: string;
  tookMs: number;
  /** The IDs of the drawn mutants whose expressions the test, or the loading of its job, evaluates. */
  readonly reaches: Set<number>;
}

export interface Baseline {
  /** The tests that pass, in their order within each job. */
  readonly tests: readonly Test[];
  /** The tests that fail without a mutant, and the jobs that ended early. */
  readonly failures: readonly string[];
  readonly skippedCount: number;
  /** The IDs of all mutants, drawn or not, whose expressions were evaluated. */
  readonly reached: ReadonlySet<number>;
}

const testMsMax = 300_000;
/** A page embeds the source text of the function in such a file, so a probe there would change the page. */
const embeddedScript = /[a-z]_script\.ts$/;

/** Each file gets its own copy of the probe, so that it also works in bundles, workers and child processes. */
function sourcesWithProbes(mutants: readonly Mutant[]): Sources {
  const probe = `
function probeMutant(id) {
  const reached = globalThis.${reachedFlags} ??= new Uint8Array(${mutants.length});
  if (reached[id] === 1) return;
  reached[id] = 1;
  try {
    Deno.writeTextFileSync("${journalPath}", id + "\\n", { append: true });
  } catch {
    // A browser or a process without permissions cannot report, so its code counts as not reached.
  }
}
`;
  const probed = mutants.filter(({ file }) => !embeddedScript.test(file));
  const sources = sourcesWith(probed, ({ id, expression: [start, end] }) => [
    { offset: start, original: "", replacement: `(probeMutant(${id}), ` },
    { offset: end, original: "", replacement: ")" },
  ]);
  return new Map([...sources].map(([file, text]) => [file, text + probe]));
}

function startedTestsOf(job: string, { journal }: TestResults, drawnIds: ReadonlySet<number>): Test[] {
  const tests: Test[] = [];
  const reachedByLoading = new Set<number>();
  for (const entry of journal) {
    const running = tests.at(-1);
    if (typeof entry === "number") {
      if (drawnIds.has(entry)) (running?.reaches ?? reachedByLoading).add(entry);
    } else if ("key" in entry) {
      tests.push({
        ...entry,
        file: entry.key.replace(/#\d+$/, ""),
        job,
        tookMs: 0,
        reaches: new Set(reachedByLoading),
      });
    } else if (running !== undefined) running.tookMs = entry.tookMs;
  }
  return tests;
}

export interface BaselineOptions {
  readonly testFiles: readonly string[];
  readonly mutants: readonly Mutant[];
  readonly drawn: readonly Mutant[];
  readonly processes: number;
  readonly log: (line: string) => void;
}

export async function runBaseline(
  sandbox: Sandbox,
  { testFiles, mutants, drawn, processes, log }: BaselineOptions,
): Promise<Baseline> {
  const sources = sourcesWithProbes(mutants);
  const drawnIds = drawn.map(({ id }) => id);
  const jobs = await mapLimit(planJobs(testFiles, false), processes, async ({ name, files }) => {
    const results = await runTestProcess(sandbox, { files, keys: null, drawnIds, sources, timeoutMs: () => testMsMax });
    const started = startedTestsOf(name, results, new Set(drawnIds));
    const failures = [...results.failed];
    const endedEarly = !/^1\.\.\d+$/m.test(results.output) || results.output.includes("(uncaught error)");
    const last = started.at(-1);
    if (endedEarly) failures.push(`${name} ended early${last ? `; its last test was ${last.file}: ${last.name}` : ""}`);
    log(`${name}: without a mutant, ${results.passed.size} tests pass and ${failures.length} fail`);
    if (!results.success) log(results.output.replace(/^\s*(ok|#|1\.\.).*\n/gm, "").trimEnd());
    return { ...results, failures, tests: started.filter(({ key }) => results.passed.has(key)) };
  });
  return {
    tests: jobs.flatMap(({ tests }) => tests),
    failures: jobs.flatMap(({ failures }) => failures),
    skippedCount: jobs.reduce((sum, { skippedCount }) => sum + skippedCount, 0),
    reached: new Set(jobs.flatMap(({ journal }) => journal.filter((entry) => typeof entry === "number"))),
  };
}

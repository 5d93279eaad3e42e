/** Runs tests in one process of the sandbox, and reads its results. */
import type { JournalEntry, LoadPlan } from "./load_tests.ts";
import type { Sources } from "./mutants.ts";
import { runDirectory, type Sandbox } from "./sandbox.ts";

/** `confinedTest` in cluster/testing.ts names this path too, so that its tests may write it. */
export const journalPath = `${runDirectory}/journal`;

export interface TestProcess extends Omit<LoadPlan, "journalPath"> {
  readonly sources: Sources;
  /** Returns the time limit of the test that follows those that have passed. */
  readonly timeoutMs: (passed: ReadonlySet<string>) => number;
}

export interface TestResults {
  readonly success: boolean;
  /** The keys of the tests that passed. */
  readonly passed: ReadonlySet<string>;
  /** `FILE: NAME` for each test that failed. */
  readonly failed: readonly string[];
  readonly skippedCount: number;
  readonly journal: readonly JournalEntry[];
  readonly output: string;
}

function passedIn(output: string): Set<string> {
  return new Set(
    [...output.matchAll(/^ok \d+ - (\S+?)\\?#(\d+) (?!.*# SKIP$)/gm)].map(([, file, n]) => `${file}#${n}`),
  );
}

/** A run of chosen tests ends at the first failure. */
export async function runTestProcess(
  sandbox: Sandbox,
  { sources, timeoutMs, ...selection }: TestProcess,
): Promise<TestResults> {
  const plan: LoadPlan = { ...selection, journalPath };
  const { success, output, journal } = await sandbox({
    args: [
      ...["test", "--allow-all", "--no-check", "--quiet", "--unstable-net", "--reporter=tap", "--config=deno.json"],
      ...plan.keys === null ? [] : ["--fail-fast"],
      `${runDirectory}/entry.js`,
    ],
    sources,
    entry: `import { loadTests } from ${JSON.stringify(import.meta.resolve("./load_tests.ts"))};
await loadTests(${JSON.stringify(plan)});`,
    silenceMsMax: (text) => timeoutMs(passedIn(text)),
  });
  return {
    success,
    passed: passedIn(output),
    failed: [...output.matchAll(/^not ok \d+ - (\S+?)\\?#\d+ (.*)/gm)].map(([, file, name]) => `${file}: ${name}`),
    skippedCount: output.match(/^ok .*# SKIP$/gm)?.length ?? 0,
    journal: journal.split("\n").slice(0, -1).map((line): JournalEntry => JSON.parse(line)),
    output,
  };
}

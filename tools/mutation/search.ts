/**
 * Looks for a test that catches each mutant. Most are caught by a few cheap tests near them. The rest are planted
 * together and bisected at each failure, so that they cost about one run of all tests instead of one run each.
 */
import { must } from "../../base/assert.ts";
import { mapLimit } from "../../platform/async/semaphore.ts";
import type { Test } from "./baseline.ts";
import { type Mutant, type Sources, sourcesWith } from "./mutants.ts";
import type { Sandbox } from "./sandbox.ts";
import { runTestProcess } from "./test_process.ts";

/** The tests that each mutant meets alone take about this long. */
const nearbyTestsMs = 3_000;
/** A test hangs if it exceeds its usual time by this factor, plus the time for loading modules on a busy machine. */
const slowdownMax = 4;
const loadingMsMax = 45_000;

function sharedPrefixLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

function nearbyTests({ id, file }: Mutant, tests: readonly Test[]): Test[] {
  const ranked = tests.filter(({ reaches }) => reaches.has(id))
    .sort((a, b) => sharedPrefixLength(b.file, file) - sharedPrefixLength(a.file, file) || a.tookMs - b.tookMs);
  const chosen = new Set<Test>();
  let totalMs = 0;
  for (const test of ranked) {
    if (test.job !== ranked[0]?.job || totalMs + test.tookMs > nearbyTestsMs) continue;
    totalMs += test.tookMs;
    chosen.add(test);
  }
  return tests.filter((test) => chosen.has(test));
}

export interface SearchOptions {
  readonly tests: readonly Test[];
  readonly drawn: readonly Mutant[];
  readonly processes: number;
  readonly log: (line: string) => void;
}

/** A test catches a mutant if it fails or hangs with it alone, passes without it, and then fails with it again. */
export async function findCatchingTests(
  sandbox: Sandbox,
  { tests, drawn, processes, log }: SearchOptions,
): Promise<Map<Mutant, Test>> {
  const caught = new Map<Mutant, Test>();

  /** @param chosen in the order in which they run */
  async function firstFailure(chosen: readonly Test[], sources: Sources): Promise<Test | undefined> {
    if (chosen.length === 0) return undefined;
    const nextAfter = (passed: ReadonlySet<string>) => chosen.find(({ key }) => !passed.has(key));
    const { passed } = await runTestProcess(sandbox, {
      files: [...new Set(chosen.map(({ file }) => file))],
      keys: chosen.map(({ key }) => key),
      drawnIds: [],
      sources,
      timeoutMs: (passed) => loadingMsMax + slowdownMax * (nextAfter(passed)?.tookMs ?? 0),
    });
    return nextAfter(passed);
  }

  async function fails(test: Test, sources: Sources): Promise<boolean> {
    return await firstFailure([test], sources) !== undefined;
  }

  /** Checks that a failure with the mutant alone was its doing. */
  async function confirm(test: Test, mutant: Mutant): Promise<void> {
    // The control mounts the text that the mutant was made from, in case the working tree has changed since.
    const unchanged = new Map([[mutant.file, mutant.source]]);
    if (await fails(test, unchanged) || !await fails(test, sourcesWith([mutant]))) {
      return log(`${mutant.position}: the failure of ${test.file} does not depend on it`);
    }
    caught.set(mutant, test);
    log(`${mutant.position} is caught by ${test.file}`);
  }

  /** @param suspects the mutants with which the test has just failed */
  async function bisect(test: Test, suspects: readonly Mutant[]): Promise<void> {
    if (suspects.length === 1) return await confirm(test, must(suspects[0], "there is one suspect"));
    const middle = Math.floor(suspects.length / 2);
    for (const half of [suspects.slice(0, middle), suspects.slice(middle)]) {
      if (half.length > 0 && await fails(test, sourcesWith(half))) await bisect(test, half);
    }
  }

  async function search(chosen: readonly Test[], mutants: readonly Mutant[]): Promise<void> {
    const suspectsOf = ({ reaches }: Test) => mutants.filter((mutant) => !caught.has(mutant) && reaches.has(mutant.id));
    for (let pending = chosen;;) {
      pending = pending.filter((test) => suspectsOf(test).length > 0);
      const planted = [...new Set(pending.flatMap(suspectsOf))];
      const failed = await firstFailure(pending, sourcesWith(planted));
      if (failed === undefined) return;
      const suspects = suspectsOf(failed);
      if (planted.length === 1 || await fails(failed, sourcesWith(suspects))) await bisect(failed, suspects);
      else log(`${failed.file}: "${failed.name}" has failed, but not again by itself`);
      pending = pending.slice(pending.indexOf(failed) + 1);
    }
  }

  await mapLimit(drawn, processes, (mutant) => search(nearbyTests(mutant, tests), [mutant]));
  // Jobs with short tests come first, because their failures are cheap to bisect.
  const meanMs = (job: readonly Test[]) => job.reduce((sum, { tookMs }) => sum + tookMs, 0) / job.length;
  const jobs = [...Map.groupBy(tests, ({ job }) => job)].sort(([, a], [, b]) => meanMs(a) - meanMs(b));
  await mapLimit(jobs, processes, ([name, own]) => {
    log(`${name}: trying the ${drawn.length - caught.size} mutants that are left`);
    return search(own, drawn);
  });
  return caught;
}

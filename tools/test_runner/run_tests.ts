/** Runs test files in parallel processes. plan.ts decides which may overlap. */
import { fetchedTool, helmTool, olderHelmTool } from "../../cli/npm_tools.ts";
import { buildPage } from "../../cluster/host/addons/dashboard_page.ts";
import { fetchDependencies } from "../../cluster/operations/control/dependencies.ts";
import { ownProgram } from "../../cluster/directory/program.ts";
import { unshareArgs } from "../../containers/testing/own_network.ts";
import { findKubectl, run } from "../../tests/e2e/harness.ts";
import { repositoryRoot } from "../files.ts";
import { type Job, mayStart, planJobs } from "./plan.ts";
import { type Counts, countsOf, failureOf, summaryOf } from "./report.ts";
import { runJob } from "./run_job.ts";
import { selectFiles } from "./select.ts";
import { fetchApiTypings } from "../../cluster/directory/api_typings.ts";

/** The tests that build the package need ten minutes on a busy machine. */
const timeoutMs = 900_000;
/** At its low priority, a CPU-bound file may get only a tenth of a core. */
const cpuBoundTimeoutMs = 1_800_000;
/** A job's files are listed individually only if they take at least this long. */
const notableSeconds = 3;
/** A run of more jobs than this ends with a list of so many, because CI may keep only the last lines. */
const slowestJobsListed = 15;

interface Outcome {
  readonly counts: Counts;
  readonly seconds: number;
}

/** Downloads what live tests need, which they cannot do from a network namespace. */
async function prefetch(jobs: readonly Job[]): Promise<void> {
  await fetchApiTypings(); // Otherwise a test that starts a cluster would leave the download running.
  const files = jobs.filter((job) => job.hasOwnNetwork).flatMap((job) => job.files);
  if (files.length === 0) return;
  await run(Deno.execPath(), ["cache", "--quiet", "cluster/main.ts", ...files], { timeoutMs });
  await Promise.all([fetchDependencies(ownProgram), findKubectl()]);
  if (files.includes("tests/soak/installation_test.ts")) {
    for (const tool of [helmTool, olderHelmTool]) await fetchedTool(tool);
  }
  if (files.some((file) => /^tests\/(long|soak)\//.test(file))) await buildPage();
  if (files.includes("tests/long/client_node_test.ts")) {
    const project = "tests/client_node";
    await run(Deno.execPath(), ["cache", "--quiet", `--config=${project}/deno.json`, `${project}/main.ts`], {
      timeoutMs,
    });
  }
}

async function runAndPrint(job: Job, signal: AbortSignal): Promise<Outcome> {
  const startedAt = performance.now();
  const fileTimeoutMs = job.kind === "cpuBound" ? cpuBoundTimeoutMs : timeoutMs;
  const { succeeded, output, secondsByFile } = await runJob(job, { root: repositoryRoot(), fileTimeoutMs, signal });
  const counts = countsOf(output, succeeded);
  const outcome = { counts, seconds: Math.round((performance.now() - startedAt) / 1000) };
  if (signal.aborted) return outcome;
  const time = String(outcome.seconds).padStart(4);
  console.log(`${succeeded ? "ok    " : "FAILED"} ${time} s  ${job.name} (${counts.passed} passed)`);
  for (const [file, seconds] of job.files.length > 1 ? secondsByFile : []) {
    if (seconds >= notableSeconds) console.log(`${seconds.toFixed(0).padStart(11)} s    ${file}`);
  }
  if (!succeeded) console.log(`${failureOf(output)}\n${await keepLog(job, output)}`);
  return outcome;
}

function printSlowest(outcomes: ReadonlyMap<Job, Outcome>): void {
  if (outcomes.size <= slowestJobsListed) return;
  const slowest = [...outcomes].sort(([, a], [, b]) => b.seconds - a.seconds).slice(0, slowestJobsListed);
  console.log(`slowest: ${slowest.map(([job, { seconds }]) => `${job.name} ${seconds} s`).join(", ")}`);
}

/** Saves a failed job's full output, since a rare failure may not recur. Returns a sentence with the file's path. */
async function keepLog(job: Job, output: string): Promise<string> {
  const directory = `${repositoryRoot()}/.cache/failed-tests`;
  const path = `${directory}/${job.name.replaceAll(/\W+/g, "-")}${Date.now()}.log`;
  return await Deno.mkdir(directory, { recursive: true }).then(() => Deno.writeTextFile(path, output))
    .then(() => `The whole output is in ${path}`, (error) => `The output could not be kept: ${error}`);
}

async function runAll(jobs: readonly Job[], cores: number, signal: AbortSignal): Promise<Map<Job, Outcome>> {
  const results = new Map<Job, Outcome>();
  const running = new Map<Job, Promise<void>>();
  const waiting = new Set(jobs);
  do {
    for (const job of signal.aborted ? [] : waiting) {
      if (!mayStart(job, [...running.keys()], cores)) continue;
      waiting.delete(job);
      running.set(
        job,
        runAndPrint(job, signal).then((outcome) => {
          results.set(job, outcome);
          running.delete(job);
        }),
      );
    }
    if (running.size > 0) await Promise.race(running.values());
  } while (running.size > 0 || waiting.size > 0 && !signal.aborted);
  return results;
}

/** Runs the tests that `args` select, and prints their results. @returns the exit code */
export async function runTests(args: readonly string[]): Promise<number> {
  // Only real root unshares: in a user namespace, the clusters would mistake an ordinary user for root.
  const canUnshareNetwork = Deno.uid() === 0 &&
    await run("unshare", unshareArgs("true")).then(({ code }) => code === 0, () => false);
  const { files, unknownPath } = selectFiles(args);
  if (unknownPath !== undefined) {
    console.error(`There are no tests in ${unknownPath}`);
    return 2;
  }
  if (files.length === 0) {
    console.error("--except leaves no test to run");
    return 2;
  }
  const jobs = planJobs(files, canUnshareNetwork);
  await prefetch(jobs);

  const interrupt = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const) Deno.addSignalListener(name, () => interrupt.abort());
  const cores = Math.max(1, Number(Deno.env.get("DENO_JOBS")) || navigator.hardwareConcurrency);
  const results = await runAll(jobs, cores, interrupt.signal);
  if (interrupt.signal.aborted) return 130;
  printSlowest(results);
  const countsByJob = new Map([...results].map(([job, { counts }]) => [job.name, counts]));
  console.log(summaryOf(countsByJob, performance.now() / 1000));
  return [...countsByJob.values()].some(({ failed }) => failed > 0) ? 1 : 0;
}

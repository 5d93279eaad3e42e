/**
 * Runs the same jobs under Deno and in browsers, fails if their results differ, and prints what each part has cost.
 * A browser's CPU time is that of all its processes, and its first row counts from the request for the worker.
 */
import process from "node:process";
import { isDeepStrictEqual } from "node:util";
import { buildWorker } from "../../../cluster/host/addons/mod.ts";
import { tableText } from "../../../experiments/report/text.ts";
import { CommandLine, refuse } from "../../kit/task.ts";
import { browserNames } from "./browsers.ts";
import { type Measured, runInBrowser } from "./in_browser.ts";
import { type Job, type Result, runJob } from "./job.ts";
import { jobNames, readJob } from "./scenarios.ts";

async function runInDeno(job: Job): Promise<Measured<Result>[]> {
  const results: Measured<Result>[] = [];
  let since = { cpu: process.cpuUsage(), wallMs: performance.now() };
  await runJob(job, (message) => {
    const { user, system } = process.cpuUsage(since.cpu);
    const wallSeconds = (performance.now() - since.wallMs) / 1_000;
    results.push({ message, cpuSeconds: (user + system) / 1e6, wallSeconds, loadedBytes: 0, memoryBytes: undefined });
    since = { cpu: process.cpuUsage(), wallMs: performance.now() };
  });
  return results;
}

function printTable(runtime: string, results: readonly Measured<Result>[]): void {
  const rows = results.map(({ message, cpuSeconds, wallSeconds, loadedBytes, memoryBytes }) => [
    message.name,
    "virtualMs" in message ? (message.virtualMs / 1_000).toFixed(1) : "",
    "traceHash" in message ? message.traceHash : "",
    cpuSeconds.toFixed(2),
    wallSeconds.toFixed(2),
    loadedBytes === 0 ? "" : (loadedBytes / 1e3).toFixed(0),
    memoryBytes === undefined ? "" : (memoryBytes / 1e6).toFixed(1),
  ]);
  const head = [runtime, "virtual s", "trace hash", "CPU s", "wall s", "gzipped kB", "memory MB"];
  console.log(`${tableText([head, ...rows], (column) => column > 0)}\n`);
}

function choose<T extends string>(what: string, given: readonly string[], known: readonly T[]): T[] {
  const unknown = given.find((name) => !known.some((each) => each === name));
  if (unknown === undefined) return known.filter((name) => given.includes(name));
  refuse(`There is no ${what} "${unknown}", but ${known.join(", ")}`);
}

const commandLine = new CommandLine("deno task soak:browsers [JOB...] [--browser NAME] [--seed N] [--workers N]");
const { values, positionals } = commandLine.flagsAndWords({
  browser: { type: "string", multiple: true, default: [...browserNames] },
  seed: { type: "string", default: "1" },
  workers: { type: "string", default: "3" },
});
const names = choose("job", positionals.length > 0 ? positionals : jobNames, jobNames);
const browsers = choose("browser", values.browser, browserNames);
const files = await buildWorker("tests/sim/browser/worker.ts");
const counts = { passed: 0, failed: 0 };
for (const name of names) {
  const job = await readJob(name, {
    seed: commandLine.wholeNumber("--seed", values.seed),
    workers: commandLine.wholeNumber("--workers", values.workers, 1),
  });
  const expected = await runInDeno(job);
  printTable(`${name} in Deno`, expected);
  for (const browser of browsers) {
    const found = await runInBrowser<Result>(browser, files, { job, measuresMemory: name === "hour" });
    printTable(`${name} in ${browser}`, found);
    const differing = expected.findIndex(({ message }, i) => !isDeepStrictEqual(message, found[i]?.message));
    if (differing >= 0) {
      console.log("Deno has", expected[differing]?.message, `${browser} has`, found[differing]?.message);
    }
    counts[differing < 0 ? "passed" : "failed"]++;
  }
}
console.log(`${counts.passed} passed, ${counts.failed} failed`);
Deno.exit(counts.failed === 0 ? 0 : 1);

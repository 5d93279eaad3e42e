/**
 * Checks that a benchmark of Volcano and Kueue measures them, and not Sauropod. The variables of their files in
 * examples/schedulers give the programs' paths. The arguments choose among the checks, and JOB_SEEDS sets the runs.
 */
import { loadavg } from "node:os";
import { prng } from "../../base/prng.ts";
import { alignColumns } from "../../base/text_table.ts";
import { CliError, exitCode, usageError } from "../../cluster/system/mod.ts";
import { type FinishedBenchRun, finishedRun } from "../../experiments/bench/analysis/run_result.ts";
import { summarize } from "../../experiments/bench/analysis/summary.ts";
import { readInput } from "../../experiments/bench/input/mod.ts";
import type { BenchWorkload } from "../../experiments/bench/input/workload.ts";
import { durationText } from "../../experiments/bench/report/tables.ts";
import { readSchedulerFile } from "../../experiments/bench/scheduler_file/read.ts";
import type { SchedulerFile } from "../../experiments/bench/scheduler_file/types.ts";
import { mean } from "../../experiments/report/statistics.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import { seedsOfVariable } from "../kit/seeds.ts";
import { upstreamPrograms } from "../long/upstream.ts";
import { onKubernetes, onSauropod, underFcfs } from "./runs.ts";

const seeds = seedsOfVariable("JOB_SEEDS", 5);

function exampleFile(name: string): Promise<SchedulerFile> {
  return readSchedulerFile(`${import.meta.dirname}/../../examples/schedulers/${name}.yaml`, []);
}

/** Each pod fills a node, so placement cannot matter. Kueue orders by timestamps of whole seconds, so arrivals are further apart. */
async function generatedWorkload(seed: number): Promise<BenchWorkload> {
  const random = prng(seed);
  const rows = Array.from({ length: 12 }, (_, i) => {
    const size = 1 + random.int(6);
    return `j${i},team-${random.int(3)},${size},${size},${1.5 * i},${2 + random.int(4)}`;
  });
  const input = await Deno.makeTempFile({ suffix: ".csv" });
  try {
    await Deno.writeTextFile(input, ["name,user,cpu,nodes,arrival,duration", ...rows].join("\n"));
    const { cases: [only] } = await readInput({ input, nodes: 8, nodeShape: { cpu: 1_000 } });
    if (only === undefined) throw new Error("The generated trace has no workload");
    return only.workloadFor(seed);
  } finally {
    await Deno.remove(input);
  }
}

const runners = { kubernetes: onKubernetes, sauropod: onSauropod, fcfs: underFcfs };

async function run(scheduler: keyof typeof runners, file: SchedulerFile, seed: number): Promise<FinishedBenchRun> {
  const workload = await generatedWorkload(seed);
  const recording = await runners[scheduler](workload, seed, file);
  const finished = finishedRun({ run: seed, workload: file.name, scheduler, seed }, recording, { mayLeavePods: false });
  const { problems, jobs } = finished.result;
  const title = `${file.name}, seed ${seed}, ${scheduler}`;
  if (problems.length > 0 || jobs === null) throw new Error(`${title}: ${problems.join("; ")}`);
  const stages = Array.from(finished.stagesMs, ([stage, values]) => `, ${stage} ${durationText(mean([...values]))}`);
  const times = `mean wait ${durationText(jobs.waitMs.mean ?? NaN)}, makespan ${durationText(jobs.makespanMs)}`;
  console.log(`${title}: ${times}${stages.join("")}, at load ${loadavg()[0]?.toFixed(1)}`);
  return finished;
}

/** Passes if the interval of each difference between the two control planes includes 0. */
async function agreesWithKubernetes(file: SchedulerFile): Promise<boolean> {
  const planes = ["kubernetes", "sauropod"] as const;
  const runs: FinishedBenchRun[] = [];
  for (const seed of seeds) {
    for (const plane of seed % 2 === 0 ? planes.toReversed() : planes) runs.push(await run(plane, file, seed));
  }
  const figures = ["mean wait", "longest wait", "makespan"];
  const found = summarize(runs, planes).comparisons.filter(({ figure }) => figures.includes(figure));
  const rows = found.map((
    { figure, mean, interval },
  ) => [figure, durationText(mean), interval?.map(durationText).join(" to ") ?? "-"]);
  console.log(
    alignColumns([[file.name, "Sauropod less Kubernetes", "95 % interval"], ...rows], { gap: "   " }).join("\n"),
  );
  return found.length === figures.length && found.every(({ interval, isShown }) => interval !== null && !isShown);
}

/** Returns the time of each job's admission, which its first pod shows. */
function admissionsMsOf({ jobs, stagesMs }: FinishedBenchRun): number[] {
  let row = 0;
  return Array.from(jobs?.pods ?? [], (pods, job) => {
    const atMs = Number(jobs?.arrivedMs[job]) + Number(stagesMs.get("admission")?.[row]);
    row += pods;
    return atMs;
  });
}

/**
 * Passes if every two jobs that `fcfs` starts at different times start in that order under Kueue. The exception is two
 * jobs that were both admitted before either started, because their pods are then created in parallel.
 */
async function startsAsFcfs(kueue: SchedulerFile): Promise<boolean> {
  const file = { ...kueue, variables: { ...kueue.variables, KUEUE_STRATEGY: "StrictFIFO" } };
  let passes = true;
  for (const seed of seeds) {
    const expected = [...(await run("fcfs", file, seed)).jobs?.startedMs ?? []];
    const live = await run("sauropod", file, seed);
    const actual = live.jobs?.startedMs ?? [];
    const admittedMs = admissionsMsOf(live);
    const pairs = expected.flatMap((atMs, a) => expected.flatMap((laterMs, b) => atMs < laterMs ? { a, b } : []));
    const swapped = pairs.map(({ a, b }) => ({ a, b, byMs: Number(actual[a]) - Number(actual[b]) })).filter((
      { byMs },
    ) => byMs > 0);
    console.log(
      `seed ${seed}: ${pairs.length - swapped.length} of ${pairs.length} pairs of jobs start in the order of fcfs`,
    );
    passes &&= pairs.length > 0;
    for (const { a, b, byMs } of swapped) {
      const wasAdmitted = Number(admittedMs[a]) < Number(actual[b]);
      console.log(
        `  j${b} started ${durationText(byMs)} before j${a}, which was ${wasAdmitted ? "" : "NOT "}admitted by then`,
      );
      passes &&= wasAdmitted;
    }
  }
  return passes;
}

const checks = new Map([
  ["volcano", { example: "volcano", passes: agreesWithKubernetes }],
  ["kueue", { example: "kueue", passes: agreesWithKubernetes }],
  ["fifo", { example: "kueue", passes: startsAsFcfs }],
]);

try {
  if (seeds.length < 2) throw usageError("JOB_SEEDS must be at least 2");
  const chosen = await Promise.all((Deno.args.length > 0 ? Deno.args : [...checks.keys()]).map(async (name) => {
    const check = checks.get(name);
    if (check === undefined) {
      throw usageError(`There is no check ${name}: choose among ${[...checks.keys()].join(", ")}`);
    }
    return { ...check, name, file: await exampleFile(check.example) };
  }));
  const missing = requires(...upstreamPrograms());
  if (missing !== null) throw usageError(`Cannot compare with Kubernetes: ${missing}`);
  for (const { name, passes, file } of chosen) {
    const hasPassed = await passes(file);
    console.log(`${name}: ${hasPassed ? "passed" : "FAILED"}`);
    if (!hasPassed) Deno.exitCode = exitCode.violated;
  }
} catch (error) {
  if (!(error instanceof CliError)) throw error;
  console.error(error.message);
  Deno.exitCode = exitCode.usage;
}

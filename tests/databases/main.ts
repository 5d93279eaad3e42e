/** Usage: `deno task soak:databases [--seeds N] [--from SEED] [--image FILE] [--program SAUROPOD] [--keep DIR [--resume]] [EXAMPLE...]`. */
import { cp } from "node:fs/promises";
import { parse, stringify } from "yaml";
import { exitCode, readTextIfPresent, writeDurableFile } from "../../cluster/system/mod.ts";
import type { ExperimentReport } from "../../experiments/engine/analysis/report.ts";
import type { RunResult } from "../../experiments/engine/analysis/run_result.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { type Ran, root, run, succeeded, TestHome } from "../e2e/harness.ts";
import { seedRange } from "../kit/seeds.ts";
import { CommandLine, refuse } from "../kit/task.ts";
import { type Example, examples, type LatencyShift } from "./examples.ts";
import { standInArchive, standInName } from "./image.ts";

const text = { type: "string" } as const;
const commandLine = new CommandLine(
  "deno task soak:databases [--seeds N] [--from SEED] [--keep DIR [--resume]] [EXAMPLE...]",
);
const { values: flags, positionals } = commandLine.flagsAndWords({
  seeds: text,
  from: text,
  image: text,
  program: text,
  keep: text,
  resume: { type: "boolean" },
});
const seeds = seedRange(
  commandLine.wholeNumber("--from", flags.from ?? "1"),
  commandLine.wholeNumber("--seeds", flags.seeds ?? "1", 1),
);
if (flags.resume && flags.keep === undefined) {
  refuse("--resume needs --keep DIR, the directory that has the earlier results");
}
const chosen = (positionals.length > 0 ? positionals : Object.keys(examples)).map((name) => {
  const example = examples[name];
  if (example !== undefined) return { name, example };
  refuse(`There is no example "${name}": choose from ${Object.keys(examples).join(", ")}`);
}).filter(({ name, example }) => {
  const unset = example.preparation?.variables.filter((variable) => !Deno.env.get(variable)) ?? [];
  if (unset.length === 0) return true;
  console.error(`The example ${name} cannot run without ${unset.join(" and ")}: see tests/README.md`);
  if (positionals.length > 0) Deno.exit(2);
  return false;
});

/** A deposed primary needs this long to give its writes up, before which the database's own list would mislead. */
const convergeTime = "15s";
const readyTime = "3m";
const runMs = 30 * 60_000;
/** An unsafe variant must lose data with at least this share of the seeds. */
const lossShareMin = 0.8;

/** The result of one example with one seed. */
interface Outcome {
  readonly checks: readonly (readonly [title: string, holds: boolean])[];
  readonly showsLoss?: boolean | undefined;
}

// The stand-in gets the names of public images, so it must stay out of the user's own store.
const test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
const { home } = test;
const imageNames = new Set<string>();
const results: boolean[] = [];

function sauropod(...args: string[]): Promise<Ran> {
  const options = { env: test.env, timeoutMs: runMs };
  return flags.program === undefined ? test.cluster(args, options) : run(flags.program, args, options);
}

function check(title: string, holds: boolean): void {
  results.push(holds);
  console.log(`${holds ? "ok    " : "FAILED"} ${title}`);
}

async function loadImages(): Promise<void> {
  const outputOf = async (...args: string[]) => succeeded(await sauropod(...args));
  const archive = flags.image ?? await standInArchive(outputOf);
  succeeded(await sauropod("image", "load", archive));
  const found = succeeded(await run("grep", ["-rhoP", 'image: "?\\K[^\\s",]+', `${home}/examples`]));
  for (const name of found.trim().split("\n")) imageNames.add(name);
  for (const name of imageNames) succeeded(await sauropod("image", "tag", standInName, name));
  for (const preparation of chosen.flatMap(({ example }) => example.preparation ?? [])) {
    const values = preparation.variables.map((variable) => Deno.env.get(variable) ?? "");
    for (const name of await preparation.run(values, `${home}/examples`, outputOf)) imageNames.add(name);
  }
}

/** Returns the words of each line of a log, with its time in seconds first. */
async function wordsOf(out: string, { logs }: RunResult, isSource: (source: string) => boolean): Promise<string[][]> {
  const log = logs.find(({ source }) => isSource(source));
  const lines = log === undefined ? [] : (await Deno.readTextFile(`${out}/${log.file}`)).trim().split("\n");
  return lines.map((line) => line.trim().split(/\s+/));
}

/**
 * Compares the writes that were acknowledged before the database listed its own: those that are not in the list, and
 * those of `lost.csv`. A later write may be lost too, but the list cannot show it. @returns null without a list
 */
async function lostBeforeListing(
  out: string,
  result: RunResult,
  client: string,
): Promise<{ readonly lacking: Set<string>; readonly reported: Set<string> } | null> {
  const step = result.steps.find(({ kind }) => kind === "exec");
  if (step === undefined || !result.checks.some((each) => each.includes(step.text))) return null;
  const listed = await wordsOf(out, result, (source) => source === step.text);
  const present = new Set(listed.filter(([, owner]) => owner?.startsWith(client)).map(([, , id]) => id));
  const operations = await wordsOf(out, result, (source) => source === `${client} operations`);
  const earlier = new Set(
    operations.filter(([at, word]) => word === "ok" && 1_000 * Number(at) < step.atMs).map(([, , id = ""]) => id),
  );
  const rows = (await Deno.readTextFile(`${out}/lost.csv`)).split("\n").map((line) => line.split(","));
  const lost = rows.filter(([run, traffic]) => Number(run) === result.run && traffic === client).map(([, , id]) => id);
  return { lacking: earlier.difference(present), reported: earlier.intersection(new Set(lost)) };
}

function latencyShiftOf(requests: readonly string[][], { run, timeline }: RunResult): LatencyShift {
  const timeOf = (name: string) => timeline.find(({ event }) => event === name)?.atMs ?? NaN;
  const medianOf = (fromMs: number, toMs: number) => {
    const latenciesMs = requests.filter(([own, , due, , ok]) =>
      Number(own) === run && ok === "true" && Number(due) >= fromMs && Number(due) < toMs
    )
      .map(([, , , latency]) => Number(latency));
    return percentile(latenciesMs, 50) ?? NaN;
  };
  // On a busy machine a delay takes seconds to be in effect.
  const tookMs = timeline.find(({ event }) => event === "fault")?.tookMs ?? 0;
  return { beforeMs: medianOf(0, timeOf("fault")), duringMs: medianOf(timeOf("fault") + tookMs, timeOf("healed")) };
}

/** @returns the error if the command reached no verdict */
async function tryExample(name: string, example: Example, seed: number, out: string): Promise<Outcome | string> {
  const { file, listing, listed, claims, showsLoss } = example;
  const checks: [string, boolean][] = [];
  const experiment = parse(await Deno.readTextFile(`${home}/examples/${file}`));
  if (listing !== undefined) {
    // The database lists its writes once, after the last round.
    experiment.steps = Array.from({ length: experiment.rounds ?? 1 }, () => structuredClone(experiment.steps)).flat();
    delete experiment.rounds;
    experiment.steps.push({ sleep: convergeTime }, { wait: listed ?? listing.exec, timeout: readyTime }, listing);
  }
  const path = `${home}/examples/${file}`.replace(/\.yaml$/, "-counted.yaml");
  await Deno.writeTextFile(path, stringify(experiment));
  const ran = await sauropod("chaos", "run", path, "--seed", `${seed}`, "--out", out, "-o", "json");
  const hasVerdict = ran.code === 0 || ran.code === exitCode.violated;
  if (!hasVerdict || !ran.stdout.startsWith("{")) return `exit code ${ran.code}: ${ran.stderr}`;
  const { runs, expectations }: ExperimentReport = JSON.parse(ran.stdout);
  const requests = (await Deno.readTextFile(`${out}/requests.csv`)).split("\n").map((line) => line.split(","));
  for (const result of runs) {
    const title = [name, `seed ${seed}`, result.variant].filter((part) => part !== "").join(", ");
    const { beforeMs, duringMs } = latencyShiftOf(requests, result);
    const twoWritersMs = result.twoWriters?.reduce((sum, { durationMs }) => sum + durationMs, 0);
    console.log(`       ${title}: ${JSON.stringify({ beforeMs, duringMs, twoWritersMs, problems: result.problems })}`);
    for (const { name: client, lost, gapMs } of listing === undefined ? [] : result.traffic) {
      const before = await lostBeforeListing(out, result, client);
      // A database that did not come back has no list, and the report must not claim a count either.
      const agrees = before === null
        ? lost === null
        : lost !== null && before.lacking.symmetricDifference(before.reported).size === 0;
      const counts = before === null
        ? "the database gave no list"
        : `${before.reported.size} before the list, which lacks ${before.lacking.size}`;
      checks.push([`${title}: ${client} has lost ${lost}, ${counts}; gap ${gapMs} ms`, agrees]);
    }
  }
  for (const [claim, holds] of Object.entries(claims(runs, (result) => latencyShiftOf(requests, result)))) {
    checks.push([`${name}, seed ${seed}: ${claim}`, holds]);
  }
  if (showsLoss !== undefined) {
    const verdicts = expectations.map(({ verdict }) => verdict);
    const isEarned = verdicts.includes("green") && !verdicts.includes("inconclusive");
    checks.push([`${name}, seed ${seed}: the verdicts are ${verdicts.join(" and ")}`, isEarned]);
  }
  return { checks, showsLoss: showsLoss?.(runs) };
}

/** A failed check is kept like any other, so that resuming cannot turn it into a pass. */
async function outcomeOf(name: string, example: Example, seed: number): Promise<Outcome> {
  const out = `${flags.keep ?? home}/${name}-${seed}`;
  const kept = flags.resume ? await readTextIfPresent(`${out}.json`) : null;
  if (kept !== null) {
    console.log(`       ${name}, seed ${seed}: from ${out}.json`);
    return JSON.parse(kept);
  }
  if (imageNames.size === 0) await loadImages();
  const outcome = await tryExample(name, example, seed, out);
  if (typeof outcome === "string") return { checks: [[`${name}, seed ${seed}: ${outcome}`, false]] };
  await writeDurableFile(`${out}.json`, JSON.stringify(outcome) + "\n");
  return outcome;
}

try {
  await cp(`${root}examples/databases`, `${home}/examples`, { recursive: true });
  const lossCounts = new Map<string, number>();
  for (const seed of seeds) {
    for (const { name, example } of chosen) {
      const { checks, showsLoss } = await outcomeOf(name, example, seed);
      for (const [title, holds] of checks) check(title, holds);
      if (showsLoss !== undefined) lossCounts.set(name, (lossCounts.get(name) ?? 0) + Number(showsLoss));
    }
  }
  for (const [name, count] of lossCounts) {
    check(
      `${name}: the unsafe variant is red with ${count} of ${seeds.length} seeds`,
      count / seeds.length >= lossShareMin,
    );
  }
} finally {
  // The layers of a rootless store belong to subordinate IDs, which only the CLI can remove.
  await sauropod("image", "rm", standInName, ...imageNames);
  await test[Symbol.asyncDispose]();
}
const failed = results.filter((holds) => !holds).length;
console.log(`${results.length - failed} passed, ${failed} failed`);
Deno.exit(failed === 0 && results.length > 0 ? 0 : 1);

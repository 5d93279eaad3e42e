/** Usage: `deno task soak:databases [--seeds N] [--from SEED] [--image FILE] [--program SAUROPOD] [--keep DIR] [EXAMPLE...]`. */
import { cp } from "node:fs/promises";
import { parseArgs } from "node:util";
import { parse, stringify } from "yaml";
import type { ExperimentReport } from "../../experiments/engine/analysis/report.ts";
import type { RunResult } from "../../experiments/engine/analysis/run_result.ts";
import { percentile } from "../../experiments/engine/common/statistics.ts";
import { type Ran, root, run, succeeded, TestHome } from "../e2e/harness.ts";
import { type Example, examples, type LatencyShift } from "./examples.ts";
import { standInArchive, standInName } from "./image.ts";

const text = { type: "string" } as const;
const { values: flags, positionals } = parseArgs({
  args: Deno.args,
  options: { seeds: text, from: text, image: text, program: text, keep: text },
  allowPositionals: true,
});
const chosen = (positionals.length > 0 ? positionals : Object.keys(examples)).map((name) => {
  const example = examples[name];
  if (example !== undefined) return { name, example };
  console.error(`There is no example "${name}": choose from ${Object.keys(examples).join(", ")}`);
  Deno.exit(2);
});

/** A deposed primary needs this long to give its writes up, before which the database's own list would mislead. */
const convergeTime = "15s";
const readyTime = "3m";
const runMs = 30 * 60_000;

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
  const archive = flags.image ?? await standInArchive(async (...args) => succeeded(await sauropod(...args)));
  succeeded(await sauropod("image", "load", archive));
  const found = succeeded(await run("grep", ["-rhoP", 'image: "?\\K[^\\s",]+', `${home}/examples`]));
  for (const name of found.trim().split("\n")) imageNames.add(name);
  for (const name of imageNames) succeeded(await sauropod("image", "tag", standInName, name));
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

async function tryExample(name: string, { file, listing, listed, claims }: Example, seed: number): Promise<void> {
  const experiment = parse(await Deno.readTextFile(`${home}/examples/${file}`));
  if (listing !== undefined) {
    experiment.steps.push({ sleep: convergeTime }, { wait: listed ?? listing.exec, timeout: readyTime }, listing);
  }
  const path = `${home}/examples/${file}`.replace(/\.yaml$/, "-counted.yaml");
  await Deno.writeTextFile(path, stringify(experiment));
  const out = `${flags.keep ?? home}/${name}-${seed}`;
  const ran = await sauropod("chaos", "run", path, "--seed", `${seed}`, "--out", out, "-o", "json");
  if (!ran.stdout.startsWith("{")) return check(`${name}, seed ${seed}: exit code ${ran.code}: ${ran.stderr}`, false);
  const { runs }: ExperimentReport = JSON.parse(ran.stdout);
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
      check(`${title}: ${client} has lost ${lost}, ${counts}; gap ${gapMs} ms`, agrees);
    }
  }
  for (const [claim, holds] of Object.entries(claims(runs, (result) => latencyShiftOf(requests, result)))) {
    check(`${name}, seed ${seed}: ${claim}`, holds);
  }
}

try {
  await cp(`${root}examples/databases`, `${home}/examples`, { recursive: true });
  await loadImages();
  for (let i = 0; i < Number(flags.seeds ?? 1); i++) {
    for (const { name, example } of chosen) await tryExample(name, example, Number(flags.from ?? 1) + i);
  }
} finally {
  // The layers of a rootless store belong to subordinate IDs, which only the CLI can remove.
  await sauropod("image", "rm", standInName, ...imageNames);
  await test[Symbol.asyncDispose]();
}
const failed = results.filter((holds) => !holds).length;
console.log(`${results.length - failed} passed, ${failed} failed`);
Deno.exit(failed === 0 && results.length > 0 ? 0 : 1);

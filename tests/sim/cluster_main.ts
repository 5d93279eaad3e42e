/**
 * `deno task sim --cluster --seeds N [--from S]` runs N seeds of the whole cluster, `--controllers` of the controllers under
 * faults, `--bad-objects` of a cluster that holds invalid objects, `--cluster --operations` of one that is scaled, joined and
 * upgraded, `--cluster --machines` of one that loses whole machines, `--cluster --federation` of a hub and three members;
 * `--cluster --federation --users` of one whose users delete, orphan and edit at random; `--pods` of the pods of one
 * node under faults; `--scheduling` of a scheduler whose cluster changes; `--bystanders` of healthy nodes and pods;
 * `--failover` of what clients see of the store and the API; `--seed S` runs one with its log.
 */
import { BadObjectsFailure, runBadObjectsSeed } from "./bad_objects/run.ts";
import { BystandersFailure, runBystandersSeed } from "./bystanders/run.ts";
import { ClusterFailure, runClusterSeed } from "./cluster_run.ts";
import { FailoverFailure, runFailoverSeed } from "./failover/run.ts";
import { summarize } from "./failover/summary.ts";
import { runFederationSeed } from "./federation/run.ts";
import { runUsersSeed } from "./federation/users_run.ts";
import { runMachinesSeed } from "./machines_run.ts";
import { runOperationsSeed } from "./operations_run.ts";
import { PodsFailure, runPodsSeed } from "./pods/run.ts";
import { runSchedulingSeed, SchedulingFailure } from "./scheduling/run.ts";
import { ControllersFailure, runControllersSeed } from "./controllers/run.ts";

interface Arguments {
  readonly run: (seed: number, options?: { onLog: (line: string) => void }) => Promise<unknown>;
  readonly seeds: number;
  readonly from: number;
  readonly single: number | null;
}

/** The first of these flags that is given chooses the simulation. */
const simulations: Readonly<Record<string, Arguments["run"]>> = {
  "--failover": runFailoverSeed,
  "--bystanders": runBystandersSeed,
  "--controllers": runControllersSeed,
  "--scheduling": runSchedulingSeed,
  "--pods": runPodsSeed,
  "--bad-objects": runBadObjectsSeed,
  "--operations": runOperationsSeed,
  "--machines": runMachinesSeed,
  "--users": runUsersSeed,
  "--federation": runFederationSeed,
  "--cluster": runClusterSeed,
};

function parse(args: readonly string[]): Arguments {
  const named = new Map<string, number>();
  for (let i = 0; i < args.length; i++) {
    const [name = "", inline] = (args[i] ?? "").split("=");
    if (Object.hasOwn(simulations, name)) continue;
    if (!["--seeds", "--from", "--seed"].includes(name)) throw new RangeError(`Unknown argument: ${args[i]}`);
    const text = inline ?? args[++i] ?? "";
    const value = Number(text);
    if (text === "" || !Number.isSafeInteger(value) || value < 0) throw new RangeError(`Cannot use ${name} "${text}"`);
    named.set(name, value);
  }
  return {
    run: Object.entries(simulations).find(([flag]) => args.includes(flag))?.[1] ?? runClusterSeed,
    seeds: named.get("--seeds") ?? 20,
    from: named.get("--from") ?? 1,
    single: named.get("--seed") ?? null,
  };
}

function isFailure(error: unknown): error is Error {
  return [
    BystandersFailure,
    ClusterFailure,
    ControllersFailure,
    BadObjectsFailure,
    PodsFailure,
    FailoverFailure,
    SchedulingFailure,
  ].some((
    type,
  ) => error instanceof type);
}

async function runOne({ run }: Arguments, seed: number): Promise<number> {
  const print = (line: string) => console.log(line.trimEnd());
  try {
    console.log(JSON.stringify(await run(seed, { onLog: print })));
    return 0;
  } catch (error) {
    if (!isFailure(error)) throw error;
    console.error(error.message);
    return 1;
  }
}

/** @param summaryOf returns lines to print, and the checks that had nothing to judge, which fail the run */
async function runMany<Report>(
  run: (seed: number) => Promise<Report>,
  { seeds, from }: Arguments,
  summaryOf?: (reports: Report[]) => { readonly lines: readonly string[]; readonly unjudged: readonly string[] },
): Promise<number> {
  const reports: Report[] = [];
  for (let seed = from; seed < from + seeds; seed++) {
    try {
      reports.push(await run(seed));
      console.log(JSON.stringify(reports.at(-1)));
    } catch (error) {
      if (!isFailure(error)) throw error;
      console.error(error.message);
    }
  }
  const { lines = [], unjudged = [] } = summaryOf?.(reports) ?? {};
  for (const line of lines) console.log(line);
  for (const line of unjudged) console.error(line);
  const unproven = unjudged.length === 0 ? "" : `, ${unjudged.length} checks judged nothing`;
  console.log(`${reports.length} passed, ${seeds - reports.length} failed${unproven}`);
  return reports.length === seeds && unjudged.length === 0 ? 0 : 1;
}

/** The exit code. */
export async function runClusterSimulator(args: readonly string[]): Promise<number> {
  try {
    const parsed = parse(args);
    if (parsed.single !== null) return await runOne(parsed, parsed.single);
    if (parsed.run === runFailoverSeed) return await runMany(runFailoverSeed, parsed, summarize);
    return await runMany(parsed.run, parsed);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    console.error(error.message);
    return 2;
  }
}

import { utf8 } from "../../base/bytes.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { etcdVersion } from "../../platform/deno/peer_etcd.ts";
import { describeMachine, type Machine } from "../machine.ts";
import type { StoreStep } from "../step_names.ts";
import { eventually } from "../workers.ts";
import { etcdTarget } from "./etcd.ts";
import { sauropod } from "./ours.ts";
import { runStep, type StepOptions, type StepResult, warmUp } from "./steps.ts";
import type { RunningStore, Target } from "./target.ts";

/** bench/METHOD.md describes what is measured, the order of the runs and each row. */
export interface CompareOptions extends StepOptions {
  readonly against: "etcd" | null;
  readonly steps: readonly StoreStep[];
  readonly log: (line: string) => void;
}

export interface Run extends StepResult {
  readonly target: string;
  readonly step: StoreStep;
}

export interface CompareResult {
  readonly benchmark: "store";
  readonly machine: Machine;
  readonly targets: readonly { readonly name: string; readonly about: string }[];
  readonly options: Pick<CompareOptions, "seconds" | "kills" | "stops" | "seed">;
  /** The runs with their raw samples, in execution order. */
  readonly runs: readonly Run[];
  readonly skipped: string | null;
}

/** Tuning changes these steps; etcd's steady state is the same with either flags. */
const tunedSteps: ReadonlySet<StoreStep> = new Set(["start", "kill", "stop", "memory"]);

export async function compareStores(options: CompareOptions): Promise<CompareResult> {
  const machine = await describeMachine();
  options.log(`load average before the run: ${machine.loadAverage.join(" ")}`);
  const { targets, order, skipped } = await targetsOf(options);
  if (skipped !== null) options.log(skipped);
  const runs: Run[] = [];
  for (const target of order) {
    const steps = options.steps.filter((step) => target !== targets[2] || tunedSteps.has(step));
    if (steps.length > 0) runs.push(...await runTarget(target, steps, options));
  }
  const { seconds, kills, stops, seed } = options;
  return {
    benchmark: "store",
    machine,
    targets: targets.map(({ name, about }) => ({ name, about })),
    options: { seconds, kills, stops, seed },
    runs,
    skipped,
  };
}

/** Returns the targets and their run order, A B B A, so that drift in machine speed affects both equally. */
async function targetsOf({ against }: CompareOptions) {
  if (against === null) return { targets: [sauropod], order: [sauropod, sauropod], skipped: null };
  const version = await etcdVersion();
  if (version === null) {
    const skipped = "etcd is not on this machine (Debian: apt-get install etcd-server): only our own figures follow";
    return { targets: [sauropod], order: [sauropod, sauropod], skipped };
  }
  const plain = etcdTarget("etcd", version, []);
  const tuned = etcdTarget("etcd tuned", version, [
    "--heartbeat-interval=10",
    "--election-timeout=100",
    "--snapshot-count=10000",
  ]);
  const targets: Target[] = [sauropod, plain, tuned];
  return { targets, order: [sauropod, plain, tuned, tuned, plain, sauropod], skipped: null };
}

async function runTarget(target: Target, steps: readonly StoreStep[], options: CompareOptions): Promise<Run[]> {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-bench-store-" });
  const runs: Run[] = [];
  let running: RunningStore | null = null;
  // Ctrl-C must not leave six processes and a directory behind.
  const interrupted = () => {
    void (running?.stop() ?? Promise.resolve())
      .then(() => Deno.remove(directory, { recursive: true }))
      .finally(() => Deno.exit(130));
  };
  Deno.addSignalListener("SIGINT", interrupted);
  Deno.addSignalListener("SIGTERM", interrupted);
  try {
    const began = performance.now();
    running = target.start(directory);
    const firstWriteMs = await untilFirstWrite(running, began);
    if (steps.includes("start")) runs.push(record(target, "start", { samplesMs: [firstWriteMs], figures: {} }));
    if (steps.some((step) => step !== "start")) await warmUp(running, options);
    for (const step of steps) {
      if (step !== "start") runs.push(record(target, step, await runStep(step, running, options)));
    }
  } finally {
    Deno.removeSignalListener("SIGINT", interrupted);
    Deno.removeSignalListener("SIGTERM", interrupted);
    await running?.stop();
    await Deno.remove(directory, { recursive: true });
  }
  for (const { step, samplesMs, figures } of runs) {
    const p50 = percentile(samplesMs, 50);
    options.log(
      `${target.name.padEnd(10)} ${step.padEnd(6)} ${p50 === null ? "" : `p50 ${round(p50)} ms `}` +
        Object.entries(figures).map(([name, value]) => `${name} ${round(value)}`).join(" "),
    );
  }
  return runs;
}

function record(target: Target, step: StoreStep, result: StepResult): Run {
  return { target: target.name, step, ...result };
}

/** Measures the time to the first write. Each attempt uses a new client, as a starting member refuses connections. */
async function untilFirstWrite(running: RunningStore, began: number): Promise<number> {
  const client = await eventually("a member that listens", async () => {
    const client = await running.open(0);
    const write = client.put(utf8("/first"), utf8("write"));
    try {
      await write;
      return client;
    } catch (error) {
      client.close();
      throw error;
    }
  });
  client.close();
  return performance.now() - began;
}

export function round(value: number): number {
  return value >= 100 ? Math.round(value) : Math.round(value * 100) / 100;
}

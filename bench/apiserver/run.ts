import { percentile } from "../../experiments/report/statistics.ts";
import { type LiveCluster, startLiveCluster } from "../live_cluster.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { profileCluster } from "../profile.ts";
import type { ApiStep } from "../step_names.ts";
import { applyDefinitions, measureMemoryPerCrd } from "./definitions.ts";
import { killApiServers } from "./failover.ts";
import { cachedObjectOverhead, residentBytes } from "./memory.ts";
import { type ApiTarget, createPods, listPods, measureWatchFanout, type StepResult } from "./steps.ts";
import { idleWatchBytes } from "./watch_memory.ts";

export interface ApiServerOptions {
  readonly steps: readonly ApiStep[];
  readonly pods: number;
  readonly watchers: number;
  readonly events: number;
  readonly definitions: number;
  readonly kills: number;
  readonly controlPlanes: number;
  readonly profile?: string;
  readonly log: (line: string) => void;
}

export interface Figure {
  readonly what: string;
  readonly value: number;
  readonly unit: string;
  /** The target value, or "" if there is none. */
  readonly goal: string;
}

export interface ApiServerResult {
  readonly benchmark: "apiserver";
  readonly input: Omit<ApiServerOptions, "log" | "profile">;
  readonly machine: Machine;
  readonly figures: readonly Figure[];
  readonly samplesMs: Readonly<Record<string, readonly number[]>>;
}

const warmUpPods = 500;
const createClients = 16;
const listTimes = 10;
const settleMs = 2_000;
const memoryObjects = 10_000;
const memoryWatches = 2_000;

/** Starts a cluster, runs the steps and removes the cluster. METHOD.md explains each figure. */
export async function benchApiServer(options: ApiServerOptions): Promise<ApiServerResult> {
  const { log, profile, ...input } = options;
  const machine = await describeMachine();
  log(`load average before the run: ${machine.loadAverage.join(" ")}`);
  const figures: Figure[] = [];
  const samplesMs: Record<string, readonly number[]> = {};
  const recordStep = (name: ApiStep, step: StepResult, rows: readonly Figure[]) => {
    samplesMs[name] = step.samplesMs;
    figures.push(...rows);
    log(`${name}: done`);
  };
  if (options.steps.includes("memory")) figures.push(...await memoryFigures());
  if (options.steps.every((step) => step === "memory")) {
    return { benchmark: "apiserver", input, machine, figures, samplesMs };
  }
  await using cluster = await startLiveCluster({
    controlPlanes: options.controlPlanes,
    hollowNodes: 0,
    ...(profile === undefined ? {} : { profile }),
    log,
  });
  const target = targetOf(cluster);
  await createPods(target, { count: warmUpPods, clients: createClients, prefix: "warm" });
  const stopProfiles = profile === undefined ? null : await profileCluster(cluster, profile);
  if (options.steps.includes("create") || options.steps.includes("list")) {
    const createResult = await createPods(target, { count: options.pods, clients: createClients, prefix: "pod" });
    recordStep("create", createResult, createFigures(createResult));
  }
  if (options.steps.includes("list")) {
    const listResult = await listPods(target, listTimes);
    recordStep("list", listResult, listFigures(listResult));
  }
  if (options.steps.includes("fanout")) await fanOutStep(cluster, target, options, recordStep);
  if (options.steps.includes("definitions")) await definitionsStep(cluster, target, options.definitions, recordStep);
  for (const file of await stopProfiles?.() ?? []) log(`wrote ${file}`);
  if (options.steps.includes("kill")) {
    const killResult = await killApiServers(cluster, options.kills);
    recordStep("kill", killResult, killFigures(killResult));
  }
  return { benchmark: "apiserver", input, machine, figures, samplesMs };
}

function targetOf(cluster: LiveCluster): ApiTarget {
  return {
    transports: cluster.transports,
    async cpu() {
      let all = 0;
      const seconds = await cluster.cpu();
      for (const [name, spent] of seconds) if (name.startsWith("apiserver-")) all += spent;
      return { all, first: seconds.get("apiserver-0") ?? 0 };
    },
  };
}

/** Measures watch fan-out after a warm-up run that opens connections and compiles the code. */
async function fanOutStep(
  cluster: LiveCluster,
  target: ApiTarget,
  options: ApiServerOptions,
  keep: (name: ApiStep, step: StepResult, rows: readonly Figure[]) => void,
): Promise<void> {
  const { watchers, events } = options;
  await measureWatchFanout(target, { watchers: 10, events: 50, clients: 4 });
  const pid = (await cluster.pids()).get("apiserver-0") ?? 0;
  const before = residentBytes(pid);
  let after = 0;
  const fanoutResult = await measureWatchFanout(target, {
    watchers,
    events,
    clients: createClients,
    opened: async () => {
      await new Promise((resolve) => setTimeout(resolve, settleMs));
      after = residentBytes(pid);
    },
  });
  keep("fanout", fanoutResult, [
    ...fanoutFigures(fanoutResult),
    {
      what: "resident growth a watch, garbage of opening",
      value: (after - before) / watchers / 1_024,
      unit: "KiB",
      goal: "",
    },
  ]);
}

/** Measures memory per CRD. Heaps shrink only when collected, so resident growth is a multiple of the live data. */
async function definitionsStep(
  cluster: LiveCluster,
  target: ApiTarget,
  count: number,
  keep: (name: ApiStep, step: StepResult, rows: readonly Figure[]) => void,
): Promise<void> {
  const definitionMemory = await measureMemoryPerCrd(count, 1);
  const pid = (await cluster.pids()).get("apiserver-0") ?? 0;
  const before = residentBytes(pid);
  const applyResult = await applyDefinitions(target, { count, clients: 4, seed: 1 });
  await new Promise((resolve) => setTimeout(resolve, settleMs));
  const growth = residentBytes(pid) - before;
  const { figures, samplesMs } = applyResult;
  keep("definitions", applyResult, [
    { what: "definition: its text", value: definitionMemory.text / 1_024, unit: "KiB", goal: "" },
    { what: "memory a definition", value: definitionMemory.defined / 1_024, unit: "KiB", goal: "<= 1024" },
    { what: "memory a definition in use", value: definitionMemory.used / 1_024, unit: "KiB", goal: "" },
    { what: "memory a definition, minutes after its use", value: definitionMemory.idle / 1_024, unit: "KiB", goal: "" },
    { what: "resident growth a definition, garbage of applying", value: growth / count / 1_024, unit: "KiB", goal: "" },
    { what: "CPU of the apiservers a definition", value: figures["cpuMsPerCall"] ?? 0, unit: "ms", goal: "" },
    { what: "first list of a new kind p50", value: percentile(samplesMs, 50) ?? 0, unit: "ms", goal: "" },
    { what: "first list of a new kind, max", value: percentile(samplesMs, 100) ?? 0, unit: "ms", goal: "" },
  ]);
}

function createFigures({ figures, samplesMs }: StepResult): Figure[] {
  return [
    { what: "create 2 KB pod, 16 clients", value: figures["perSecond"] ?? 0, unit: "/s", goal: ">= 2000" },
    { what: "create p50", value: percentile(samplesMs, 50) ?? 0, unit: "ms", goal: "" },
    { what: "create p99", value: percentile(samplesMs, 99) ?? 0, unit: "ms", goal: "" },
    { what: "CPU of the apiservers a create", value: figures["cpuUsPerCall"] ?? 0, unit: "us", goal: "" },
  ];
}

function listFigures({ figures, samplesMs }: StepResult): Figure[] {
  return [
    { what: "LIST: size", value: figures["megabytes"] ?? 0, unit: "MB", goal: "" },
    {
      what: "LIST a CPU second of the apiserver",
      value: figures["megabytesPerCpuSecond"] ?? 0,
      unit: "MB",
      goal: ">= 300",
    },
    { what: "LIST as the client has it", value: figures["megabytesPerSecond"] ?? 0, unit: "MB/s", goal: "" },
    { what: "LIST until the first byte, p50", value: percentile(samplesMs, 50) ?? 0, unit: "ms", goal: "<= 20" },
    { what: "LIST until the first byte, max", value: percentile(samplesMs, 100) ?? 0, unit: "ms", goal: "" },
  ];
}

function fanoutFigures({ figures }: StepResult): Figure[] {
  return [
    { what: "watch deliveries", value: figures["perSecond"] ?? 0, unit: "/s", goal: ">= 60000" },
    { what: "CPU of the apiserver a delivery", value: figures["cpuUsPerDelivery"] ?? 0, unit: "us", goal: "" },
    { what: "events a chunk", value: figures["eventsPerChunk"] ?? 0, unit: "", goal: "" },
  ];
}

function killFigures({ figures, samplesMs }: StepResult): Figure[] {
  return [
    { what: "apiserver SIGKILL: client's gap p50", value: percentile(samplesMs, 50) ?? 0, unit: "ms", goal: "" },
    { what: "apiserver SIGKILL: longest gap", value: figures["longestGapMs"] ?? 0, unit: "ms", goal: "<= 100" },
    { what: "apiserver SIGKILL: lists again", value: figures["relists"] ?? 0, unit: "", goal: "0" },
  ];
}

async function memoryFigures(): Promise<Figure[]> {
  const { factor, bytesPerObject } = await cachedObjectOverhead(memoryObjects);
  const watchBytes = await idleWatchBytes(memoryWatches);
  return [
    { what: "memory an idle watch, both ends, without TLS", value: watchBytes / 1_024, unit: "KiB", goal: "<= 8" },
    { what: "memory a cached pod, over its bytes", value: factor, unit: "x", goal: "<= 1.5" },
    { what: "memory a cached pod", value: bytesPerObject, unit: "B", goal: "" },
  ];
}

export function formatResultTable({ figures, machine }: Pick<ApiServerResult, "figures" | "machine">): string {
  const width = Math.max(...figures.map(({ what }) => what.length));
  const lines = figures.map(({ what, value, unit, goal }) =>
    `${what.padEnd(width)}  ${rounded(value).padStart(9)} ${unit.padEnd(4)}  ${goal}`.trimEnd()
  );
  return [...lines, `load average before: ${machine.loadAverage.join(" ")}, commit ${machine.commit}`].join("\n");
}

function rounded(value: number): string {
  return value >= 100 ? value.toFixed(0) : value.toFixed(value >= 10 ? 1 : 2);
}

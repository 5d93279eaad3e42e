import type { Pod } from "../api/gen/types.ts";
import type { Clock, Disk } from "../platform/mod.ts";
import { type MachineUsage, parseMachineUsage, type ProcFileContents } from "./core/machine_usage.ts";
import { nodeMetrics } from "./core/node_metrics.ts";
import { type PodOnNode, podUsageEntries, type PodUsageEntry, type UsageSample } from "./core/usage.ts";
import { cadvisorMetrics, resourceMetrics } from "./core/usage_metrics.ts";
import { usageSummary } from "./core/usage_summary.ts";
import type { MeasuredStorage } from "./eviction/pod_storage.ts";
import { readTextOrEmpty } from "./files.ts";
import * as limits from "./limits.ts";
import type { RuntimeStats } from "./runtime/host_types.ts";

export interface UsageDeps {
  readonly nodeName: string;
  readonly clock: Clock;
  readonly disk: Disk;
  /** A path on the disk that pods use. */
  readonly storage: string;
  readonly stats: () => Promise<RuntimeStats>;
  /** Converts the machine's usage to the node's, if the node is limited to a share of the machine. */
  readonly ofNode?: ((machine: MachineUsage) => Promise<MachineUsage>) | undefined;
  readonly pods: () => readonly PodOnNode[];
  readonly storageOf: (pod: Readonly<Pod>) => Promise<MeasuredStorage>;
}

/** The usage of the node and its pods, in each format that the kubelet serves. */
export interface UsageReporter {
  summary(): Promise<unknown>;
  resourceMetrics(): Promise<string>;
  cadvisorMetrics(): Promise<string>;
  nodeMetrics(): Promise<string>;
}

export function createUsageReporter(deps: UsageDeps): UsageReporter {
  const { clock, disk, nodeName } = deps;
  /** The last two samples that are at least `usageWindowMs` apart. CPU rates need a window this long to be useful. */
  let older: UsageSample | null = null;
  let newer: UsageSample | null = null;
  let latest: { readonly atMs: number; readonly sample: Promise<UsageSample> } | null = null;

  async function machineFiles(): Promise<ProcFileContents> {
    const [stat, memory, network] = await Promise.all([
      readTextOrEmpty(disk, "/proc/stat"),
      readTextOrEmpty(disk, "/proc/meminfo"),
      readTextOrEmpty(disk, "/proc/net/dev"),
    ]);
    return { stat, memory, network };
  }

  async function takeSample(): Promise<UsageSample> {
    const [runtime, files] = await Promise.all([deps.stats(), machineFiles()]);
    const machine = parseMachineUsage(files);
    const sample = { machine: await deps.ofNode?.(machine) ?? machine, runtime };
    if (newer === null || runtime.takenAtMs - newer.runtime.takenAtMs >= limits.usageWindowMs) {
      older = newer;
      newer = sample;
    }
    return sample;
  }

  /** Returns a sample, cached for `usageReuseMs` so that frequent requests do not each read the cgroups. */
  function sample(): Promise<UsageSample> {
    const now = clock.monotonic();
    if (latest === null || now - latest.atMs >= limits.usageReuseMs) latest = { atMs: now, sample: takeSample() };
    return latest.sample;
  }

  return {
    async summary() {
      const now = await sample();
      const space = await disk.space(deps.storage);
      const since = (ms: number) =>
        [newer, older].find((each) => each !== null && now.runtime.takenAtMs - each.runtime.takenAtMs >= ms);
      const before = since(limits.usageWindowMs) ?? since(limits.usageReuseMs) ?? null;
      const pods = deps.pods();
      const stored = await Promise.all(
        podUsageEntries(pods, now.runtime).map(async (used) => {
          const pod = pods.find((each) => each.pod.metadata?.uid === used.uid)?.pod;
          return pod === undefined ? used : withStorage(used, await deps.storageOf(pod));
        }),
      );
      return usageSummary(nodeName, stored, space, now, before);
    },
    async resourceMetrics() {
      const now = await sample();
      return resourceMetrics(podUsageEntries(deps.pods(), now.runtime), now);
    },
    async nodeMetrics() {
      const [files, load, space] = await Promise.all([
        machineFiles(),
        readTextOrEmpty(disk, "/proc/loadavg"),
        disk.space(deps.storage),
      ]);
      return nodeMetrics({ ...files, load, disk: { ...space, path: deps.storage }, takenAtMs: clock.now() });
    },
    async cadvisorMetrics() {
      const [now, partitions] = await Promise.all([sample(), readTextOrEmpty(disk, "/proc/partitions")]);
      return cadvisorMetrics(podUsageEntries(deps.pods(), now.runtime), now, partitions);
    },
  };
}

function withStorage(pod: PodUsageEntry, { volumes, containers, files }: MeasuredStorage): PodUsageEntry {
  const all = [...volumes.values(), ...containers.map(({ bytes }) => bytes)];
  return {
    ...pod,
    storage: { volumes, files, bytes: all.reduce((sum, each) => sum + each, 0) },
    containers: pod.containers.map((container) => {
      const found = containers.find(({ name }) => name === container.name);
      if (found === undefined) return container;
      const { writableBytes, writableFiles: writableInodes, logBytes } = found;
      return { ...container, stats: { ...container.stats, writableBytes, writableInodes, logBytes } };
    }),
  };
}

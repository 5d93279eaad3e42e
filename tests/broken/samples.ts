/** Samples the memory, CPU time and log size of every process of the clusters in a directory. */
import { procStatField } from "../../base/proc_stat.ts";
import { clusterPaths } from "../../cluster/directory/paths.ts";
import { listDirectory, tryRead } from "../../cluster/system/files.ts";
import { signalProcess } from "../../cluster/system/processes.ts";
import { instancesOfKind } from "../../cluster/model/topology.ts";
import { parseSpec } from "../../cluster/directory/spec_file.ts";
import { runShell } from "../../experiments/engine/subjects/machines.ts";
import type { LiveMemory } from "../../platform/deno/live_memory.ts";
import { until } from "../../platform/deno/test_wait.ts";

export interface Sample {
  readonly cluster: string;
  readonly component: string;
  readonly pid: number;
  readonly atMs: number;
  /** The heap without compiled code, and malloc, after a garbage collection. */
  readonly liveBytes: number;
  /** Anonymous resident memory. */
  readonly residentBytes: number;
  readonly descriptors: number;
  /** CPU time before and after the collection, so that the collection does not count. */
  readonly cpuMs: readonly [before: number, after: number];
  readonly logBytes: number;
  /** Entries of the Raft log that the process has applied; 0 unless it holds a store member. */
  readonly writes: number;
}

interface State {
  readonly supervisor: { readonly pid: number };
  readonly components: readonly { readonly name: string; readonly pid: number }[];
}

const msPerTick = 10;
/** One signal that has no effect must not end a run of twenty minutes. */
const resendMs = 10_000;

function cpuMsOf(pid: number): number {
  const stat = Deno.readTextFileSync(`/proc/${pid}/stat`);
  return (Number(procStatField(stat, 14)) + Number(procStatField(stat, 15))) * msPerTick;
}

function isRunning(pid: number): boolean {
  return /^[RSD]$/.test(procStatField(tryRead(`/proc/${pid}/stat`) ?? "", 3) ?? "");
}

/** Scratch files do not count, since they hold the store's history. */
function descriptorsOf(pid: number): number {
  return [...Deno.readDirSync(`/proc/${pid}/fd`)].filter(({ name }) => {
    try {
      return !Deno.readLinkSync(`/proc/${pid}/fd/${name}`).includes("/scratch-");
    } catch {
      return false; // It was closed meanwhile.
    }
  }).length;
}

async function writesOf(directory: string, component: string, pid: number): Promise<number> {
  const members = instancesOfKind(
    parseSpec(Deno.readTextFileSync(`${directory}/${clusterPaths.spec}`), clusterPaths.spec),
    "store",
  );
  const url = members.find(({ name }) => name === component || component === "all-in-one")?.metricsUrl;
  if (url === undefined) return 0;
  const metrics = await runShell(`nsenter --target ${pid} --net curl --silent --fail --noproxy '*' ${url}`);
  return Number(/^etcd_server_proposals_applied_total (\d+)/m.exec(metrics)?.[1]);
}

async function sample(directory: string, component: string, pid: number): Promise<Omit<Sample, "cluster">> {
  const file = `${directory}/${clusterPaths.run}/${component}.memory`;
  await Deno.writeTextFile(file, "");
  const cpuBefore = cpuMsOf(pid);
  let signalledAt = -Infinity;
  const written = await until(() => {
    const text = tryRead(file);
    if (text) return text;
    if (performance.now() - signalledAt < resendMs) return false;
    signalledAt = performance.now();
    return !signalProcess(pid, "SIGWINCH") && Promise.reject(new Error(`${component} has ended`));
  }, { description: `${component} reports its memory`, timeoutMs: 120_000, intervalMs: 10 });
  const { heapBytes, nativeBytes }: LiveMemory = JSON.parse(written);
  return {
    component,
    pid,
    atMs: performance.now(),
    liveBytes: heapBytes + nativeBytes,
    residentBytes: 1024 * Number(/^RssAnon:\s+(\d+)/m.exec(Deno.readTextFileSync(`/proc/${pid}/status`))?.[1]),
    descriptors: descriptorsOf(pid),
    cpuMs: [cpuBefore, cpuMsOf(pid)],
    logBytes: Deno.statSync(`${directory}/${clusterPaths.logs}/${component}.log`).size,
    writes: await writesOf(directory, component, pid),
  };
}

/** Leaves out processes that are paused or gone. @param directory holds the homes of machines */
export async function sampleAll(directory: string): Promise<Sample[]> {
  const samples: Sample[] = [];
  for (const machine of await listDirectory(directory) ?? []) {
    for (const cluster of await listDirectory(`${directory}/${machine}/clusters`) ?? []) {
      const home = `${directory}/${machine}/clusters/${cluster}`;
      const state: State | null = JSON.parse(tryRead(`${home}/${clusterPaths.state}`) ?? "null");
      for (const { name, pid } of state ? [...state.components, { name: "supervisor", ...state.supervisor }] : []) {
        try {
          if (isRunning(pid)) samples.push({ cluster, ...await sample(home, name, pid) });
        } catch (error) {
          // One that has ended meanwhile shows as a restart.
          if (isRunning(pid)) throw error;
        }
      }
    }
  }
  return samples;
}

import { realTime } from "./workers.ts";
import { poll } from "../platform/async/mod.ts";
import type { LiveCluster } from "./live_cluster.ts";

/** The fields of a V8 `.cpuprofile` node that this module reads. */
interface ProfileNode {
  readonly id: number;
  readonly callFrame: { readonly functionName: string; readonly url: string; readonly lineNumber: number };
  readonly children?: readonly number[];
}

interface CpuProfile {
  readonly nodes: readonly ProfileNode[];
  readonly samples: readonly number[];
  /** The microseconds between each sample and the previous one. */
  readonly timeDeltas: readonly number[];
}

export interface HotFrame {
  readonly name: string;
  /** Time spent in the function itself. */
  readonly selfMs: number;
  /** Time spent in the function and its callees. */
  readonly totalMs: number;
}

const writeWaitMs = 30_000;

/** The stages of a write, with patterns for `function file:line`. A sample counts for its innermost matching frame. */
const stages: readonly (readonly [string, RegExp])[] = [
  ["collector", /^\(garbage collector\)/],
  ["decode", /^decodeBody /],
  ["default", /^(setDefaults|prepareForCreate) /],
  ["admit", / admission\/admit\.ts/],
  ["validate", /^(validateCreate|validateUpdate|validateStatusUpdate|warnings) /],
  ["managed fields", / registry\/managed_fields\.ts/],
  ["encode", /^(bytesToStore|convertedBytes|respondObject) /],
  ["filters and routing", / (chain\/\w+|registry\/(create|write|update)|apiserver\/(server|resource_handler))\.ts/],
  ["watchers", / (watchcache\/(watcher|pacer)|watch\/hub)\.ts/],
  ["watch caches", / watchcache\/feed\.ts/],
  ["WAL and snapshots", / wal\/(wal|snapshot_files)\.ts/],
  ["apply", / replica\/applier\.ts/],
  ["Raft", / (replica\/\w+|peer\/transport)\.ts/],
  ["store's protocol", / (store\/(link|remote|serve|front)|apiserver\/store_access)\.ts/],
  ["informers", / client\/(informer|rest)\.ts/],
  ["sockets, TLS, HTTP/2", / (http2\/\w+|deno\/(wire|http2_requests|frame_connection)|internal_binding\/tls_wrap)\.ts/],
];

/** Starts CPU profiling in the components. The returned function stops it and waits for the profile files. */
export async function profileCluster(
  cluster: LiveCluster,
  directory: string,
  isWanted: (component: string) => boolean = () => true,
): Promise<() => Promise<string[]>> {
  // Skip the processes of the etcd gateways: they start last, and the signal would kill one that has no handler yet.
  const pids = [...await cluster.pids()].filter(([name]) => !/^(supervisor|etcd-|shared)/.test(name) && isWanted(name));
  const toggle = () => {
    for (const [, pid] of pids) Deno.kill(pid, "SIGUSR2");
  };
  toggle();
  return async () => {
    toggle();
    const files = pids.map(([name]) => `${directory}/${name}.cpuprofile`);
    await poll(realTime, { timeoutMs: writeWaitMs, intervalMs: 50 }, () => files.every(isCompleteJson));
    return files.filter(isCompleteJson);
  };
}

function isCompleteJson(file: string): boolean {
  try {
    JSON.parse(Deno.readTextFileSync(file));
    return true;
  } catch {
    return false;
  }
}

/** Returns the `count` functions with the most self time, excluding idle time. */
export function hotFrames(profile: CpuProfile, count: number): { busyMs: number; frames: HotFrame[] } {
  const byId = new Map(profile.nodes.map((node) => [node.id, node]));
  const parents = new Map(profile.nodes.flatMap((node) => (node.children ?? []).map((child) => [child, node.id])));
  const self = new Map<string, number>();
  const total = new Map<string, number>();
  let busy = 0;
  for (const [i, id] of profile.samples.entries()) {
    const ms = (profile.timeDeltas[i] ?? 0) / 1_000;
    const leaf = byId.get(id);
    if (leaf === undefined || leaf.callFrame.functionName === "(idle)") continue;
    busy += ms;
    const own = nameOf(leaf);
    self.set(own, (self.get(own) ?? 0) + ms);
    const seen = new Set<string>();
    for (let at: number | undefined = id; at !== undefined; at = parents.get(at)) {
      const node = byId.get(at);
      if (node === undefined) break;
      seen.add(nameOf(node));
    }
    for (const name of seen) total.set(name, (total.get(name) ?? 0) + ms);
  }
  const frames = [...self].map(([name, selfMs]) => ({ name, selfMs, totalMs: total.get(name) ?? 0 }))
    .sort((a, b) => b.selfMs - a.selfMs).slice(0, count);
  return { busyMs: busy, frames };
}

function nameOf({ callFrame }: ProfileNode): string {
  const { functionName, url, lineNumber } = callFrame;
  const file = url.replace(/^.*\/(?=[^/]+\/[^/]+$)/, "");
  return `${functionName === "" ? "(anonymous)" : functionName} ${file}${url === "" ? "" : `:${lineNumber + 1}`}`;
}

/** Prints each stage's share of samples, not of time: the sampling interval grows while a process waits for a core. */
function printStages(directory: string): void {
  const counts = new Map<string, number>();
  for (const { name } of Deno.readDirSync(directory)) {
    if (!name.endsWith(".cpuprofile")) continue;
    const { nodes, samples } = JSON.parse(Deno.readTextFileSync(`${directory}/${name}`)) as CpuProfile;
    const parents = new Map(nodes.flatMap((node) => (node.children ?? []).map((child) => [child, node])));
    const stackOf = (node?: ProfileNode): string[] =>
      node === undefined ? [] : [nameOf(node), ...stackOf(parents.get(node.id))];
    const hits = Map.groupBy(samples, (id) => id);
    for (const node of nodes) {
      if (node.callFrame.functionName === "(idle)") continue;
      const stage = stageOf(stackOf(node));
      counts.set(stage, (counts.get(stage) ?? 0) + (hits.get(node.id)?.length ?? 0));
    }
  }
  const all = counts.values().reduce((sum, each) => sum + each, 0);
  for (const [stage, count] of [...counts].sort((a, b) => b[1] - a[1])) {
    console.log(`${(count / all * 100).toFixed(1).padStart(5)} %  ${stage}`);
  }
}

function printFrames(file: string, count: string): void {
  const profile = JSON.parse(Deno.readTextFileSync(file)) as CpuProfile;
  const { busyMs, frames } = hotFrames(profile, Number(count));
  console.log(`${busyMs.toFixed(0)} ms busy`);
  for (const { name, selfMs, totalMs } of frames) {
    console.log(`${selfMs.toFixed(0).padStart(7)} self ${totalMs.toFixed(0).padStart(7)} total  ${name}`);
  }
}

if (import.meta.main) {
  const [path = "", count = "40"] = Deno.args;
  if (Deno.statSync(path).isDirectory) printStages(path);
  else printFrames(path, count);
}

/** @param stack frame names, innermost first */
function stageOf(stack: readonly string[]): string {
  for (const frame of stack) {
    const found = stages.find(([, begins]) => begins.test(frame));
    if (found !== undefined) return found[0];
  }
  return "other";
}

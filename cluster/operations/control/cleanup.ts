import { procStatField } from "../../../base/proc_stat.ts";
import type { Platform, ProcessId } from "../../../platform/mod.ts";
import { criOf, removeClusterCgroup } from "../../host/runtime/mod.ts";
import {
  cgroupNameOf,
  type ClusterSpec,
  runtimeOf,
  workerName,
  workerNumberOf,
  workerNumbers,
  workerOf,
} from "../../model/mod.ts";
import { relayOf } from "../../host/rootless/mod.ts";
import { dataDirectory, layout } from "../../directory/mod.ts";
import { workerNetworkOf } from "../../host/network/mod.ts";
import { endProcesses, identify, runningPids, signalProcess } from "../../system/mod.ts";
import { withoutLinks } from "./displaced.ts";

const endGraceMs = 6_000;

/**
 * Ends the containers of a cluster whose kubelets have ended: they outlive those on purpose, and must not outlive the
 * cluster. Whatever waits for a container, holds a sandbox or is a container of the process runtime carries the cluster's
 * data directory in its environment; a container of an image has an environment of its own, and is the child of one that
 * does. Idempotent.
 * @param options.graceMs how long programs may take after they were asked to end; 0: nobody asks them
 * @param startedIn the directories in which the cluster was started, if it may have been moved since
 */
export async function sweepContainers(
  name: string,
  { graceMs, isPlain }: { readonly graceMs: number; readonly isPlain: boolean } = { graceMs: 0, isPlain: false },
  startedIn: readonly string[] = [],
): Promise<void> {
  const { parents, marked } = readProcessTable(name, startedIn);
  const found: ProcessId[] = [];
  for (const [pid, parent] of parents) {
    if (!marked.has(pid) && !marked.has(parent)) continue;
    const process = identify(pid);
    if (process !== null) found.push(process);
  }
  // The shim of an isolated container is spared at first, so that it can record the exit status.
  const programs = found.filter(({ pid }) => isPlain || !marked.has(pid));
  if (graceMs > 0) await endProcesses(programs, graceMs);
  for (const { pid } of found) signalProcess(pid, "SIGKILL");
  await endProcesses(found, endGraceMs);
}

/** Every process's parent, and the processes that carry the cluster's mark (see {@linkcode sweepContainers}). */
export function readProcessTable(
  name: string,
  startedIn: readonly string[] = [],
): { parents: Map<number, number>; marked: Set<number> } {
  // A kubelet names the directory without symbolic links.
  const directories = [dataDirectory(name), withoutLinks(dataDirectory(name)), ...startedIn];
  return readMarkedProcesses(directories.map((each) => `SAUROPOD_CONTAINER_OF=${each}\0`));
}

/** Every process's parent, and the processes that have one of these texts in their environment. */
export function readMarkedProcesses(marks: readonly string[]): ReturnType<typeof readProcessTable> {
  const parents = new Map<number, number>();
  const marked = new Set<number>();
  for (const pid of runningPids()) {
    try {
      parents.set(pid, parentOf(pid));
      const environment = Deno.readTextFileSync(`/proc/${pid}/environ`);
      if (marks.some((mark) => environment.includes(mark))) marked.add(pid);
    } catch {
      continue; // Gone, or another user's: of a container that has stepped down from root, say, whose parent is ours.
    }
  }
  return { parents, marked };
}

/**
 * Limits and mounts that containers had on the machine. Idempotent.
 * @param startedIn the directories in which the cluster was started, if it may have been moved since
 */
export async function removeRuntimeState(
  spec: ClusterSpec,
  startedIn: readonly string[],
  platform: Platform,
): Promise<void> {
  if (runtimeOf(spec).usesCriSocket) {
    const { removeCriPods } = await import("../../../kubelet/runtime/mod.ts");
    await removeCriPods(criOf(spec), platform).catch((error) => {
      // It may have ended before the cluster, and its pods with it.
      platform.log.warn("pods may be left in the container runtime", { error: String(error) });
    });
  }
  for (const directory of new Set([dataDirectory(spec.name), ...startedIn])) {
    await removeLimitsAndMounts(spec, { directory }, platform);
  }
}

/**
 * Removes the cgroups, mounts, bridge, files and identity of workers that the cluster no longer has. It is idempotent.
 */
export async function removeFormerWorkers(spec: ClusterSpec, platform: Platform): Promise<void> {
  const own = dataDirectory(spec.name);
  for (const file of await platform.disk.list(`${own}/${layout.pki}`)) {
    const number = file.endsWith(".crt") ? workerNumberOf(spec, file.slice(0, -".crt".length)) : 0;
    if (number === 0 || spec.joined !== undefined || workerNumbers(spec).includes(number)) continue;
    const node = workerName(spec, number);
    const directory = `${own}/data/kubelet-${node}`;
    await removeLimitsAndMounts(spec, { node, directory }, platform);
    const network = await workerNetworkOf(spec, workerOf(spec, number), `${directory}/network`, platform);
    // The way out of all other pods may lead over its bridge.
    if (network?.nodeAddress !== relayOf(spec)?.address) await network?.tearDown();
    const identity = `${own}/${layout.pki}/${node}`;
    for (const path of [directory, `${own}/data/proxy-${node}`, `${identity}.key`, `${identity}.crt`]) {
      await platform.disk.remove(path, { recursive: true });
    }
  }
}

/** @param of the whole cluster, or one node */
async function removeLimitsAndMounts(
  spec: ClusterSpec,
  of: { readonly directory: string; readonly node?: string },
  platform: Platform,
): Promise<void> {
  // Storage drivers mount in any runtime, and removing the directory would go into their volumes.
  const mounts = await Deno.readTextFile("/proc/self/mountinfo").catch(() => "");
  const { managesContainers } = runtimeOf(spec);
  if (!managesContainers && !/\/data\/kubelet-[^/ ]+\/csi\//.test(mounts)) return;
  // Loaded when needed: most clusters have no such containers.
  const { createLauncher, openCgroups, podCgroup } = await import("../../../containers/mod.ts");
  const directory = `${dataDirectory(spec.name)}/run/sweep`;
  const launcher = createLauncher(platform, { directory, processor: Deno.build.arch });
  // One node's cgroups are removed by the supervisor, which finds them from its own.
  if (managesContainers && (of.node !== undefined || !await removeClusterCgroup(spec, platform))) {
    const cgroups = await openCgroups({ ...platform, signal: (pids, signal) => launcher.signal(pids, signal) });
    await cgroups.removeTree(podCgroup({ cluster: cgroupNameOf(spec), ...of }));
  }
  // The kernel names mounts by paths without links.
  const real = await Deno.realPath(of.directory).catch(() => of.directory);
  await launcher.unmount(...await launcher.below(real));
}

function parentOf(pid: number): number {
  return Number(procStatField(Deno.readTextFileSync(`/proc/${pid}/stat`), 4));
}

import { rootUpperDirectory } from "../../../base/mountinfo.ts";
import { procStatField } from "../../../base/proc_stat.ts";
import { readText } from "../../../platform/files.ts";
import type { Platform, ProcessId } from "../../../platform/mod.ts";
import { criSettingsOf, removeClusterCgroup } from "../../host/runtime/mod.ts";
import {
  cgroupNameOf,
  type ClusterSpec,
  hasOtherMachines,
  runtimeOf,
  workerName,
  workerNumberOf,
  workerNumbers,
  workerOf,
  workersOf,
} from "../../model/mod.ts";
import { egressRelayAddress } from "../../host/rootless/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { workerNetworkOf } from "../../host/network/mod.ts";
import {
  hostBuild,
  identifyProcess,
  isAlive,
  listDirectory,
  resolveSymlinks,
  runningPids,
  signalProcess,
  terminateProcesses,
  tryRead,
  waitForExit,
} from "../../system/mod.ts";

const endGraceMs = 6_000;
const maxKillRounds = 20;

/**
 * Stops the containers of a cluster whose kubelets have exited, which containers outlive by design. Shims, sandboxes
 * and process-runtime containers are found by the cluster's data directory in their environment, and image containers
 * as their children, or by their root if their shim has died. Idempotent.
 * @param options.graceMs the time between SIGTERM and SIGKILL, or 0 to kill immediately
 * @param startedIn the cluster's original directories, if it may have been moved
 */
export async function stopLeftoverContainers(
  name: string,
  { graceMs, isPlain }: { readonly graceMs: number; readonly isPlain: boolean } = { graceMs: 0, isPlain: false },
  startedIn: readonly string[] = [],
): Promise<void> {
  const { parents, marked } = readProcessTable(name, startedIn);
  const findContained = () => isPlain ? new Set<number>() : findContainerProcesses(directoriesOf(name, startedIn));
  const contained = findContained();
  const found: ProcessId[] = [];
  for (const [pid, parent] of parents) {
    // Only a container's first process gets SIGTERM, and passes it on as it sees fit.
    const isFirst = contained.has(pid) && !contained.has(parent);
    if (!marked.has(pid) && !marked.has(parent) && !isFirst) continue;
    const process = identifyProcess(pid);
    if (process !== null) found.push(process);
  }
  // The shim of an isolated container is spared at first, so that it can record the exit status.
  const programs = found.filter(({ pid }) => isPlain || !marked.has(pid));
  if (graceMs > 0) await terminateProcesses(programs, graceMs);
  for (const { pid } of found.filter(isAlive)) signalProcess(pid, "SIGKILL");
  await terminateProcesses(found, endGraceMs);
  // In the host's PID namespace, a container's other processes outlive its first.
  if (contained.size > 0) await killUntilGone(findContained);
  // A process that was forked after the listing has inherited the mark.
  if (marked.size > 0) await killUntilGone(() => readProcessTable(name, startedIn).marked);
}

/** Kills what `find` returns until it returns nothing, since a process may fork just before it dies. */
export async function killUntilGone(find: () => ReadonlySet<number>): Promise<void> {
  for (let round = 0; round < maxKillRounds; round++) {
    const processes = [...find()].flatMap((pid) => identifyProcess(pid) ?? []);
    if (processes.length === 0) return;
    for (const { pid } of processes) signalProcess(pid, "SIGKILL");
    if (!await waitForExit(processes, endGraceMs)) return;
  }
}

/**
 * Returns the processes whose root is the overlay of a container that is stored below one of `directories`. That holds
 * whatever their user, parent and environment, without cgroups, and after the directory has been deleted.
 */
export function findContainerProcesses(directories: readonly string[]): Set<number> {
  const upperDirectoryOf = (pid: number | "self") => rootUpperDirectory(tryRead(`/proc/${pid}/mountinfo`) ?? "");
  // This command may itself run in a container of an outer cluster that has the same path.
  const own = upperDirectoryOf("self");
  return new Set(
    runningPids().filter((pid) => {
      const upper = upperDirectoryOf(pid);
      return upper !== null && upper !== own && /\/pods\/[^/]+\/containers\/[^/]+\/\d+\/upper$/.test(upper) &&
        directories.some((directory) => upper.startsWith(`${directory}/`));
    }),
  );
}

/** Returns the paths by which a cluster's processes may know its directory. Kubelets resolve symlinks. */
function directoriesOf(name: string, startedIn: readonly string[]): string[] {
  return [dataDirectory(name), resolveSymlinks(dataDirectory(name)), ...startedIn];
}

/** Returns each process's parent, and the processes with the cluster's mark (see {@linkcode stopLeftoverContainers}). */
export function readProcessTable(
  name: string,
  startedIn: readonly string[] = [],
): { parents: Map<number, number>; marked: Set<number> } {
  return readMarkedProcesses(directoriesOf(name, startedIn).map((each) => `SAUROPOD_CONTAINER_OF=${each}\0`));
}

/** Returns each process's parent, and the processes whose environment contains one of `marks`. */
export function readMarkedProcesses(marks: readonly string[]): ReturnType<typeof readProcessTable> {
  const parents = new Map<number, number>();
  const marked = new Set<number>();
  for (const pid of runningPids()) {
    const stat = tryRead(`/proc/${pid}/stat`);
    if (stat === null) continue;
    parents.set(pid, Number(procStatField(stat, 4)));
    // Another user's environment is unreadable. A non-root container is found through its parent.
    const environment = tryRead(`/proc/${pid}/environ`) ?? "";
    if (marks.some((mark) => environment.includes(mark))) marked.add(pid);
  }
  return { parents, marked };
}

/** Removes CRI pods, cgroups and mounts. Idempotent. @param startedIn the original directories of a moved cluster */
export async function removeRuntimeState(
  spec: ClusterSpec,
  startedIn: readonly string[],
  platform: Platform,
): Promise<void> {
  if (runtimeOf(spec).usesCriSocket) {
    const { removeCriPods } = await import("../../../kubelet/runtime/mod.ts");
    await removeCriPods(criSettingsOf(spec), platform).catch((error) => {
      // The runtime may have stopped already, along with its pods.
      platform.log.warn("pods may be left in the container runtime", { error: String(error) });
    });
  }
  for (const directory of new Set([dataDirectory(spec.name), ...startedIn])) {
    await removeLimitsAndMounts(spec, { directory }, platform);
  }
  for (const { node } of workersOf(spec)) await endProcessSandboxes(spec, node, platform);
}

/** Makes a node's pods of plain processes start over in new sandboxes, as other runtimes' do once theirs have ended. */
export async function endProcessSandboxes(spec: ClusterSpec, node: string, { disk }: Platform): Promise<void> {
  if (runtimeOf(spec).images !== "built-in") return;
  const { markSandboxesLost } = await import("../../../kubelet/records/mod.ts");
  await markSandboxesLost(disk, `${dataDirectory(spec.name)}/data/kubelet-${node}`);
}

/** Removes the cgroups, mounts, bridge, files and identity of former workers. Idempotent. */
export async function removeFormerWorkers(spec: ClusterSpec, platform: Platform): Promise<void> {
  const clusterDirectory = dataDirectory(spec.name);
  for (const file of await platform.disk.list(`${clusterDirectory}/${clusterPaths.pki}`)) {
    const number = file.endsWith(".crt") ? workerNumberOf(spec, file.slice(0, -".crt".length)) : 0;
    if (number === 0 || spec.joined !== undefined || workerNumbers(spec).includes(number)) continue;
    const node = workerName(spec, number);
    const directory = `${clusterDirectory}/data/kubelet-${node}`;
    await removeLimitsAndMounts(spec, { node, directory }, platform);
    const network = await workerNetworkOf(spec, workerOf(spec, number), `${directory}/network`, platform);
    // Keep the relay's bridge, because all other pods may use it for egress.
    if (network?.nodeAddress !== egressRelayAddress(spec)?.address) await network?.tearDown();
    const identity = `${clusterDirectory}/${clusterPaths.pki}/${node}`;
    for (const path of [directory, `${clusterDirectory}/data/proxy-${node}`, `${identity}.key`, `${identity}.crt`]) {
      await platform.disk.remove(path, { recursive: true });
    }
  }
}

/**
 * Returns this machine's present and former nodes, or null if the cluster's whole cgroup is this machine's. Machines that
 * are namespaces or containers of one host share that cgroup.
 */
async function ownNodesIfShared(spec: ClusterSpec, directory: string, { disk }: Platform): Promise<string[] | null> {
  if (!hasOtherMachines(spec)) return null;
  const entries = await listDirectory(`${directory}/data`, disk) ?? [];
  const withData = entries.flatMap((entry) => /^kubelet-(.+)$/.exec(entry)?.[1] ?? []);
  return [...new Set([...workersOf(spec).map(({ node }) => node), ...withData])];
}

/** Removes the cgroups and mounts of the whole cluster, or of one node if `of.node` is set. */
export async function removeLimitsAndMounts(
  spec: ClusterSpec,
  of: { readonly directory: string; readonly node?: string },
  platform: Platform,
): Promise<void> {
  // CSI drivers mount volumes in any runtime, and deleting the directory would recurse into them.
  const mounts = await readText(platform.disk, "/proc/self/mountinfo").catch(() => "");
  const { managesContainers } = runtimeOf(spec);
  if (!managesContainers && !/\/data\/kubelet-[^/ ]+\/csi\//.test(mounts)) return;
  // Imported lazily, because most clusters have no such containers.
  const { createLauncher, openCgroups, podCgroup } = await import("../../../containers/mod.ts");
  const directory = `${dataDirectory(spec.name)}/run/sweep`;
  const launcher = createLauncher(platform, { directory, processor: hostBuild.arch });
  const cluster = cgroupNameOf(spec);
  const nodes = of.node === undefined ? await ownNodesIfShared(spec, of.directory, platform) : [of.node];
  const paths = nodes?.map((node) => podCgroup({ cluster, node })) ?? [podCgroup({ cluster })];
  // The supervisor removes a single node's cgroups, locating them relative to its own cgroup.
  if (managesContainers && (of.node !== undefined || !await removeClusterCgroup(spec, paths, platform))) {
    const cgroups = await openCgroups({ ...platform, signal: (pids, signal) => launcher.signal(pids, signal) });
    for (const path of paths) await cgroups.removeTree(path);
  }
  // The kernel reports mount paths with symlinks resolved.
  const real = await platform.disk.realPath(of.directory).catch(() => of.directory);
  await launcher.unmount(...await launcher.below(real));
}

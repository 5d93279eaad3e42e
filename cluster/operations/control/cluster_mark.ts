/**
 * Every process of a cluster carries a description of it, the mark, in its environment. If the cluster's directory is
 * deleted or moved, the pid files are lost and the mark is the only way to find its resources.
 */
import { omitUndefined } from "../../../base/objects.ts";
import type { Disk, ProcessId } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory, homeDirectory, parseSpec } from "../../directory/mod.ts";
import {
  currentUid,
  hostEnvironment,
  hostSystem,
  identifyProcess,
  markVariable,
  readProcLink,
  readTextIfPresent,
  runningPids,
} from "../../system/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";

export interface ClusterProcessMarker {
  /** The directory in which the cluster was started, with symlinks unresolved. */
  readonly namedDirectory: string;
  /** The same directory with symlinks resolved, as it appears in containers' marks and mounts. */
  readonly directory: string;
  /** The network namespace of the command that started the cluster, which holds a root cluster's interfaces. */
  readonly network: string;
  /** Only the fields that the clean-up needs, and no secrets. */
  readonly spec: ClusterSpec;
  /** The CA certificate, which identifies the cluster's context in a kubeconfig. */
  readonly ca: string;
}

export interface MarkedCluster extends ClusterProcessMarker {
  readonly processes: ProcessId[];
}

/** The environment for a process that a command starts for the cluster. Its children inherit the mark. */
export async function markerEnvironment(full: ClusterSpec, disk: Disk): Promise<Record<string, string>> {
  const { version, name, clusterId, controlPlanes, workers, hollowNodes, runtime, timers, slice, port } = full;
  const { podCidr, serviceCidr, enclosed, criAddress, cni, kindName, firstPort } = full;
  const required = { version, name, clusterId, controlPlanes, workers, hollowNodes, runtime, timers, slice, port };
  const namedDirectory = dataDirectory(name);
  const mark: ClusterProcessMarker = {
    namedDirectory,
    directory: await disk.realPath(namedDirectory),
    network: readProcLink("self/ns/net"),
    spec: { ...required, ...omitUndefined({ podCidr, serviceCidr, enclosed, criAddress, cni, kindName, firstPort }) },
    ca: await readTextIfPresent(`${namedDirectory}/${clusterPaths.pki}/ca.crt`, disk) ?? "",
  };
  // Pass an absolute SAUROPOD_HOME, because components run in the cluster's directory.
  return { [markVariable]: JSON.stringify(mark), SAUROPOD_HOME: homeDirectory() };
}

/** This process's mark, for children that do not inherit its environment. */
export function ownMarkerEnvironment(): Record<string, string> {
  const mark = hostEnvironment()[markVariable];
  return mark === undefined ? {} : { [markVariable]: mark };
}

/**
 * Returns the clusters of any home that have running processes. A mark can be forged, and a container may use the same
 * home path, so only this user's processes in this PID and network namespace count.
 */
export function findMarkedClusters(): MarkedCluster[] {
  const pids = readProcLink("self/ns/pid");
  const network = readProcLink("self/ns/net");
  const found = new Map<string, MarkedCluster>();
  for (const pid of runningPids()) {
    const entry = hostSystem.processes.variable(pid, markVariable);
    const mark = entry === null ? null : parseMark(entry);
    if (mark === null || mark.network !== network || readProcLink(`${pid}/ns/pid`) !== pids) continue;
    const process = identifyProcess(pid);
    if (process === null || hostSystem.processes.uid(pid) !== currentUid()) continue;
    const key = `${mark.spec.clusterId} ${mark.directory}`;
    found.getOrInsertComputed(key, () => ({ ...mark, processes: [] })).processes.push(process);
  }
  return [...found.values()];
}

/** The working directories of the cluster's processes, which follow its directory when that is renamed. */
export function workingDirectories({ processes }: MarkedCluster): string[] {
  return [...new Set(processes.map(({ pid }) => readProcLink(`${pid}/cwd`)))].filter((path) => path !== "");
}

function parseMark(text: string): ClusterProcessMarker | null {
  try {
    const { namedDirectory, directory, network, spec, ca } = JSON.parse(text);
    if (![namedDirectory, directory, network, ca].every((each) => typeof each === "string")) return null;
    return { namedDirectory, directory, network, ca, spec: parseSpec(JSON.stringify(spec), markVariable) };
  } catch {
    return null;
  }
}

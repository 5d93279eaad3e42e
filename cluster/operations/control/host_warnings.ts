/** The warnings about the host that `up` and `start` print. */
import type { Platform } from "../../../platform/mod.ts";
import { chooseRuntime, endsAtLogout, readClusterCgroup, unenforcedLimitWarnings } from "../../host/runtime/mod.ts";
import {
  controllersOf,
  delegationProblems,
  exists,
  failedError,
  linuxHint,
  probeCgroup,
  resolveSymlinks,
} from "../../system/mod.ts";
import { findEgressProblem, findIdMappingProblem } from "../../host/rootless/mod.ts";
import { readRoutedCidrs, shadowedRangeWarnings } from "../../host/network/mod.ts";
import { type ClusterSpec, isRootless, runtimeOf } from "../../model/mod.ts";

export const logoutProblem = {
  says: "A cluster ends when you log out (start resumes it)",
  way: "deno task cluster doctor --fix, or loginctl enable-linger, keeps it running",
} as const;

/** Describes what limits a running cluster's containers on this host, each with its fix. */
export async function hostWarnings(
  spec: ClusterSpec,
  supervisorPid: number,
  platform: Platform,
): Promise<string[]> {
  const { name, runtime } = spec;
  if (!runtimeOf({ runtime }).managesContainers) return unenforcedLimitWarnings(spec, []);
  const cgroup = await readClusterCgroup(name);
  const limits = await cgroupProblems(cgroup, platform);
  const common = [
    ...missingMounts(spec),
    ...limits,
    ...unenforcedLimitWarnings(spec, limits),
    ...shadowedRangeWarnings(spec, await readRoutedCidrs()),
  ];
  if (!isRootless(spec)) return common;
  const hasScope = cgroup?.includes("/user@") === true;
  const logout = await endsAtLogout({ hasScope }) ? `${logoutProblem.says}: ${logoutProblem.way}` : null;
  return [...common, await findIdMappingProblem(supervisorPid), await findEgressProblem(name, supervisorPid), logout]
    .filter((line) => line !== null);
}

/** `start` does not create a missing directory again, since it may be on a disk that is not mounted. */
function missingMounts({ workerOptions = {}, isolateNodes }: ClusterSpec): string[] {
  const paths = new Set(Object.values(workerOptions).flatMap(({ mounts = [] }) => mounts.map((each) => each.hostPath)));
  return [...paths].flatMap((path) => {
    if (!exists(path)) return [`${path}, which a node mounts, no longer exists`];
    const hasLink = isolateNodes === true && resolveSymlinks(path) !== path;
    return hasLink ? [`${path}, which a node mounts, now has a symbolic link in it, and pods cannot mount it`] : [];
  });
}

/** Returns a warning for each node limit, such as CPU or memory, that is advertised but not enforced. */
export async function nodeSizeWarnings(spec: ClusterSpec, platform: Platform): Promise<string[]> {
  const { managesContainers } = runtimeOf(spec);
  return unenforcedLimitWarnings(
    spec,
    managesContainers ? await cgroupProblems(await readClusterCgroup(spec.name), platform) : [],
  );
}

async function cgroupProblems(delegated: string | null, platform: Platform): Promise<readonly string[]> {
  return await (delegated === null ? probeCgroup(platform) : delegationProblems(await controllersOf(delegated)));
}

/** Rechecks container support, which a reboot may have changed. @throws CliError with the cause and the fix */
export async function requireContainerSupport({ name, runtime }: ClusterSpec): Promise<void> {
  if (!runtimeOf({ runtime }).managesContainers) return;
  const { obstacles } = await chooseRuntime(runtime);
  if (obstacles.length === 0) return;
  throw failedError(`Cluster "${name}" cannot start, because containers cannot run here now`, {
    hint: obstacles.join(". "),
  });
}

/** Returns the closing notice of `up` and `start` for a cluster that cannot run every image. */
export function runtimeFallbackNotice({ name, runtime, workers, containerObstacle }: ClusterSpec): string[] {
  const { images } = runtimeOf({ runtime });
  if (images === "none" && workers > 0 && containerObstacle !== undefined) {
    return [`${containerObstacle}, so the nodes are simulated (runtime hollow).`, `For real pods, ${linuxHint}.`];
  }
  if (images !== "built-in" || workers === 0) return [];
  if (containerObstacle === undefined) return ["Runtime process: only the built-in images run"];
  return [
    "WARNING: containers cannot run here, so only the built-in images run (runtime process), and nginx will not.",
    `${containerObstacle}. Then make the cluster again: down --name ${name}, and repeat up.`,
  ];
}

import { errorMessage } from "../base/errors.ts";
import { containerGraceMs, removeCluster, stopCluster } from "../cluster/operations/lifecycle/mod.ts";
import { DeadlineError } from "../cluster/system/mod.ts";
import {
  checkClusterName,
  clusterDirectories,
  clusterNames,
  directoryState,
  homeDirectory,
  readSpec,
} from "../cluster/directory/mod.ts";
import {
  listDirectoryProblems,
  queryStatusAfterStandbys,
  requireDirectoryInPlace,
  runningClustersOf,
} from "../cluster/operations/control/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { balancerUrl, type ClusterSpec, isWorkerOnly } from "../cluster/model/mod.ts";
import { ok, print, printFailure, printNote, printProgress, table } from "./output.ts";

/** Stops and deletes a cluster, or all clusters if `name` is null. One failure does not skip the remaining clusters. */
export async function down(name: string | null): Promise<void> {
  const platform = cliPlatform();
  const failures: unknown[] = [];
  const displaced = listDirectoryProblems().map((each) => each.name);
  for (
    const each of name === null
      ? new Set([...await clusterDirectories(platform.disk), ...displaced])
      : [checkClusterName(name)]
  ) {
    if (await directoryState(each, platform.disk) === "absent" && !displaced.includes(each)) {
      printProgress(`No cluster named "${each}": nothing to remove`);
      const others = await clusterNames();
      if (others.length > 0) printNote(`choose one with --name: ${others.join(", ")}`);
      continue;
    }
    try {
      for (const problem of await removeCluster(each, platform)) printNote(problem);
      ok(`removed ${each}`);
    } catch (error) {
      if (name === null) printFailure(`${each} was not removed`);
      failures.push(error);
    }
  }
  if (failures.length > 0) throw failures[0];
}

/** Stops the cluster's processes and keeps its data, so that `start` can resume it. */
export async function stop(spec: ClusterSpec, podGraceMs: number): Promise<void> {
  if (runningClustersOf(spec.name).original !== null) requireDirectoryInPlace(spec.name);
  await stopCluster(spec.name, containerGraceMs, cliPlatform(), podGraceMs);
  ok(`stopped ${spec.name}; deno task cluster start --name ${spec.name} resumes it`);
}

/** The output of `list -o json`. Scripts rely on this shape. */
interface ListedCluster {
  readonly name: string;
  readonly state: "Ready" | "NotReady" | "Stopped";
  /** The number of control planes on this machine, which is 0 if it joined as a worker. */
  readonly controlPlanes: number;
  readonly workers: number;
  readonly runtime: string;
  readonly apiServer: string;
  readonly directory: string;
}

export async function list(output: "text" | "json"): Promise<void> {
  const platform = cliPlatform();
  const rows: ListedCluster[] = [];
  const displaced = listDirectoryProblems();
  for (const name of await clusterDirectories(platform.disk)) {
    const spec = await readSpec(name).catch((error) => (printNote(errorMessage(error)), null));
    if (spec === null) continue;
    const state = await queryStatusAfterStandbys(name, platform).then((status): ListedCluster["state"] => {
      if (spec.isRemoved) return "Stopped";
      // The components outlive a supervisor that was killed.
      if (status === null) return runningClustersOf(name).own.length > 0 ? "NotReady" : "Stopped";
      const isReady = !status.isStopping && status.components.every((each) => each.ready);
      return isReady && !displaced.some((each) => each.name === name) ? "Ready" : "NotReady";
    }, (error): "NotReady" => {
      if (!(error instanceof DeadlineError)) throw error;
      printNote(error.message);
      return "NotReady";
    });
    rows.push({
      name,
      state,
      controlPlanes: isWorkerOnly(spec) ? 0 : spec.controlPlanes,
      workers: spec.workers + spec.hollowNodes,
      runtime: spec.runtime,
      apiServer: isWorkerOnly(spec) ? `https://${spec.joined?.server}` : balancerUrl(spec),
      directory: `${homeDirectory()}/${name}`,
    });
  }
  for (const { cause, cure } of displaced) printNote(`${cause}: ${cure}`);
  if (output === "json") return print(JSON.stringify(rows, null, 2));
  if (rows.length === 0) return printProgress("No clusters. deno task cluster up makes one");
  print(table(
    ["NAME", "STATE", "CONTROL-PLANES", "NODES", "RUNTIME", "API"],
    rows.map((row) => {
      return [row.name, row.state, String(row.controlPlanes), String(row.workers), row.runtime, row.apiServer];
    }),
  ));
}

/** Gives the components of a supervisor that has died to a new one, so that no pod notices. */
import { asRecord, items, text } from "../../../api/json_value.ts";
import { poll } from "../../../platform/async/mod.ts";
import type { Platform, ProcessId } from "../../../platform/mod.ts";
import { clusterPaths, dataDirectory, ownVersion } from "../../directory/mod.ts";
import { decodeTable } from "../../host/faults/mod.ts";
import { type InheritedProcess, isSharedProcess, writeHandoverFile } from "../../host/supervisor/mod.ts";
import {
  type ClusterSpec,
  entryModuleName,
  type Instance,
  isRootless,
  processesOf,
  stopGraceMs,
} from "../../model/mod.ts";
import {
  asProcessId,
  findOnPath,
  parseObjectOrEmpty,
  readRunningProcess,
  runsEntry,
  terminateProcesses,
  tryRead,
} from "../../system/mod.ts";
import { markForRestart, unmarkForRestart } from "./cluster_control.ts";
import { runningClustersOf } from "./displaced.ts";
import { createLiveControl, launchSupervisor } from "./processes.ts";

/** A component dials a new supervisor within a second, and then repeats its last report. Older releases' never do. */
const reportMs = 4_000;

export interface Orphans {
  readonly components: readonly InheritedProcess[];
  /** The processes that the spec no longer has. They are left from an interrupted change. */
  readonly surplus: readonly ProcessId[];
  readonly areOfThisVersion: boolean;
}

/** Returns the components that run without a supervisor, or null if there are none or they cannot be adopted. */
export async function findOrphans(spec: ClusterSpec): Promise<Orphans | null> {
  const directory = dataDirectory(spec.name);
  const marked = runningClustersOf(spec.name).own.flatMap(({ processes }) => processes);
  // A supervisor that still runs has lost its socket. A new one knows no faults, and so would never undo them.
  if (await readRunningProcess(`${directory}/${clusterPaths.supervisorPid}`) !== null) return null;
  if (decodeTable(tryRead(`${directory}/${clusterPaths.faults}`)).faults.length > 0) return null;
  if (isRootless(spec) && await findOnPath("nsenter") === null) return null;
  const state = parseObjectOrEmpty(tryRead(`${directory}/${clusterPaths.state}`));
  const recorded = Map.groupBy(items(state["components"]), (each) => asProcessId(each)?.pid);
  const wanted = processesOf(spec);
  // The supervisor may have died between starting a process and recording it.
  function namesOf({ pid }: ProcessId): string[] {
    const own = wanted.find(({ kind, name }) => runsEntry(pid, entryModuleName(kind), name));
    return own === undefined ? recorded.get(pid)?.map((each) => text(asRecord(each)["name"])) ?? [] : [own.name];
  }
  const byName = new Map(marked.flatMap((process) => namesOf(process).map((name) => [name, process] as const)));
  const components = wanted.flatMap((instance) => {
    const process = byName.get(instance.name);
    return process === undefined ? [] : [{ process, status: unknownStatus(instance, process) }];
  });
  // The new supervisor stops the surplus components of a shared process that it adopts.
  const surplus = marked.filter((each) =>
    (namesOf(each).length > 0 || isSharedProcess(each)) && !components.some(({ process }) => process === each)
  );
  if (components.length === 0) return null;
  return {
    components,
    surplus,
    areOfThisVersion: state["version"] === ownVersion(),
  };
}

function unknownStatus({ name, kind, worker, address }: Instance, { pid }: ProcessId): InheritedProcess["status"] {
  const unknown = { role: "", detail: "", ready: false, state: "starting", restarts: 0, readyAfterMs: null } as const;
  return { name, kind, node: worker?.node ?? null, pid, address, ...unknown };
}

/**
 * Starts a supervisor for the orphans. Those that are of another version, or do not report to it, are marked for the
 * restart that {@linkcode applySpec} carries out. All are marked at first, in case this is interrupted.
 */
export async function adoptOrphans(spec: ClusterSpec, orphans: Orphans, platform: Platform): Promise<void> {
  const { components, surplus, areOfThisVersion } = orphans;
  const control = createLiveControl(spec.name, platform);
  const marked = await markForRestart(control, components.map(({ status }) => status.name));
  await terminateProcesses(surplus, stopGraceMs);
  await writeHandoverFile(dataDirectory(spec.name), components);
  await launchSupervisor(spec, platform, { beside: components[0]?.process });
  if (!areOfThisVersion) return;
  let silent: string[] = [];
  await poll(platform, { timeoutMs: reportMs, intervalMs: 50 }, async () => {
    silent = (await control.status()).components.filter((each) => each.inherited && !each.ready).map(({ name }) =>
      name
    );
    return silent.length === 0;
  });
  await unmarkForRestart(control, marked.filter((name) => !silent.includes(name)));
}

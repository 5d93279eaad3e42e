/** The verbs that inject single faults and heal them. */
import { clusterPaths, dataDirectory } from "../cluster/directory/mod.ts";
import { adminClient, cliPlatform } from "../cluster/host/access/mod.ts";
import { type ComponentState, describeFaults, type Fault, type FaultRequest } from "../cluster/host/faults/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import {
  createLiveControl,
  healFaults,
  injectFaults,
  liveFaultableCluster,
} from "../cluster/operations/control/mod.ts";
import type { Platform } from "../platform/mod.ts";
import { ok, printNote } from "./output.ts";

/** The owner recorded on faults injected from the command line. `heal` removes faults of every owner. */
const owner = "user";

/** Injects a fault, which lasts until `chaos heal` is run or its time is over. */
export async function chaosInject(spec: ClusterSpec, request: FaultRequest): Promise<void> {
  const platform = cliPlatform();
  const cluster = liveFaultableCluster(spec, platform);
  // The message shows the process that was chosen, which may be gone by then.
  const seen = new Map<string, ComponentState>();
  const states: typeof cluster.states = async (options) => {
    const all = await cluster.states(options);
    for (const each of all) seen.getOrInsert(each.name, each);
    return all;
  };
  const { faults, silent } = await injectFaults(request, owner, { ...cluster, states }, platform);
  const flag = spec.name === "default" ? "" : ` --name ${spec.name}`;
  for (const fault of faults) {
    const { name, role, pid } = seen.get(fault.targets[0] ?? "") ?? {};
    if (fault.verb === "disk-full") {
      fault.disks?.forEach(({ component }) => ok(`${component}: its disk is full`));
      if (fault.volumePodUids?.length) ok(`${fault.targets[0]}: its crash-test volumes are full`);
    } else if (name === undefined || fault.verb !== "kill" && fault.verb !== "pause") {
      fault.lines.forEach((line) => ok(line));
    } else if (fault.verb === "kill") ok(`killed ${name}${role === "" ? "" : ` (${role})`}, pid ${pid}`);
    else ok(`paused ${name}, pid ${pid}; deno task cluster chaos resume ${name} resumes it`);
  }
  noteSilence(silent);
  const forMs = Math.max(...faults.map(({ forMs = Infinity }) => forMs));
  if (forMs === 0) return;
  const lasts = faults.some(({ shutdown }) => shutdown) ? "it then stays off for" : "it lasts";
  printNote(
    `${forMs === Infinity ? "" : `${lasts} ${forMs / 1_000} s, unless `}deno task cluster chaos heal${flag} ends it`,
  );
}

/** Ends the pause of one target, or every pause if `target` is undefined. */
export async function chaosResume(spec: ClusterSpec, target: string | undefined, namespace?: string): Promise<void> {
  const { faults, resumed } = await healFaults(spec, { verb: "pause", target, namespace }, cliPlatform());
  for (const { name, pid } of resumed) ok(`resumed ${name}, pid ${pid}`);
  const isListed = (fault: Fault) => resumed.some(({ name }) => fault.targets.includes(name));
  for (const fault of faults) if (!isListed(fault)) ok(`resumed ${fault.targets.join(", ")}`);
  if (faults.length + resumed.length === 0) {
    printNote(target === undefined ? "nothing was paused" : `${target} was not paused by itself`);
  }
}

/** Removes the faults of one target, or all faults, regardless of their owner. */
export async function chaosHeal(spec: ClusterSpec, target?: string, namespace?: string): Promise<void> {
  const platform = cliPlatform();
  const { faults, resumed, remaining, silent } = await healFaults(spec, { target, namespace }, platform);
  const lines = describeFaults({ faults });
  const unlisted = resumed.filter(({ name }) =>
    !faults.some(({ outages = [] }) => outages.some((each) => each.name === name))
  );
  for (const line of [...lines, ...unlisted.map(({ name }) => `${name} is paused`)]) ok(`healed: ${line}`);
  noteSilence(silent);
  const hadFullDisk = faults.some(({ disks = [] }) => disks.some(({ full }) => full));
  // The alarms end first, because undoing an experiment writes to the store.
  if (hadFullDisk && spec.store === undefined) await clearNoSpaceAlarms(spec, platform);
  const undone = target === undefined ? await undoExperiments(spec, platform) : [];
  for (const line of undone) ok(`healed: ${line}`);
  if (lines.length + resumed.length + undone.length === 0) {
    ok(remaining.length === 0 ? "nothing was broken" : `no fault was aimed at ${target}`);
  }
  for (const line of describeFaults({ faults: remaining })) printNote(`still broken: ${line}`);
}

/** Removes the cordons, taints and client pods that killed experiments have left. It needs the API only if there are any. */
async function undoExperiments(spec: ClusterSpec, platform: Platform): Promise<string[]> {
  if (await platform.disk.stat(`${dataDirectory(spec.name)}/${clusterPaths.experimentUndo}`) === null) return [];
  const { undoJournalledChanges } = await import("../experiments/engine/steps/node_changes.ts");
  const { removeAbandonedClients } = await import("../experiments/engine/client_pods/client_records.ts");
  const directory = dataDirectory(spec.name);
  const client = adminClient(spec, platform);
  return [
    ...await undoJournalledChanges(directory, client, platform),
    ...await removeAbandonedClients(directory, client, platform.disk),
  ];
}

function noteSilence(silent: readonly string[]): void {
  if (silent.length > 0) printNote(`not yet known to ${silent.join(", ")} (paused, or very busy)`);
}

/** If the store cannot be reached the NOSPACE alarm stays, and `etcdctl alarm disarm` clears it later. */
async function clearNoSpaceAlarms(spec: ClusterSpec, platform: Platform): Promise<void> {
  // Imported lazily, because no other command in this file needs the store client.
  const [{ disarmNoSpaceAlarms, withStore }, { StoreError }] = await Promise.all([
    import("../cluster/operations/reshape/mod.ts"),
    import("../store/mod.ts"),
  ]);
  try {
    for (const member of await withStore(createLiveControl(spec.name, platform), disarmNoSpaceAlarms)) {
      ok(`${member}: its NoSpace alarm is off`);
    }
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    printNote(`the store did not answer (${error.code}): NoSpace alarms, if any, are still on`);
  }
}

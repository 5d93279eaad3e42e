/** Injects faults into a running cluster and heals them, through its supervisor. */
import type { Platform } from "../../../platform/mod.ts";
import { dataDirectory } from "../../directory/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import {
  addition,
  type Fault,
  type FaultableCluster,
  type FaultRequest,
  isHealedBy,
  namesToHeal,
  planFaults,
} from "../../host/faults/mod.ts";
import { type ComponentStatus, isPaused, pauseProcess, resumeProcess } from "../../host/supervisor/mod.ts";
import { createVolumePowerControl, listServedVolumes } from "../../host/volumes/mod.ts";
import { type ClusterSpec, instancesOf, processesOf } from "../../model/mod.ts";
import { type CliError, notReadyError, NotRunningError, signalProcess } from "../../system/mod.ts";
import { withLeaders } from "./component_statuses.ts";
import { requestFaultChange, requireRunning } from "./processes.ts";
import { objectListers } from "./object_listers.ts";

export function liveFaultableCluster(spec: ClusterSpec, platform: Platform): FaultableCluster {
  const listers = () => objectListers(adminClient(spec, platform));
  return {
    spec,
    instances: [...instancesOf(spec), ...spec.allInOne ? processesOf(spec) : []],
    async states({ withLeases }) {
      const status = await requireRunning(spec.name, platform);
      const all = withLeases ? await withLeaders(spec, status, platform) : status.components;
      const paused = new Set(pausedAmong(spec, all).map(({ name }) => name));
      return all.map((each) => paused.has(each.name) ? { ...each, state: "paused" } : each);
    },
    nodes: (selector) => listers().nodes(selector),
    pods: (namespace, selectors) => listers().pods(namespace, selectors),
    crashTestVolumes: () => listServedVolumes(dataDirectory(spec.name), platform.disk),
    volumePower: createVolumePowerControl(dataDirectory(spec.name), platform),
  };
}

function pausedAmong(
  spec: ClusterSpec,
  all: readonly Pick<ComponentStatus, "name" | "pid" | "isFrozen">[],
): { name: string; pid: number }[] {
  const directory = dataDirectory(spec.name);
  return all.flatMap(({ name, pid, isFrozen }) =>
    pid !== null && (isFrozen || isPaused({ directory, name, pid })) ? [{ name, pid }] : []
  );
}

/** @returns the faults, and the components that do not know of them yet @throws CliError if they cannot be injected */
export async function injectFaults(
  request: FaultRequest,
  owner: string,
  cluster: FaultableCluster,
  platform: Platform,
): Promise<{ readonly faults: readonly Fault[]; readonly silent: readonly string[] }> {
  const { name } = cluster.spec;
  const { isOfEarlierRelease } = await requestFaultChange(name, null, platform);
  const faults = await planFaults(request, owner, cluster);
  if (isOfEarlierRelease) await injectAsEarlierRelease(faults, cluster);
  return { faults, silent: (await requestFaultChange(name, addition(faults), platform)).silent };
}

/** A supervisor of an earlier release knows only the faults of links and full disks, and leaves signals to the command. */
async function injectAsEarlierRelease(faults: readonly Fault[], cluster: FaultableCluster): Promise<void> {
  const { name } = cluster.spec;
  const outages = faults.flatMap(({ outages = [] }) => outages);
  const isUnknown = ({ forMs, packets = [], clocks = [], disks = [] }: Fault) =>
    Boolean(forMs) || packets.length + clocks.length > 0 || disks.some(({ full }) => !full);
  if (
    faults.some(isUnknown) ||
    outages.some(({ scope, state }) => scope !== "component" || !["killed", "paused"].includes(state))
  ) {
    throw earlierReleaseError(name, "does not have this fault");
  }
  const states = await cluster.states({ withLeases: false });
  for (const outage of outages) {
    const pid = states.find((each) => each.name === outage.name)?.pid ?? null;
    const isHit = pid !== null &&
      (outage.state === "killed"
        ? signalProcess(pid, "SIGKILL")
        : pauseProcess({ directory: dataDirectory(name), name: outage.name, pid }));
    if (!isHit) throw new NotRunningError(outage.name);
  }
}

function earlierReleaseError(name: string, lack: string): CliError {
  return notReadyError(`Cluster "${name}" runs an earlier release, which ${lack}`, {
    hint: `deno task cluster upgrade --all --name ${name}`,
  });
}

/** Heals the faults of every owner, or only those of a verb or a target. It also resumes what was stopped by other means. */
export async function healFaults(
  spec: ClusterSpec,
  { verb, target, namespace = "default" }: {
    readonly verb?: string;
    readonly target?: string | undefined;
    readonly namespace?: string | undefined;
  },
  platform: Platform,
) {
  const cluster = liveFaultableCluster(spec, platform);
  const before = (await requestFaultChange(spec.name, null, platform)).table.faults;
  const names: (string | undefined)[] = target === undefined
    ? [undefined]
    : await namesToHeal({ target, namespace }, before, cluster);
  const paused = pausedAmong(spec, (await requireRunning(spec.name, platform)).components);
  const changes = names.map((
    name,
  ) => ({ kind: "heal", owner: null, ...verb && { verb }, ...name && { target: name } } as const));
  let result = await requestFaultChange(spec.name, null, platform);
  if (result.isOfEarlierRelease && verb === undefined && target !== undefined) {
    throw earlierReleaseError(spec.name, "can only heal all faults at once");
  }
  for (const change of changes) {
    // An earlier release would heal everything.
    if (!result.isOfEarlierRelease || verb === undefined) {
      result = await requestFaultChange(spec.name, change, platform);
    }
  }
  const remaining = result.table.faults;
  const isStillHit = (name: string) => remaining.some(({ outages = [] }) => outages.some((each) => each.name === name));
  const resumed = paused.filter(({ name }) => (target === undefined || names.includes(name)) && !isStillHit(name));
  for (const each of resumed) resumeProcess({ directory: dataDirectory(spec.name), ...each });
  const faults = before.filter((fault) => changes.some((change) => isHealedBy(change, fault)));
  return { faults, resumed, remaining, silent: result.silent };
}

/** The faults of disks. They reach components and crash-test volumes, and no other file of a pod. */
import type { DiskCondition } from "../../../platform/faults/mod.ts";
import { usageError } from "../../system/portable.ts";
import { type FaultDraft, processesOfTarget } from "./effects.ts";
import { powerLossesOf } from "./queries.ts";
import { type FaultTable, type VolumeFault, wordsKeyOf } from "./table.ts";
import type { FaultableCluster, MountedVolume, Target } from "./targets.ts";

export interface DiskFaultContext {
  readonly volumes: readonly MountedVolume[];
  /** The fault was injected earlier, so it is no error if a pod has given up its volumes since. */
  readonly isStanding: boolean;
}

/** @throws CliError if the target has no disk that the fault could reach */
export function diskFaultOf(
  target: Target,
  condition: DiskCondition,
  cluster: FaultableCluster,
  { volumes, isStanding }: DiskFaultContext,
): Omit<FaultDraft, "targets"> {
  const { name, nodes, pods } = target;
  const places = [
    ...nodes.filter(({ isSimulated }) => !isSimulated).map((node) => ({ node: node.name })),
    ...pods.map(({ uid, node }) => ({ node: node.name, podUid: uid })),
  ];
  const reached = volumes.filter((volume) => places.some((place) => includes(place, volume)));
  // The components of an all-in-one cluster share one disk, but its volumes do not.
  const isVolumesOnly = cluster.spec.allInOne && places.length > 0 && target.instances.length === 0 &&
    (reached.length > 0 || isStanding);
  const components = isVolumesOnly ? [] : processesOfTarget(target, cluster);
  if (components.length + reached.length === 0 && !(isStanding && places.length > 0)) throw noDiskError(target);
  const sparesPods = nodes.length > 0 && reached.length === 0;
  const scope = sparesPods ? " (without its pods)" : nodes.length > 0 ? " (with its crash-test volumes)" : "";
  const state = condition.full ? "full" : condition.stalled ? "stalled" : `+${condition.delayMs} ms`;
  return {
    lines: [`${name}${scope} disk ${state}`],
    unaffected: sparesPods ? [`The disks of the pods on ${name} are not affected`] : [],
    disks: components.map((each) => ({ component: each.name, ...condition })),
    ...places.length > 0 && {
      volumes: places.map((place) => ({ ...place, ...condition })),
      volumePodUids: [...new Set(reached.flatMap(({ podUids }) => podUids))],
    },
  };
}

function noDiskError({ name, pods }: Target): Error {
  return usageError(`${name} has no disk of its own`, {
    hint: pods.some(({ node }) => !node.isSimulated)
      ? "of a pod's files, the fault reaches only volumes with storageClassName: crash-test"
      : "name a component, a worker or a control plane",
  });
}

function includes({ node, podUid }: Pick<VolumeFault, "node" | "podUid">, volume: MountedVolume): boolean {
  return node === volume.node && (podUid === undefined || volume.podUids.includes(podUid));
}

/** Returns the combined effect of all faults on a crash-test volume. */
export function volumeConditionOf(table: FaultTable, volume: MountedVolume): DiskCondition | null {
  // However long the node's processes take to end, its disk finishes no sync and no write-back meanwhile.
  if (powerLossesOf(table).some(({ name }) => name === volume.node)) return { full: false, stalled: true };
  // A selector has a fault for each pod, and a volume that several of them share suffers it once.
  const ownByRequest = new Map(table.faults.flatMap((fault) => {
    const own = fault.volumes?.find((each) => includes(each, volume));
    return own === undefined ? [] : [[wordsKeyOf(fault), own] as const];
  }));
  const own = [...ownByRequest.values()];
  return own.length === 0 ? null : {
    full: own.some(({ full }) => full),
    stalled: own.some(({ stalled }) => stalled === true),
    delayMs: own.reduce((sum, { delayMs = 0 }) => sum + delayMs, 0),
  };
}

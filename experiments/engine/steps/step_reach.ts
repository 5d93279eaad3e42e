/** Finds what a step reaches: the pods behind the traffic, other pods, and what the application depends on. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isMirrorPod, isPodTerminal } from "../../../api/pods.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import type { Fault, FaultableCluster } from "../../../cluster/host/faults/mod.ts";
import { objectText } from "../../objects/objects.ts";
import type { Traffic } from "../experiment_file/types.ts";
import { type ClusterView, isClientPod, isDnsPod } from "../observers/cluster_view.ts";
import type { StepReach, TimelineEvent } from "../recording/rows.ts";
import { servicesBehind } from "../traffic/service_requests.ts";
import { nodeNamesOf, type StepTarget } from "./step_targets.ts";

interface Scene {
  readonly view: ClusterView;
  readonly traffic: readonly Traffic[];
}

/** @param sides the targets of the step, with a list for each side of a fault of the network */
export function reachOf(sides: readonly (readonly StepTarget[])[], faults: readonly Fault[], scene: Scene): StepReach {
  const targets = sides.flat();
  const services = scene.traffic.flatMap((each) => Object.values(servicesBehind(each, scene.view)));
  // A terminating pod is still among the endpoints, and a pod without an address is not yet.
  const serving = new Set(services.flatMap((service) => [
    ...scene.view.podsOf(service),
    ...scene.view.endpointsOf(`${service.namespace}/${service.name}`)
      .map((each) => scene.view.podOfEndpoint(each, service.namespace)),
  ]));
  const named = new Set(targets.flatMap(({ pods }) => pods.map(({ uid }) => uid)));
  // Nearly every node has some pod of the system, which therefore counts only if the step names it.
  const mayMatter = ({ metadata }: Readonly<Pod>) =>
    metadata?.namespace !== "kube-system" || named.has(metadata.uid ?? "");
  const present = podsOfTargets(targets, scene.view);
  const { hit, unaffected } =
    reachOfVolumeFaults(present.filter((pod) => serving.has(pod) || mayMatter(pod)), faults) ??
      {
        hit: present,
        unaffected: [...faults.flatMap(({ unaffected = [] }) => unaffected), ...unstarved(targets, faults)],
      };
  const isOccupied = (side: readonly StepTarget[]) =>
    side.some(({ instances }) => instances.length > 0) || podsOfTargets(side, scene.view).some(mayMatter);
  return {
    unaffected: [...new Set(unaffected)],
    sides: sides.length,
    sidesWithPods: sides.filter((side) => side.some(({ nodes, pods }) => nodes.length + pods.length > 0)).length,
    servingPods: hit.filter((pod) => serving.has(pod)).length,
    otherPods: hit.filter((pod) => !serving.has(pod) && mayMatter(pod)).length,
    ...sides.length > 1 && sides.filter(isOccupied).length < 2 && { separatesNothing: true },
  };
}

/** The pods or the workload that a step hits on one side of a fault of the network, or else in all. */
export interface HitSide {
  readonly objects: readonly Readonly<KubeObject>[];
  readonly hasComponents: boolean;
}

export function hitSideOf(side: readonly StepTarget[], faults: readonly Fault[], view: ClusterView): HitSide {
  const present = podsOfTargets(side, view);
  return {
    objects: reachOfVolumeFaults(present, faults)?.hit ?? present,
    hasComponents: side.some(({ instances }) => instances.length > 0),
  };
}

/**
 * A fault of disks hits only the pods with crash-test volumes, and misses those that keep their data on another class.
 * @returns null if the faults reach no volume of these pods or others
 */
function reachOfVolumeFaults(
  pods: readonly Readonly<Pod>[],
  faults: readonly Fault[],
): { readonly hit: readonly Readonly<Pod>[]; readonly unaffected: readonly string[] } | null {
  const uids = new Set(faults.flatMap(({ volumePodUids = [] }) => volumePodUids));
  if (uids.size === 0) return null;
  const isHit = ({ metadata }: Readonly<Pod>) => uids.has(metadata?.uid ?? "");
  return {
    hit: pods.filter(isHit),
    unaffected: pods.filter((pod) => !isHit(pod) && claimKeysOf(pod).length > 0)
      .map(({ metadata }) => `${objectText("pod", metadata)} has no crash-test volume, so its disk is not affected`),
  };
}

/** Returns the real pods with disks that these faults cut the power of, and that have no crash-test volume. */
export async function podsWithKeptWrites(
  targets: readonly StepTarget[],
  faults: readonly Fault[],
  { view, cluster }: { readonly view: ClusterView; readonly cluster: Pick<FaultableCluster, "crashTestVolumes"> },
): Promise<string[]> {
  if (cluster.crashTestVolumes === undefined || !faults.some(({ verb }) => verb === "kill")) return [];
  const realNodes = new Set(targets.flatMap(({ nodes }) => nodes.flatMap((node) => node.isSimulated ? [] : node.name)));
  // An emptyDir is usually scratch space, but a database that client pods test may keep its data there.
  const hasClients = view.pods.list().some(isClientPod);
  const hasDisk = (pod: Readonly<Pod>) =>
    claimKeysOf(pod).length > 0 ||
    hasClients && !isClientPod(pod) &&
      pod.spec?.volumes?.some(({ emptyDir, hostPath }) => hostPath || emptyDir && !emptyDir.medium);
  const withDisks = podsOfTargets(targets, view).filter((pod) =>
    realNodes.has(pod.spec?.nodeName ?? "") && pod.metadata?.namespace !== "kube-system" && hasDisk(pod)
  );
  if (withDisks.length === 0) return [];
  const losing = new Set((await cluster.crashTestVolumes()).flatMap(({ podUids }) => podUids));
  return withDisks.filter(({ metadata }) => !losing.has(metadata?.uid ?? ""))
    .map(({ metadata }) => objectText("pod", metadata));
}

function podsOfTargets(targets: readonly StepTarget[], view: ClusterView): Readonly<Pod>[] {
  const nodes = new Set(nodeNamesOf(targets));
  const uids = new Set(targets.flatMap(({ pods }) => pods.map(({ uid }) => uid)));
  return view.pods.list().filter((pod) =>
    (nodes.has(pod.spec?.nodeName ?? "") || uids.has(pod.metadata?.uid ?? "")) && !isMirrorPod(pod) &&
    !isPodTerminal(pod)
  );
}

/** Starving a simulated node slows its kubelet, but not the modelled requests to its pods. */
function unstarved(targets: readonly StepTarget[], faults: readonly Fault[]): string[] {
  if (!faults.some(({ verb }) => verb === "starve")) return [];
  return targets.filter(({ nodes }) => nodes.some(({ isSimulated }) => isSimulated))
    .map(({ name }) => `The simulated pods on ${name} are not slowed`);
}

type Dependency = Pick<TimelineEvent, "object" | "cause">;

/** Returns the pods among the targets that requests may need without being sent to them. */
export function podDependenciesOf(targets: readonly StepTarget[], { view, traffic }: Scene): Dependency[] {
  const controllers = new Set(traffic.flatMap((each) => {
    const { controller } = servicesBehind(each, view);
    return controller === undefined ? [] : view.podsOf(controller);
  }));
  return podsOfTargets(targets, view).flatMap((pod) => {
    const role = controllers.has(pod) ? "the Ingress controller" : isDnsPod(pod) ? "the cluster's DNS" : undefined;
    const object = objectText("pod", pod.metadata);
    return role === undefined ? [] : [{ object, cause: `a pod of ${role}, on ${pod.spec?.nodeName}` }];
  });
}

/** Returns the control planes among the machines of the targets, each with the leaders that it runs. */
export function controlPlanesOf(targets: readonly StepTarget[], view: ClusterView, storeLeader: string): Dependency[] {
  const leases = view.leases.list().filter(({ metadata }) => metadata?.namespace === "kube-system");
  const leaders = new Set([storeLeader, ...leases.map(({ spec }) => spec?.holderIdentity)]);
  const instances = targets.filter(({ kind }) => kind === "machines").flatMap(({ instances }) => instances);
  return [...Map.groupBy(instances, ({ number }) => number)].map(([number, own]) => ({
    object: `control-plane-${number}`,
    cause: own.map(({ name }) => leaders.has(name) ? `${name} (leader)` : name).join(", "),
  }));
}

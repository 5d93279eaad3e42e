/** Translates targets into a fault's effects. Whatever a cluster's mode cannot do is refused here. */
import type { LinkCondition } from "../../../platform/faults/mod.ts";
import { usageError } from "../../system/portable.ts";
import {
  apiServerHost,
  type ClusterSpec,
  controlPlaneCidr,
  hasCniNetwork,
  hasOwnPodNetwork,
  type Instance,
  kubernetesServiceAddress,
  podFacingHost,
  runtimeOf,
} from "../../model/mod.ts";
import { cutLink, describeCondition, describeLinks, linksBetween } from "./links.ts";
import type { Fault, FaultEffects, Outage, PacketFault } from "./table.ts";
import { type FaultableCluster, instancesOfTarget, standingWordsOf, type Target, type TargetNode } from "./targets.ts";

/** A fault before it has a verb and an owner. */
export type FaultDraft = Omit<Fault, "verb" | "owner">;

type Side = readonly Target[];

/** Returns the components of a target, each of which must have a process of its own. */
export function processesOfTarget(target: Target, { spec }: FaultableCluster): Instance[] {
  const instances = instancesOfTarget(target);
  if (spec.allInOne && instances.some(({ kind }) => kind !== "all-in-one")) {
    throw usageError(`${target.name} shares the process all-in-one with all other components`, {
      hint: "a cluster without --all-in-one has a process for each",
    });
  }
  return instances;
}

/** Returns the outages of a target's components, nodes and pods. */
export function outagesOfTarget(
  target: Target,
  { state, share }: Pick<Outage, "state" | "share">,
  cluster: FaultableCluster,
): Outage[] {
  const { spec } = cluster;
  // An all-in-one process can stop a node's kubelet and proxy, but nothing else in it.
  const instances = state === "starved"
    ? processesOfTarget(target, cluster)
    : [...processesOfTarget({ ...target, nodes: [] }, cluster), ...target.nodes.flatMap((node) => node.instances)];
  for (const node of [...target.nodes, ...target.pods.map((pod) => pod.node)]) {
    if (!node.isSimulated && (runtimeOf(spec).usesCriSocket || state === "off" && hasCniNetwork(spec))) {
      throw usageError(
        `The ${runtimeOf(spec).usesCriSocket ? "containers" : "addresses"} of ${target.name} belong to another program`,
        {
          hint: "--runtime container without CNI plug-ins can do this",
        },
      );
    }
    const isModelled = target.kind === "pod" ? state === "killed" : state !== "starved" || node.instances.length > 0;
    if (node.isSimulated && !isModelled) {
      throw usageError(`${target.name} is simulated, and has no process to be ${state}`);
    }
  }
  const fields = { state, ...share !== undefined && { share } };
  return [
    ...instances.map(({ name }): Outage => ({ scope: "component", name, ...fields })),
    ...target.nodes.map(({ name }): Outage => ({ scope: "node", name, ...fields })),
    ...target.pods.map(({ uid, node }): Outage => ({ scope: "pod", name: uid, node: node.name, ...fields })),
  ];
}

/** Returns the effects of a loss of power: the processes end, and nobody sees their connections close. */
export function powerLossOf(target: Target, cluster: FaultableCluster): Partial<FaultEffects> {
  const outages = outagesOfTarget(target, { state: "off" }, cluster);
  const others = cluster.instances.filter((each) => !target.instances.includes(each));
  const ranges = [...target.nodes.map(({ podCidr }) => podCidr), ...apiRangesOf(target.instances, cluster)];
  return {
    outages,
    links: linksBetween([target.instances, others], cutLink),
    packets: ranges.length === 0 ? [] : packetsBetween(ranges, null, cutLink, false),
  };
}

interface NetworkFaultOptions {
  readonly condition: LinkCondition;
  readonly oneWay: boolean;
  /** The namespace in which selectors choose pods. */
  readonly namespace: string;
}

/** Returns the fault of the network between each two sides, or between a single side and all others. */
export function networkFaultOf(
  sides: readonly Side[],
  { condition, oneWay, namespace }: NetworkFaultOptions,
  cluster: FaultableCluster,
): FaultDraft {
  const pairs = sides.flatMap((side, i): [Side, Side | null][] =>
    sides.length === 1 ? [[side, null]] : sides.slice(i + 1).map((other) => [side, other])
  );
  const all = pairs.map(([side, other]) => effectsBetween(side, other, condition, oneWay, cluster));
  const links = all.flatMap((each) => each.links);
  const packets = all.flatMap((each) => each.packets);
  const outages = all.flatMap((each) => each.outages);
  const targets = sides.flat();
  const endsOf = (names: readonly string[]) =>
    [...names, ...sides.length === 1 ? ["all others"] : []].join(oneWay ? " -> " : " <-> ");
  const ends = endsOf(sides.map(describeSide));
  const sparesPods = !hasOwnPodNetwork(cluster.spec) && targets.some(({ nodes }) => nodes.some(isReal));
  const lines = targets.every(({ kind }) => kind === "component") && links.length > 0 ? describeLinks(links) : [
    `${ends} ${describeCondition(condition)}${sparesPods ? " (components only: pods' packets are not delayed)" : ""}`,
  ];
  const unaffected = sparesPods
    ? [`The packets of pods are not delayed, because this cluster does not run their network (${ends})`]
    : [];
  // The direction and the grouping are part of what makes two faults the same one, and the present members are not.
  const words = endsOf(sides.map(standingWordsOf));
  const identity = namespace === "default" || !words.includes("pod/") ? words : `${words} in ${namespace}`;
  return { targets: [...targets.map(({ name }) => name), identity], lines, unaffected, links, packets, outages };
}

function describeSide(side: Side): string {
  return side.map(({ name, kind }) => kind === "absent" ? `${name} (none now)` : name).join(",") || "nobody";
}

/** @throws CliError if nothing travels between the sides of a network fault */
export function requireEffect({ links = [], packets = [], outages = [] }: FaultDraft, sides: readonly Side[]): void {
  if (links.length + packets.length + outages.length > 0) return;
  const names = [...sides.map(describeSide), ...sides.length === 1 ? ["the others"] : []];
  throw usageError(`${names.join(" and ")} do not talk to each other`, {
    hint:
      "links: store-store, apiserver-store, apiserver-kubelet; scheduler, controller-manager, kubelet, proxy, balancer-apiserver",
  });
}

function isReal({ isSimulated }: TargetNode): boolean {
  return !isSimulated;
}

function effectsBetween(
  side: Side,
  other: Side | null,
  condition: LinkCondition,
  oneWay: boolean,
  cluster: FaultableCluster,
): Pick<FaultEffects, "links" | "packets" | "outages"> {
  const { spec } = cluster;
  const own = side.flatMap(instancesOfTarget);
  const others = other?.flatMap(instancesOfTarget) ?? cluster.instances.filter((each) => !own.includes(each));
  const links = linksBetween([own, others], condition, oneWay);
  const onWorkers = new Set(cluster.instances.filter(({ worker }) => worker !== null).map(({ name }) => name));
  if (spec.allInOne && links.some(({ from, to }) => !onWorkers.has(from) && !onWorkers.has(to))) {
    throw usageError("The control plane's components share the process all-in-one, so no network lies between them");
  }
  const targets = [...side, ...other ?? []];
  for (const target of targets) requireBreakableNetwork(target, condition, cluster);
  const apiServers = cluster.instances.filter(({ kind }) => kind === "apiserver");
  const outages = [[side, others], [other ?? [], own]] as const;
  const hasPods = targets.some(({ nodes, pods }) => nodes.length + pods.length > 0);
  const apiRanges = (instances: readonly Instance[]) => apiRangesOf(instances, cluster);
  const podRanges = podRangesOf(side, spec);
  const ranges = [...podRanges, ...apiRanges(own)];
  const otherRanges = other && [...podRangesOf(other, spec), ...apiRanges(others)];
  const hasEnds = ranges.length > 0 && otherRanges?.length !== 0 && (hasPods || other === null);
  const packets = hasEnds ? packetsBetween(ranges, otherRanges, condition, oneWay) : [];
  // A proxy accepts a pod's connection to the API before it knows of the cut, unless the kernel drops it first.
  if (other === null && condition.cut && podRanges.length > 0 && apiRanges(others).length > 0) {
    packets.push({ ...condition, from: podRanges, to: apiRanges(others) });
  }
  return {
    links,
    packets,
    outages: outages.flatMap(([targets, peers]) => {
      const reached = apiServers.filter((each) => peers.includes(each)).length;
      return reached === 0
        ? []
        : hollowOutagesOf(targets, condition.cut && !oneWay && (other === null || reached === apiServers.length));
    }),
  };
}

/** Returns the addresses at which pods reach the apiservers among these instances. */
function apiRangesOf(instances: readonly Instance[], { spec, instances: all }: FaultableCluster): string[] {
  const isApiServer = ({ kind }: Instance) => kind === "apiserver";
  const apiServers = instances.filter(isApiServer);
  if (!hasOwnPodNetwork(spec) || apiServers.length === 0) return [];
  // The address of the Service `kubernetes` leads to any apiserver.
  return apiServers.length === all.filter(isApiServer).length
    ? [`${kubernetesServiceAddress(spec)}/32`, controlPlaneCidr(spec)]
    : apiServers.map(({ number }) => `${podFacingHost(spec, apiServerHost(spec, number))}/32`);
}

function isLoss({ cut, lossRate }: LinkCondition): boolean {
  return cut || lossRate > 0;
}

function requireBreakableNetwork(
  { name, nodes, pods }: Target,
  condition: LinkCondition,
  { spec }: FaultableCluster,
): void {
  if (pods.some(({ address }) => address === null)) {
    throw usageError(`${name} has no network of its own: name its node`);
  }
  if (nodes.length > 0 && spec.machineId !== undefined) {
    throw usageError(`${name} also reaches the API through other machines, whose links cannot be broken from here`);
  }
  // Without the pods' network, a delay of a node still reaches its kubelet and its proxy, and says so.
  const needNetwork = [...isLoss(condition) ? nodes : [], ...pods.map(({ node }) => node)];
  if (!hasOwnPodNetwork(spec) && needNetwork.some(isReal)) {
    const what = isLoss(condition) ? "dropped" : "delayed";
    throw usageError(`The packets of ${name} cannot be ${what}, because this cluster does not run the pods' network`, {
      hint:
        "--runtime container without CNI plug-ins does; a kubelet, such as kubelet-worker-1, can be cut off in any cluster",
    });
  }
}

/** Returns the ranges of the pods whose packets the fault reaches. */
function podRangesOf(targets: Side, spec: ClusterSpec): string[] {
  return targets.flatMap(({ nodes, pods }) => [
    ...nodes.filter((node) => hasOwnPodNetwork(spec) || node.isSimulated).map(({ podCidr }) => podCidr),
    ...pods.map(({ address }) => `${address}/32`),
  ]);
}

function packetsBetween(
  ranges: readonly string[],
  others: readonly string[] | null,
  condition: LinkCondition,
  oneWay: boolean,
): PacketFault[] {
  return [{ ...condition, from: ranges, to: others }, ...oneWay ? [] : [{ ...condition, from: others, to: ranges }]];
}

/** The nodes of `--hollow-nodes` share their connections, so each is either cut off from the whole API or not at all. */
function hollowOutagesOf(targets: Side, isWholeCut: boolean): Outage[] {
  const hollow = targets.flatMap(({ nodes }) => nodes).filter(({ instances }) => instances.length === 0);
  if (hollow.length > 0 && !isWholeCut) {
    throw usageError(`${hollow[0]?.name} shares its connections with the other simulated nodes`, {
      hint:
        "it can be partitioned from all apiservers in both directions; the workers of --runtime hollow take any fault",
    });
  }
  return hollow.map(({ name }) => ({ scope: "node", name, state: "cut off" }));
}

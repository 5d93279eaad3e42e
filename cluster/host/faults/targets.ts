/** The vocabulary that all faults share: components, control planes, nodes, zones, pods and label selectors. */
import type { Node, Pod } from "../../../api/gen/types.ts";
import { isMirrorPod } from "../../../api/pods.ts";
import { closestSpelling } from "../../../base/values/mod.ts";
import { requireScheduler } from "../../options/portable.ts";
import { type CliError, notReadyError, NotRunningError, usageError } from "../../system/portable.ts";
import {
  type ClusterSpec,
  components,
  controlPlaneWorkersOf,
  deprecatedZoneLabel,
  effectiveHollowShapes,
  hasOtherMachines,
  hollowPodCidr,
  type Instance,
  runtimeOf,
  workerName,
  zoneAt,
  zoneLabel,
} from "../../model/mod.ts";
import type { VolumePowerControl } from "./volume_power.ts";

/** The state of a component that matters when one of its kind is chosen. */
export interface ComponentState {
  readonly name: string;
  readonly role: string;
  readonly pid: number | null;
  readonly state: string;
  /** The component's own status, such as a member's term. */
  readonly detail?: string;
  /** A member's term, if it has no such status. */
  readonly term?: number | undefined;
}

/** A cluster as the faults see it. Only pods and label selectors need its API. */
export interface FaultableCluster {
  readonly spec: ClusterSpec;
  readonly instances: readonly Instance[];
  /** @param options.withLeases also asks the API which scheduler and controller manager lead */
  states(options: { readonly withLeases: boolean }): Promise<readonly ComponentState[]>;
  nodes(labelSelector: string): Promise<readonly Node[]>;
  pods(namespace: string, selectors: { labelSelector?: string; fieldSelector?: string }): Promise<readonly Pod[]>;
  /** Lists the crash-test volumes that are mounted now. Only a live cluster has any. */
  crashTestVolumes?(): Promise<readonly MountedVolume[]>;
  readonly volumePower?: VolumePowerControl;
  /** Makes a control plane and its node separate targets, for a fault that cannot apply to both. */
  readonly separatesControlPlanes?: boolean;
}

export interface MountedVolume {
  readonly node: string;
  readonly podUids: readonly string[];
}

export interface TargetNode {
  readonly name: string;
  readonly podCidr: string;
  /** The node's kubelet and proxy. One of the nodes of `--hollow-nodes` has none of its own. */
  readonly instances: readonly Instance[];
  readonly isSimulated: boolean;
  /** The number of the control plane whose node this is. The cluster may have fewer control planes than such nodes. */
  readonly controlPlane?: number;
}

export interface TargetPod {
  readonly uid: string;
  readonly node: TargetNode;
  /** Null for a pod with the address of its node. */
  readonly address: string | null;
}

export interface Target {
  /** Such as `store-1`, `worker-2`, `zone=zone-b` or `pod/default/web`. */
  readonly name: string;
  /** A standing fault's target is `absent` while its words select nothing. */
  readonly kind: "component" | "machines" | "pod" | "absent";
  /** The words that selected it among others, such as `pod/app=web` or `store`. A standing fault follows them. */
  readonly selector?: string;
  /** The component, or the components of the control planes among the machines. */
  readonly instances: readonly Instance[];
  readonly nodes: readonly TargetNode[];
  readonly pods: readonly TargetPod[];
  /** It was selected by its kind, and yields to a side that names it. */
  readonly isOfKind?: true;
}

export interface TargetOptions {
  readonly namespace: string;
  /** Whether a kind of component, such as `store`, stands for all its instances, its leader or one that runs. */
  readonly kindMeans: "all" | "leader" | "one";
  /** The words are those of a fault that was injected earlier, so it is no error if they select nothing now. */
  readonly isStanding?: boolean;
}

const nothing = { instances: [], nodes: [], pods: [] } as const;

/** Returns the target that keeps a standing fault in the table while its words select nothing. */
export function placeholderOf(words: string): Target {
  return { ...nothing, name: words, kind: "absent" };
}

/** @throws the error, unless the fault is standing */
function absentTarget(name: string, { isStanding }: TargetOptions, error: CliError): Target {
  if (!isStanding) throw error;
  return placeholderOf(name);
}

/** Returns the list that selects these targets, and later those that replace or join them. */
export function standingWordsOf(targets: readonly Target[]): string {
  return [...new Set(targets.map(({ name, selector }) => selector ?? name))].join(",");
}

/** Resolves a comma-separated list. Its `KEY=VALUE` items form one selector. @throws CliError if an item selects nothing */
export async function resolveTargets(
  text: string,
  cluster: FaultableCluster,
  options: TargetOptions,
): Promise<Target[]> {
  const found: Target[] = [];
  for (const item of itemsOf(text)) found.push(...await resolveItem(item, cluster, options));
  // A name wins over the kind that includes it.
  const ordered = [...found.filter(({ isOfKind }) => isOfKind), ...found.filter(({ isOfKind }) => !isOfKind)];
  return [...new Map(ordered.map((target) => [target.name, target])).values()];
}

function itemsOf(text: string): string[] {
  // Commas inside parentheses belong to a set, as in `app in (web,db)`.
  const items = text.split(/,(?![^(]*\))/).map((item) => item.trim());
  const isLabel = (item: string) => isSelector(item) && zoneOf(item) === undefined;
  const selector = items.filter(isLabel).join(",");
  return [...items.filter((item) => !isLabel(item)), ...selector === "" ? [] : [selector]];
}

function isSelector(item: string): boolean {
  return /[=(]/.test(item);
}

/** Whether these words, such as `pod/app=web`, select pods by their labels, and so mean other pods in each namespace. */
export function isPodSelector(words: string): boolean {
  return words.startsWith("pod/") && isSelector(words);
}

function zoneOf(item: string): string | undefined {
  return /^(?:topology\.kubernetes\.io\/)?zone\s*==?\s*([\w.-]+)$/.exec(item)?.[1];
}

/** Whether only a running cluster can tell what the list selects. */
export function dependsOnObjects(text: string, spec: ClusterSpec): boolean {
  return itemsOf(text).some((item) =>
    zoneOf(item) === undefined ? isSelector(item) || /^(pods?|po)\//.test(item) : !knowsZones(spec)
  );
}

/** Whether the spec tells all nodes of a zone. It does not list those of other machines. */
function knowsZones(spec: ClusterSpec): boolean {
  return spec.zones !== undefined && !hasOtherMachines(spec);
}

async function resolveItem(item: string, cluster: FaultableCluster, options: TargetOptions): Promise<Target[]> {
  const zone = zoneOf(item);
  if (zone !== undefined) return [await zoneTarget(zone, cluster, options)];
  const [, pod] = /^(?:pods?|po)\/(.*)$/s.exec(item) ?? [];
  const [, node] = /^(?:nodes?|no)\/(.*)$/s.exec(item) ?? [];
  if (isSelector(item)) {
    const only = pod !== undefined ? "pods" : node !== undefined ? "nodes" : null;
    return await selected(pod ?? node ?? item, only, cluster, options);
  }
  if (pod !== undefined) return [await namedPod(pod, cluster, options)];
  const named = nodeNamed(node ?? item, cluster);
  if (named !== undefined) return [machineOf(named, cluster)];
  const number = Number(/^control-plane-(\d+)$/.exec(item)?.[1]);
  const instances = controlPlaneInstances(cluster).filter((each) => each.number === number);
  if (instances.length === 0) return await componentTargets(item, cluster, options);
  const own = joinsControlPlanes(cluster) ? nodeOfControlPlane(number, cluster) : undefined;
  return [own === undefined ? { ...nothing, name: item, kind: "machines", instances } : machineOf(own, cluster)];
}

/** Whether a control plane and its node are one machine. In an all-in-one cluster it has no processes of its own. */
function joinsControlPlanes({ spec, separatesControlPlanes }: FaultableCluster): boolean {
  return !spec.allInOne && !separatesControlPlanes;
}

export function nodeOfControlPlane(number: number, cluster: FaultableCluster): TargetNode | undefined {
  const worker = controlPlaneWorkersOf(cluster.spec)[number];
  return worker ? nodeNamed(workerName(cluster.spec, worker), cluster) : undefined;
}

/** Returns a node together with its control plane, if it has one. */
function machineOf(node: TargetNode, cluster: FaultableCluster): Target {
  const isJoined = node.controlPlane !== undefined && joinsControlPlanes(cluster);
  const instances = isJoined ? controlPlaneInstances(cluster).filter(({ number }) => number === node.controlPlane) : [];
  return { ...nothing, name: node.name, kind: "machines", instances, nodes: [node] };
}

function controlPlaneInstances({ instances }: FaultableCluster): Instance[] {
  return instances.filter(({ kind }) => ["control plane", "store member"].includes(components[kind].per));
}

function nodeNamed(name: string, { spec, instances }: FaultableCluster): TargetNode | undefined {
  const own = instances.filter(({ worker }) => worker?.node === name);
  const worker = own[0]?.worker;
  if (worker) {
    const controlPlane = controlPlaneWorkersOf(spec).indexOf(worker.number);
    const isSimulated = runtimeOf(spec).images === "none";
    return { name, podCidr: worker.podCidr, instances: own, isSimulated, ...controlPlane >= 0 && { controlPlane } };
  }
  const number = Number(/^hollow-([1-9]\d*)$/.exec(name)?.[1]);
  return number <= spec.hollowNodes
    ? { name, podCidr: hollowPodCidr(number - 1), instances: [], isSimulated: true }
    : undefined;
}

function requireOwnNode(name: string, cluster: FaultableCluster): TargetNode {
  const node = nodeNamed(name, cluster);
  if (node !== undefined) return node;
  throw usageError(`Node ${name} does not run on this machine, so it and its pods cannot be broken from here`);
}

async function zoneTarget(zone: string, cluster: FaultableCluster, options: TargetOptions): Promise<Target> {
  const { spec } = cluster;
  // A control plane that has a node is in that node's zone.
  const instances = controlPlaneInstances(cluster).filter(({ number }) =>
    zoneAt(spec, number) === zone && !(joinsControlPlanes(cluster) && nodeOfControlPlane(number, cluster))
  );
  const workers = cluster.instances.flatMap(({ kind, worker }) =>
    kind === "kubelet" && worker !== null ? [worker] : []
  );
  const nodesWithZones = [
    ...workers.map(({ node, number }) => ({ node, number, own: spec.workerOptions?.[number]?.zone })),
    ...effectiveHollowShapes(spec).map(({ zone }, i) => ({ node: `hollow-${i + 1}`, number: i + 1, own: zone })),
  ];
  const selectors = [`${zoneLabel}=${zone}`, `!${zoneLabel},${deprecatedZoneLabel}=${zone}`];
  const names = !knowsZones(spec)
    ? (await Promise.all(selectors.map((each) => cluster.nodes(each)))).flat().map(({ metadata }) =>
      metadata?.name ?? ""
    )
    : nodesWithZones.filter(({ number, own }) => (own ?? zoneAt(spec, number - 1)) === zone).map(({ node }) => node);
  if (names.length + instances.length === 0) {
    const known = Array.from({ length: spec.zones ?? 0 }, (_, i) => zoneAt(spec, i)).join(", ");
    const hint = known === "" ? "up --zones 3 makes zones" : `zones: ${known}`;
    return absentTarget(`zone=${zone}`, options, usageError(`Nothing is in zone "${zone}"`, { hint }));
  }
  const nodes = names.map((name) => requireOwnNode(name, cluster));
  instances.push(...nodes.flatMap((node) => machineOf(node, cluster).instances));
  return { ...nothing, name: `zone=${zone}`, kind: "machines", instances, nodes };
}

async function selected(
  labelSelector: string,
  only: "pods" | "nodes" | null,
  cluster: FaultableCluster,
  options: TargetOptions,
): Promise<Target[]> {
  const { namespace } = options;
  const nodes = only === "pods" ? [] : await cluster.nodes(labelSelector);
  const pods = only === "nodes" ? [] : (await cluster.pods(namespace, { labelSelector })).filter(isRunning);
  if (nodes.length > 0 && pods.length > 0) {
    throw usageError(`Both nodes and pods match ${labelSelector}`, {
      hint: `say node/${labelSelector} or pod/${labelSelector}`,
    });
  }
  const selector = `${only === "nodes" || nodes.length > 0 ? "node" : "pod"}/${labelSelector}`;
  if (nodes.length + pods.length === 0) {
    const message = `No node, and no running pod in namespace "${namespace}", matches ${labelSelector}`;
    return [absentTarget(selector, options, notReadyError(message))];
  }
  return [
    ...nodes.map(({ metadata: { name = "" } = {} }): Target => {
      return { ...machineOf(requireOwnNode(name, cluster), cluster), selector };
    }),
    ...Map.groupBy(pods, ({ metadata }) => metadata?.name).values()
      .map((sameName) => ({ ...podTarget(sameName, cluster), selector })),
  ];
}

/** Returns the fields of a pod by which a fault selects and reaches it. */
export function selectableFieldsOf(pod: Readonly<Pod>): Pod {
  const { namespace = "", name = "", uid = "", labels = {}, annotations = {} } = pod.metadata ?? {};
  const { phase = "Pending", podIP } = pod.status ?? {};
  return {
    metadata: { namespace, name, uid, labels, ...isMirrorPod(pod) && { annotations } },
    spec: { containers: [], nodeName: pod.spec?.nodeName ?? "", hostNetwork: pod.spec?.hostNetwork === true },
    status: { phase, ...podIP !== undefined && { podIP } },
  };
}

function isRunning({ status }: Pod): boolean {
  return status?.phase === "Running" || status?.phase === "Pending" && status.podIP !== undefined;
}

async function namedPod(path: string, cluster: FaultableCluster, options: TargetOptions): Promise<Target> {
  const [, namespace = options.namespace, name] = /^(?:([a-z\d-]+)\/)?([a-z\d.-]+)$/.exec(path) ?? [];
  if (name === undefined) throw usageError(`Not a pod: "pod/${path}"`, { hint: "say pod/NAME or pod/NAMESPACE/NAME" });
  const found = await cluster.pods(namespace, { fieldSelector: `metadata.name=${name}` });
  const running = found.filter(isRunning);
  if (running.length > 0) return podTarget(running, cluster);
  const message = found.length === 0
    ? `No pod "${name}" in namespace "${namespace}"`
    : `Pod ${namespace}/${name} is not running`;
  return absentTarget(`pod/${namespace}/${name}`, options, notReadyError(message));
}

/** @param sameName the pods of one name. A pod that was deleted by force can still run beside its replacement */
function podTarget(sameName: readonly Pod[], cluster: FaultableCluster): Target {
  const { namespace, name } = sameName[0]?.metadata ?? {};
  if (sameName.some(isMirrorPod)) {
    throw usageError(`${namespace}/${name} is a mirror pod`, { hint: "name its node, or the component that it shows" });
  }
  const pods = sameName.map(({ metadata, spec, status }) => ({
    uid: metadata?.uid ?? "",
    node: requireOwnNode(spec?.nodeName ?? "", cluster),
    address: spec?.hostNetwork ? null : status?.podIP ?? null,
  }));
  return { ...nothing, name: `pod/${namespace}/${name}`, kind: "pod", pods };
}

async function componentTargets(word: string, cluster: FaultableCluster, options: TargetOptions): Promise<Target[]> {
  const { instances } = cluster;
  const targetOf = (each: Instance): Target => ({ ...nothing, name: each.name, kind: "component", instances: [each] });
  const [kind, means] = word === "leader" ? ["store", "leader"] : [word, options.kindMeans];
  const named = instances.find(({ name }) => name === word);
  const candidates = named === undefined ? instances.filter((each) => each.kind === kind) : [named];
  if (/^scheduler(-\d+)?$/.test(word)) requireScheduler(cluster.spec);
  if (candidates.length === 0) return [absentTarget(word, options, unknownTarget(word, cluster, options))];
  if (means === "all") {
    return candidates.map((each) => named ? targetOf(each) : { ...targetOf(each), selector: word, isOfKind: true });
  }
  const states =
    (await cluster.states({ withLeases: candidates.some(({ kind }) => components[kind].leases !== undefined) })).filter(
      (
        { name },
      ) => candidates.some((each) => each.name === name),
    );
  // The components of an all-in-one cluster have no states of their own, and the fault says why it cannot be injected.
  if (states.length === 0) return candidates.slice(0, 1).map(targetOf);
  const eligible = states.filter(({ role }) => means !== "leader" || role === "leader");
  if (eligible.length === 0) {
    const message = word === "leader" ? "No store member leads now" : `No ${word} is the leader at the moment`;
    throw notReadyError(message, { hint: "try again in a moment" });
  }
  const running = eligible.filter(({ pid }) => pid !== null);
  const chosen = running.find(({ state }) => state !== "paused") ?? running[0];
  if (chosen === undefined) throw new NotRunningError(word);
  return candidates.filter(({ name }) => name === chosen.name).map(targetOf);
}

function unknownTarget(word: string, { spec, instances }: FaultableCluster, { kindMeans }: TargetOptions): CliError {
  const kinds = [...new Set(instances.map(({ kind }) => kind))];
  const nodes = [
    ...new Set(instances.flatMap(({ worker }) => worker?.node ?? [])),
    ...spec.hollowNodes ? ["hollow-1"] : [],
  ];
  const similar = closestSpelling(word, [...nodes, ...kinds, ...instances.map(({ name }) => name)]);
  const hint =
    `${similar === null ? "" : `did you mean ${similar}? `}a target is a node such as ${nodes[0] ?? "worker-1"}, ` +
    `zone=ZONE, pod/NAME, a label selector, control-plane-0, leader, or a component of these kinds: ${
      kinds.join(", ")
    }`;
  // The two exit codes are released behaviour.
  return kindMeans === "all"
    ? usageError(`No component or kind "${word}"`, { hint })
    : notReadyError(`No component "${word}"`, { hint });
}

/**
 * Resolves `['A|B']` or `['A', 'B']` into sides. A kind excludes the instances that any side includes otherwise.
 * @throws CliError if something is on two sides
 */
export async function resolveSides(
  groups: readonly string[],
  cluster: FaultableCluster,
  options: TargetOptions,
): Promise<Target[][]> {
  const resolved: Target[][] = [];
  for (const side of groups.flatMap((each) => each.split("|"))) {
    resolved.push(await resolveTargets(side, cluster, options));
  }
  const named = new Set(resolved.flat().filter(({ isOfKind }) => !isOfKind).flatMap(instancesOfTarget));
  const sides = resolved.map((side) =>
    side.filter((each) => !each.isOfKind || !each.instances.some((it) => named.has(it)))
  );
  // A pod's replacement may run on a node of the other side. It is then cut off from both sides.
  if (options.isStanding) return sides;
  const seen = new Map<string, Target[]>();
  for (const side of sides) {
    for (const target of side) {
      const nodes = [
        ...target.nodes,
        ...target.pods.map(({ node }) => node).filter(({ name }) => isOnOtherSide(name, side)),
      ];
      for (const { name } of [target, ...instancesOfTarget(target), ...nodes]) {
        if (seen.getOrInsert(name, side) !== side) throw usageError(`${name} is on two sides`);
      }
    }
  }
  return sides;

  function isOnOtherSide(node: string, own: readonly Target[]): boolean {
    return sides.some((side) => side !== own && side.some(({ nodes }) => nodes.some(({ name }) => name === node)));
  }
}

/** Returns a target's components, including the kubelets and proxies of its nodes. */
export function instancesOfTarget({ instances, nodes }: Target): Instance[] {
  return [...instances, ...nodes.flatMap((node) => node.instances)];
}

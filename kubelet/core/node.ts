import { addressesPerFamily } from "../../api/simulated.ts";
import { transitionTime } from "../../api/conditions.ts";
import type { ContainerImage, Node, NodeCondition, NodeStatus, NodeSystemInfo, Taint } from "../../api/gen/types.ts";
import { platformLabels } from "../../api/node_selector.ts";
import { formatTime } from "../../api/time.ts";
import { bootIdOf } from "./boot_id.ts";
import type { Pressure } from "./eviction/thresholds.ts";
import { sameJson } from "./status_patch.ts";

export interface NodeDescription {
  readonly name: string;
  readonly address: string;
  /** The port of the kubelet's server. */
  readonly port: number;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly capacity: Readonly<Record<string, string>>;
  readonly allocatable: Readonly<Record<string, string>>;
  /** The host's facts. The node reports a boot ID of its own, which is derived from the host's. */
  readonly info: NodeSystemInfo;
  /** When an injected fault last took the node's power, if that is known. */
  readonly powerLostAtMs?: number | undefined;
  readonly podCidr: string;
  /** Gives a simulated node and its pods IPv6 addresses too. */
  readonly isDualStack?: boolean | undefined;
  /** The taints set at registration. The kubelet does not manage them afterwards. */
  readonly taints?: readonly Taint[];
}

/** The Node object that a kubelet registers. */
export function nodeObject(node: NodeDescription, now: number): Node {
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name: node.name,
      labels: nodeLabels(node),
      ...node.annotations && { annotations: { ...node.annotations } },
    },
    spec: {
      ...(node.podCidr === "" ? {} : { podCIDR: node.podCidr, podCIDRs: addressesPerFamily(node.podCidr, node) }),
      ...(node.taints === undefined || node.taints.length === 0 ? {} : { taints: [...node.taints] }),
    },
    status: nodeStatus(node, undefined, emptyStatusInput, now),
  };
}

export function nodeLabels(node: NodeDescription): Record<string, string> {
  const { architecture, operatingSystem } = node.info;
  return { ...platformLabels(operatingSystem, architecture), "kubernetes.io/hostname": node.name, ...node.labels };
}

/** The parts of a node's status that change while it runs. */
export interface NodeStatusInput {
  /** The images on the node, the largest first. */
  readonly images: readonly ContainerImage[];
  /** The active pressure conditions. */
  readonly pressures: readonly Pressure[];
  readonly isShuttingDown?: boolean;
}

export const emptyStatusInput: NodeStatusInput = { images: [], pressures: [] };

type ConditionTuple = readonly [status: string, reason: string, message: string];

/** The status, reason and message of each condition, without and with pressure. */
const pressureConditions: Readonly<Record<Pressure, readonly [enough: ConditionTuple, short: ConditionTuple]>> = {
  MemoryPressure: [
    ["False", "KubeletHasSufficientMemory", "kubelet has sufficient memory available"],
    ["True", "KubeletHasInsufficientMemory", "kubelet has insufficient memory available"],
  ],
  DiskPressure: [
    ["False", "KubeletHasNoDiskPressure", "kubelet has no disk pressure"],
    ["True", "KubeletHasDiskPressure", "kubelet has disk pressure"],
  ],
  PIDPressure: [
    ["False", "KubeletHasSufficientPID", "kubelet has sufficient PID available"],
    ["True", "KubeletHasInsufficientPID", "kubelet has insufficient PID available"],
  ],
};

/** Builds the node conditions with upstream's wording. A transition time changes only with the status. */
function conditions(
  before: readonly NodeCondition[],
  { pressures, isShuttingDown }: NodeStatusInput,
  now: number,
): NodeCondition[] {
  const facts: readonly (readonly [type: string, ...ConditionTuple])[] = [
    ...(["MemoryPressure", "DiskPressure", "PIDPressure"] as const).map((type) => {
      return [type, ...pressureConditions[type][pressures.includes(type) ? 1 : 0]] as const;
    }),
    isShuttingDown
      ? ["Ready", "False", "KubeletNotReady", "node is shutting down"]
      : ["Ready", "True", "KubeletReady", "kubelet is posting ready status"],
  ];
  return facts.map(([type, status, reason, message]) => {
    const lastTransitionTime = transitionTime(before.find((each) => each.type === type), status, now);
    return { type, status, reason, message, lastHeartbeatTime: formatTime(now), lastTransitionTime };
  });
}

/**
 * Builds the node's status. Extended resources that others added, such as `example.com/foo`, are preserved and fully
 * allocatable.
 */
export function nodeStatus(
  node: NodeDescription,
  before: Readonly<NodeStatus> | undefined,
  input: NodeStatusInput,
  now: number,
): NodeStatus {
  const { images } = input;
  const others = Object.entries(before?.capacity ?? {})
    .filter(([name]) => name.includes("/") && node.capacity[name] === undefined);
  const boot = {
    node: `${node.name} ${node.address}`,
    hostBootId: node.info.bootID,
    powerLostAtMs: node.powerLostAtMs,
  };
  return {
    addresses: [...addressesPerFamily(node.address, node).map((address) => ({ type: "InternalIP", address })), {
      type: "Hostname",
      address: node.name,
    }],
    capacity: { ...Object.fromEntries(others), ...node.capacity },
    allocatable: { ...Object.fromEntries(others), ...node.allocatable },
    conditions: conditions(before?.conditions ?? [], input, now),
    daemonEndpoints: { kubeletEndpoint: { Port: node.port } },
    nodeInfo: { ...node.info, bootID: bootIdOf(boot, before?.nodeInfo?.bootID) },
    ...(images.length === 0 && (before?.images ?? []).length === 0 ? {} : { images: [...images] }),
  };
}

/** Returns whether `current` differs from `wanted` in anything other than heartbeat times. */
export function nodeStatusDiffers(current: Readonly<NodeStatus> | undefined, wanted: Readonly<NodeStatus>): boolean {
  if (current === undefined) return true;
  const plain = (list: readonly NodeCondition[] | undefined, type: string) => {
    const found = list?.find((each) => each.type === type);
    return found === undefined ? undefined : [found.status, found.reason, found.message];
  };
  for (const { type } of wanted.conditions ?? []) {
    if (!sameJson(plain(current.conditions, type), plain(wanted.conditions, type))) return true;
  }
  const fields = ["addresses", "capacity", "allocatable", "daemonEndpoints", "nodeInfo", "images"] as const;
  return fields.some((field) => !sameJson(current[field], wanted[field]));
}

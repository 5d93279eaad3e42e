import type { Node } from "../../../api/gen/types.ts";
import { isIpv4 } from "../../../api/names.ts";
import {
  type ClusterSpec,
  hasControlPlane,
  leavingAnnotation,
  podPrefix as podPrefixOf,
  reflectorAnnotation,
  topologyOf,
  vxlanAnnotation,
} from "../../model/mod.ts";
import { machineAddressAnnotation } from "../../../api/volume_binding.ts";

export interface MachineIdentity {
  /** The first two bytes of every pod's address: `10.64`. */
  readonly podPrefix: string;
  /** The address of the machine that created the cluster, or null if it has left. */
  readonly homeAddress: string | null;
  /** The name of this machine's Node if it has joined; null if the cluster was created here. */
  readonly joinedAs: string | null;
}

/** A remote node's pod CIDR, and the address of the machine to route it to. */
export interface Neighbour {
  readonly node: string;
  /** A /24, such as `10.64.237.0/24`. */
  readonly podCidr: string;
  readonly machine: string;
  /** Whether either end asks for VXLAN. Both ends read this from the same Nodes, and so agree. */
  readonly needsVxlan: boolean;
}

export interface MachinePlan {
  readonly assignments: readonly { readonly node: string; readonly podCidr: string }[];
  readonly leaving: readonly string[];
  readonly neighbours: readonly Neighbour[];
}

/** Worker numbers count down from this on joined machines, and up from 1 on the first. Tests use higher numbers. */
export const highestWorkerNumber = 237;

/** Derives from the Nodes which pod CIDRs to allocate, which Nodes to delete, and which routes are needed. */
export function planMachines(
  nodes: readonly Readonly<Node>[],
  { podPrefix, homeAddress, joinedAs }: MachineIdentity,
): MachinePlan {
  const rangeOf = (number: number) => `${podPrefix}.${number}.0/24`;
  const usedCidrs = new Set(nodes.map((node) => node.spec?.podCIDR ?? ""));
  const owners = podCidrOwners(nodes);
  const assignments: { node: string; podCidr: string }[] = [];
  const leaving: string[] = [];
  const neighbours: Neighbour[] = [];
  const tunnelled = new Set(nodes.filter(asksForVxlan).map(({ metadata }) => metadata?.name ?? ""));
  for (const { metadata, spec } of nodes) {
    const node = metadata?.name ?? "";
    const podCidr = spec?.podCIDR ?? "";
    const joinedFrom = metadata?.annotations?.[machineAddressAnnotation];
    if (joinedFrom !== undefined && metadata?.annotations?.[leavingAnnotation] !== undefined) leaving.push(node);
    else if (podCidr !== "") {
      // Route only to valid node ranges. Simulated pods are never dialed, and a worker could claim a narrower range, or
      // the Service range, to hijack traffic.
      if (!isNodeRange(podCidr, podPrefix) || node === joinedAs || owners.get(podCidr) !== node) continue;
      const machine = joinedFrom ?? (joinedAs === null ? null : homeAddress);
      if (machine === null || !isMachineAddress(machine, podPrefix)) continue;
      neighbours.push({ node, podCidr, machine, needsVxlan: tunnelled.has(node) || tunnelled.has(joinedAs ?? "") });
    } else if (joinedFrom !== undefined) {
      const number = firstFree((each) => usedCidrs.has(rangeOf(each)));
      if (number === null) continue;
      usedCidrs.add(rangeOf(number));
      assignments.push({ node, podCidr: rangeOf(number) });
    }
  }
  return { assignments, leaving, neighbours };
}

export function asksForVxlan({ metadata }: Readonly<Node>): boolean {
  return metadata?.annotations?.[vxlanAnnotation] === "true";
}

export function hasReflector({ metadata }: Readonly<Node>): boolean {
  return metadata?.annotations?.[reflectorAnnotation] === "true";
}

/** Derives this machine's identity from its current spec. */
export function machineIdentity(spec: ClusterSpec): MachineIdentity {
  const first = spec.roster === undefined
    ? topologyOf(spec).machines.find(hasControlPlane)
    : spec.roster.machines.find(({ isFirst }) => isFirst);
  return { podPrefix: podPrefixOf(spec), homeAddress: first?.address ?? null, joinedAs: spec.joined?.node ?? null };
}

function isNodeRange(podCidr: string, podPrefix: string): boolean {
  const number = Number(podCidr.split(".")[2]);
  return number >= 1 && number <= highestWorkerNumber && podCidr === `${podPrefix}.${number}.0/24`;
}

/** Validates an address that a worker reported itself, before it goes into every machine's firewall and routes. */
function isMachineAddress(address: string, podPrefix: string): boolean {
  const firstByte = Number(address.split(".")[0]);
  return isIpv4(address) && ![0, 127].includes(firstByte) && firstByte < 224 && !address.startsWith(`${podPrefix}.`);
}

function firstFree(isTaken: (number: number) => boolean): number | null {
  for (let number = highestWorkerNumber; number > 0; number--) if (!isTaken(number)) return number;
  return null;
}

/** Maps each pod CIDR to the oldest Node that has it, or to null on a tie, because a Node can claim any range. */
export function podCidrOwners(nodes: readonly Readonly<Node>[]): Map<string | undefined, string | null | undefined> {
  const createdAt = (node: Readonly<Node>) => Date.parse(node.metadata?.creationTimestamp ?? "") || 0;
  return new Map(
    [...Map.groupBy(nodes, (node) => node.spec?.podCIDR)].map(([podCidr, claimants]) => {
      const [oldest, next] = claimants.toSorted((a, b) => createdAt(a) - createdAt(b));
      const isTied = oldest === undefined || (next !== undefined && createdAt(next) === createdAt(oldest));
      return [podCidr, isTied ? null : oldest.metadata?.name];
    }),
  );
}

/** Returns whether the Node's pod CIDR is a valid node range that it owns. Only then can its address be trusted. */
export function ownsValidPodCidr(node: Readonly<Node>, nodes: readonly Readonly<Node>[], podPrefix: string): boolean {
  const podCidr = node.spec?.podCIDR ?? "";
  return isNodeRange(podCidr, podPrefix) && podCidrOwners(nodes).get(podCidr) === node.metadata?.name;
}

/** Returns whether a kubelet's serving CSR asks only for its own node name and address. */
export function isServingCsrAllowed(
  node: Readonly<Node> | undefined,
  asked: {
    readonly username: string;
    readonly commonName: string;
    readonly dnsNames: readonly string[];
    readonly ipAddresses: readonly string[];
  },
): boolean {
  const name = node?.metadata?.name ?? "";
  const podCidr = node?.spec?.podCIDR ?? "";
  if (name === "" || podCidr === "" || node?.metadata?.annotations?.[machineAddressAnnotation] === undefined) {
    return false;
  }
  const address = podCidr.replace(/0\/24$/, "1");
  return asked.username === `system:node:${name}` && asked.commonName === asked.username &&
    asked.dnsNames.every((each) => each === name) && asked.ipAddresses.every((each) => each === address);
}

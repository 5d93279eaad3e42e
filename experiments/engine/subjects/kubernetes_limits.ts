/** Refuses what the subject `kubernetes` cannot do, or what this machine lacks for it, before anything starts. */
import { type Fault, faultKinds, type FaultRequest } from "../../../cluster/host/faults/mod.ts";
import { findFuseProblem } from "../../../cluster/host/volumes/mod.ts";
import { type Instance, isInstanceName } from "../../../cluster/model/mod.ts";
import { failedError, usageError } from "../../../cluster/system/mod.ts";
import type { LinkRule } from "../../../platform/faults/mod.ts";
import type { ClusterDescription, Step } from "../experiment_file/types.ts";
import { networkPrograms, requireNamespaces } from "../kubernetes/network.ts";
import { talk } from "../kubernetes/packet_rules.ts";
import { isProgramKind, programOfKind, requirePrograms } from "../kubernetes/programs.ts";
import { liveFields } from "./virtual.ts";

const followedFields = [
  "controlPlanes",
  "workers",
  "zones",
  "timers",
  "timerOverrides",
  "clientRateLimits",
  "nodes",
  "nodeCpus",
  "nodeMemory",
];

/** @throws CliError that names what is missing for these steps, with a way to get it */
export async function requireKubernetesHost(steps: readonly Step[]): Promise<void> {
  await requirePrograms([...Object.values(programOfKind), ...networkPrograms, "umount"]);
  await requireNamespaces();
  const needsDisks = steps.some((step) => step.kind === "fault" && faultKinds[step.request.verb].needsFaultyDisks);
  const problem = needsDisks ? await findFuseProblem() : null;
  if (problem !== null) {
    throw failedError(`A fault of etcd's disk needs FUSE, and ${problem.says}`, { hint: problem.way });
  }
}

export function kubernetesProblems({ given, request }: ClusterDescription): string[] {
  return [
    ...given.filter((name) => ![...followedFields, ...liveFields].includes(name)).map((name) =>
      `the subject kubernetes cannot follow ${name}`
    ),
    ...request.nodes?.some(({ isHollow, options }) => isHollow || options)
      ? ["its nodes take only count, labels and taints"]
      : [],
  ];
}

/** @param faults is null if only the run can plan them, because their targets are nodes or pods @throws CliError */
export function requireKubernetesFault(
  { verb }: FaultRequest,
  faults: readonly Fault[] | null,
  instances: readonly Instance[],
): void {
  if (verb === "clock") {
    throw usageError("the subject kubernetes has no clock fault, since Go's clock cannot be shifted");
  }
  if (faults !== null) return requireKubernetesEffects(faults, instances);
  if (verb === "starve") throw noProcessError("a node");
  if (faultKinds[verb].needsFaultyDisks) throw noDiskError();
}

/** @throws CliError if a fault needs a part that a simulated node lacks, or a disk or link that a program does not have */
export function requireKubernetesEffects(faults: readonly Fault[], instances: readonly Instance[]): void {
  const programs = new Map(instances.filter(({ kind }) => isProgramKind(kind)).map((each) => [each.name, each]));
  const isUnused = ({ from, to }: LinkRule) => {
    const sender = programs.get(from);
    const receiver = programs.get(to);
    return sender !== undefined && receiver !== undefined && !talk(sender, receiver);
  };
  for (const { targets: [target = ""], outages = [], disks = [], links = [], shutdown } of faults) {
    const [link] = links;
    if (link !== undefined && links.every(isUnused)) {
      throw usageError(`on the subject kubernetes, ${link.from} and ${link.to} do not talk to each other`, {
        hint: "as with kubeadm, a program uses only the etcd or the apiserver of its own control plane",
      });
    }
    const ofNodes = outages.filter(({ scope }) => scope === "node");
    const stopped = [
      ...outages.filter(({ scope }) => scope === "component").map(({ name }) => name),
      ...shutdown?.components ?? [],
    ];
    const isOfNodeAlone = ofNodes.length === 0 && stopped.some((name) => /^(kubelet|proxy)-/.test(name));
    if (isOfNodeAlone || ofNodes.some(({ state }) => state === "starved")) throw noProcessError(target);
    if (disks.length > 0 && !disks.some(({ component }) => isInstanceName("store", component))) throw noDiskError();
  }
}

function noProcessError(target: string): Error {
  return usageError(`on the subject kubernetes, nodes are simulated, so ${target} has no process of its own`, {
    hint: "kill, pause, shut down or partition a whole node",
  });
}

function noDiskError(): Error {
  return usageError("on the subject kubernetes, only the members of etcd have disks", {
    hint: "name store-0 or leader",
  });
}

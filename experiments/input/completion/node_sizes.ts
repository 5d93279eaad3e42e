/** Makes simulated nodes large enough for the manifests, unless the file gives them a size. */
import type { Deployment } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allContainers, podRequests } from "../../../api/pods.ts";
import { maxPodsLimit } from "../../../cluster/model/mod.ts";
import type { UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import { formatMemory } from "../../../cluster/options/portable.ts";
import { notReadyError } from "../../../cluster/system/portable.ts";
import type { Assumption } from "../../objects/assumption.ts";
import { nameOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { simulatedNodeSize } from "../limits.ts";
import type { WithNodes } from "./node_pools.ts";

const defaultPods = 110;

/** A rollout adds pods while a loss removes nodes, so the cluster gets this many times what its pods request. */
const headroom = 2;

/** Nodes grow no further than this, so that their sizes stay exact numbers. */
const largestNode = { cpus: 1_000_000, amount: 2 ** 50 };

/**
 * @param poolSize the workers of one node pool, which may have to hold nearly all pods
 * @throws CliError if a workload has more replicas than nodes of any size can hold
 */
export function withNodeSizes(request: UpRequest, objects: readonly KubeObject[], poolSize: number): WithNodes {
  const isSized = request.nodes?.some(({ options }) => options !== undefined) ?? false;
  if (request.workers === 0 || isSized) return { request, assumptions: [] };
  if (request.hollowNodes === 0 && request.nodeResources === undefined) {
    requireRoomForReplicas(objects, request.workers);
  }
  const needed = neededPerNode(objects, poolSize);
  const assumptions: Assumption[] = [];
  const assume = (field: string, amount: string) =>
    assumptions.push({
      code: "stand-in",
      object: "cluster",
      field,
      assumed: `Each worker has ${amount}, so that the manifests fit.`,
    });
  let sized = request;
  const cpus = Math.min(largestNode.cpus, Math.ceil(needed.get("cpu") ?? 0));
  if (request.nodeCpus === undefined && cpus * 1_000 > simulatedNodeSize.cpuMillis) {
    sized = { ...sized, nodeCpus: cpus * 1_000 };
    assume("nodeCpus", `${cpus} CPUs`);
  }
  const memory = Math.ceil((needed.get("memory") ?? 0) / 2 ** 30) * 2 ** 30;
  if (request.nodeMemory === undefined && memory > simulatedNodeSize.memoryBytes) {
    sized = { ...sized, nodeMemory: memory };
    assume("nodeMemory", `${formatMemory(memory)} of memory`);
  }
  const pods = Math.min(maxPodsLimit, Math.ceil(needed.get("pods") ?? 0));
  if (request.nodePods === undefined && pods > defaultPods) {
    sized = { ...sized, nodePods: pods };
    assume("nodePods", `room for ${pods} pods`);
  }
  const others = [...needed].filter(([name, amount]) => !/^(cpu|memory|pods)$/.test(name) && amount > 0)
    .filter(([name, amount]) => name !== "ephemeral-storage" || amount > 2 ** 30)
    .map(([name, amount]) => `${name}=${Math.ceil(amount)}`);
  if (request.nodeResources === undefined && others.length > 0) {
    sized = { ...sized, nodeResources: others };
    assume("nodeResources", others.join(", "));
  }
  return { request: sized, assumptions };
}

/** The controllers would otherwise go on creating pods for as long as the run waits. */
function requireRoomForReplicas(objects: readonly KubeObject[], nodes: number): void {
  const room = nodes * maxPodsLimit;
  // Both kinds have the field that is read.
  for (const workload of ["Deployment", "StatefulSet"].flatMap((kind) => ofKind<Deployment>(objects, kind))) {
    const { replicas = 1 } = workload.spec ?? {};
    if (replicas <= room) continue;
    throw notReadyError(
      `${nameOf(workload)} cannot start: it has ${replicas} replicas, and the nodes hold at most ${room} pods`,
    );
  }
}

/** Returns for each resource, in its own unit, the DaemonSets' requests and a node's share of the others. */
function neededPerNode(objects: readonly KubeObject[], workers: number): Map<string, number> {
  const sums = new Map<string, { daemons: number; others: number; largest: number }>();
  for (const object of objects) {
    const spec = structuredClone(podPartOf(object)?.pod.spec);
    if (spec === undefined) continue;
    // The API makes a limit the request when it creates the pod, and not in its template.
    for (const { resources = {} } of allContainers(spec)) {
      resources.requests = { ...resources.limits, ...resources.requests };
    }
    const amounts = [...podRequests({ spec })].map(([name, { nanos }]) => [name, Number(nanos) / 1e9] as const);
    // The cast is safe, because every other kind lacks the field.
    const replicas = (object as Deployment).spec?.replicas ?? 1;
    for (const [name, amount] of [...amounts, ["pods", 1] as const]) {
      const sum = sums.getOrInsert(name, { daemons: 0, others: 0, largest: 0 });
      if (object.kind === "DaemonSet") sum.daemons += amount;
      else sum.others += amount * replicas;
      if (object.kind !== "DaemonSet" && replicas > 0) sum.largest = Math.max(sum.largest, amount);
    }
  }
  return new Map(
    [...sums].map(([name, { daemons, others, largest }]) => [
      name,
      Math.min(largestNode.amount, daemons + headroom * Math.max(largest, others / workers)),
    ]),
  );
}

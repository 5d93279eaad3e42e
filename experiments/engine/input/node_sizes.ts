/** Makes simulated nodes large enough for the manifests, unless the file gives them a size. */
import type { Deployment } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allContainers, podRequests } from "../../../api/pods.ts";
import { maxPodsLimit } from "../../../cluster/model/mod.ts";
import type { UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import { formatMemory } from "../../../cluster/options/mod.ts";
import { simulatedNodeSize } from "../limits.ts";
import type { WithNodes } from "./node_pools.ts";
import { podPartOf } from "./objects.ts";
import type { Assumption } from "./types.ts";

const defaultPods = 110;

/** A rollout adds pods while a loss removes nodes, so the cluster gets this many times what its pods request. */
const headroom = 2;

export function withNodeSizes(request: UpRequest, objects: readonly KubeObject[]): WithNodes {
  const isSized = request.nodes?.some(({ options }) => options !== undefined) ?? false;
  if (request.workers === 0 || isSized) return { request, assumptions: [] };
  const needed = neededPerNode(objects, request.workers);
  const assumptions: Assumption[] = [];
  const assume = (field: string, amount: string) =>
    assumptions.push({ object: "cluster", field, assumed: `Each worker has ${amount}, so that the manifests fit.` });
  let sized = request;
  const cpus = Math.ceil(needed.get("cpu") ?? 0);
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
      daemons + headroom * Math.max(largest, others / workers),
    ]),
  );
}

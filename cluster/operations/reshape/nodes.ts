import type { Node } from "../../../api/gen/types.ts";
import { nodes, pods } from "../../../api/resources.ts";
import { nullIfNotFound } from "../../../client/mod.ts";
import { failedError, usageError } from "../../system/mod.ts";
import {
  commonKubeletSettings,
  isReady,
  needsPrivateNodeRoot,
  type NodeShape,
  optionsOfWorker,
  reservationProblem,
  withHollowNodes,
  withKindWorkerNames,
  workerName,
  workerNumbers,
  type WorkerOptions,
} from "../../model/mod.ts";
import { prepareMounts, withAbsoluteMounts, withResolvedMounts } from "../../host/runtime/mod.ts";
import { markForRestart, nodesLostToFaults } from "../control/mod.ts";
import { deleteRemovedNode } from "../control/portable.ts";
import { checkNodeCounts, checkShape } from "../lifecycle/mod.ts";
import { drain, listPodsOnNodes } from "./drain.ts";
import { freeWorkerNumbers } from "./free_workers.ts";
import { applySpecChange, type ReconfigureContext, requireFirstMachine, requireReconfigurable } from "./reshaping.ts";
import { waitFor } from "./wait_for.ts";

/** Adds and removes this machine's nodes while the cluster runs. */

type DrainOptions = Parameters<typeof drain>[2];

/** Scales the workers. New ones take the lowest free numbers, and the highest-numbered are removed first. */
export async function scaleWorkers(
  reshaping: ReconfigureContext,
  workers: number,
  drainOptions: DrainOptions,
  options: WorkerOptions = {},
): Promise<void> {
  requireFirstMachine(reshaping);
  const { spec, client } = reshaping;
  checkNodeCounts({ ...spec, workers });
  checkShape(options, spec.cloud !== undefined);
  const present = workerNumbers(spec);
  if (workers < present.length) {
    return await removeWorkers(
      reshaping,
      present.slice(workers).map((number) => workerName(spec, number)),
      drainOptions,
    );
  }
  await requireReconfigurable(reshaping);
  if ((options.resources ?? options.zone) !== undefined) await requireNodeShapes(reshaping);
  const added = freeWorkerNumbers(spec, (await client.list<Node>(nodes)).items).slice(0, workers - present.length);
  if (present.length + added.length < workers) {
    throw failedError(`There are addresses for ${added.length} more workers: other nodes have the rest`);
  }
  if (spec.isolateNodes !== true && options.mounts?.some(needsPrivateNodeRoot)) {
    throw usageError("A mount that is read-only, or has a path of its own, needs a cluster made with --isolate-nodes", {
      hint: "these nodes share the host's files: name the host's path in a hostPath volume",
    });
  }
  const absolute = withAbsoluteMounts(options);
  await prepareMounts(spec.name, absolute, reshaping.platform.disk);
  // kind's names are assigned outside `addWorkers`, because the autoscaler calls that with names already chosen.
  const { workerNames } = withKindWorkerNames(spec, added);
  await addWorkers(reshaping, added, {
    options: spec.isolateNodes ? withResolvedMounts(absolute) : absolute,
    workerNames,
  });
}

export async function addWorkers(
  reshaping: ReconfigureContext,
  added: readonly number[],
  { options = {}, workerNames }: {
    readonly options?: WorkerOptions;
    readonly workerNames?: readonly string[] | undefined;
  } = {},
): Promise<void> {
  const { spec } = reshaping;
  const all = [...new Set([...workerNumbers(spec), ...added])].sort((a, b) => a - b);
  const existing = workerNumbers(spec).filter((number) => !added.includes(number));
  const inherited = { ...commonKubeletSettings(spec, existing), ...options };
  const problem = reservationProblem({ ...optionsOfWorker(spec, 0), ...inherited });
  if (problem !== null) throw usageError(problem, { hint: "it has the other nodes' reservations: make it larger" });
  const own = Object.keys(inherited).length === 0 ? [] : added.map((number) => [number, inherited]);
  const change = {
    workers: all.length,
    workerNumbers: all,
    ...workerNames && { workerNames },
    ...own.length > 0 && { workerOptions: { ...spec.workerOptions, ...Object.fromEntries(own) } },
  };
  await applySpecChange(reshaping, change);
  const names = added.map((number) => workerName({ ...spec, ...change }, number));
  await waitForNodesReady(reshaping, names);
  reshaping.report(added.length === 0 ? `workers: ${all.length}` : `added ${names.join(", ")}`);
}

/** Drains workers, then removes their Nodes, processes, networks and files. Persistent volumes are kept. */
export async function removeWorkers(
  reshaping: ReconfigureContext,
  names: readonly string[],
  drainOptions: DrainOptions,
): Promise<void> {
  requireFirstMachine(reshaping);
  const { spec, platform: { disk }, report } = reshaping;
  const present = workerNumbers(spec);
  const workerNames = present.map((number) => workerName(spec, number));
  const unknownName = names.find((name) => !workerNames.includes(name));
  if (unknownName !== undefined) {
    throw usageError(
      `This machine has no worker "${unknownName}": it has ${workerNames.join(", ") || "none"}`,
      {
        hint: "remove simulated nodes with scale hollow-nodes, and another machine by running leave on it",
        isTargetAbsent: !names.some((name) => workerNames.includes(name)),
      },
    );
  }
  await requireReconfigurable(reshaping);
  await drain(reshaping, names, drainOptions);
  // Containers outlive their kubelet, so it must stop them first, including static and DaemonSet pods.
  const directoryOf = (name: string) => `${reshaping.directory}/data/kubelet-${name}`;
  for (const name of names) {
    const manifests = `${directoryOf(name)}/manifests`;
    if ((await disk.list(manifests).catch(() => [])).length === 0) continue;
    const savedManifestsPath = `${reshaping.directory}/manifests-${name}-${
      reshaping.platform.random.uuid().slice(0, 8)
    }`;
    await disk.rename(manifests, savedManifestsPath);
    report(`the files of ${name}'s static pods are kept in ${savedManifestsPath}`);
  }
  await markKubelets(reshaping, names);
  await waitFor(reshaping, async () => {
    await deleteNodes(reshaping, names);
    for (const name of names) {
      const leftoverPods = await disk.directories(`${directoryOf(name)}/pods`).catch(() => []);
      if (leftoverPods.length > 0) return `${leftoverPods.length} pods of ${name} have not ended`;
    }
    return null;
  });
  const remainingWorkers = present.filter((number) => !names.includes(workerName(spec, number)));
  // A worker that gets one of these numbers later must not inherit a size, mounts or a control plane.
  const keptOptions = Object.entries(spec.workerOptions ?? {}).filter(([number]) =>
    remainingWorkers.includes(Number(number))
  );
  await applySpecChange(reshaping, {
    workers: remainingWorkers.length,
    workerNumbers: remainingWorkers,
    ...spec.controlPlaneWorkers &&
      { controlPlaneWorkers: spec.controlPlaneWorkers.map((each) => remainingWorkers.includes(each) ? each : 0) },
    ...spec.workerOptions && { workerOptions: Object.fromEntries(keptOptions) },
  });
  // A kubelet that a fault had kept from registering may have done so since its Node was looked for.
  await deleteNodes(reshaping, names);
  report(`removed ${names.join(", ")}`);
}

export async function scaleHollowNodes(
  reshaping: ReconfigureContext,
  hollowNodes: number,
  drainOptions: DrainOptions,
  addedShape: NodeShape = {},
): Promise<void> {
  requireFirstMachine(reshaping);
  const { spec, report } = reshaping;
  checkNodeCounts({ ...spec, hollowNodes });
  checkShape(addedShape, spec.cloud !== undefined);
  await requireReconfigurable(reshaping);
  if (Object.keys(addedShape).length > 0) await requireNodeShapes(reshaping);
  const names = Array.from({ length: Math.max(spec.hollowNodes, hollowNodes) }, (_, i) => `hollow-${i + 1}`);
  await drain(reshaping, names.slice(hollowNodes), drainOptions);
  if (hollowNodes < spec.hollowNodes) await markForRestart(reshaping, [spec.allInOne ? "all-in-one" : "hollow-nodes"]);
  await deleteNodes(reshaping, names.slice(hollowNodes));
  await applySpecChange(reshaping, withHollowNodes(spec, hollowNodes, addedShape));
  await waitForNodesReady(reshaping, names.slice(spec.hollowNodes));
  report(`simulated nodes: ${hollowNodes}`);
}

/** @throws CliError if the running version would start the added nodes without their shape */
async function requireNodeShapes({ spec, status }: ReconfigureContext): Promise<void> {
  if ((await status()).hasNodeShapes) return;
  throw failedError(`Cluster "${spec.name}" runs an older version, which would ignore the shape of these nodes`, {
    hint: `deno task cluster upgrade --name ${spec.name}`,
  });
}

/** Drains any nodes of the cluster, not only this machine's. */
export async function drainNodes(
  reshaping: ReconfigureContext,
  names: readonly string[],
  drainOptions: DrainOptions,
): Promise<void> {
  for (const name of names) {
    await reshaping.client.get(nodes, name).catch((error) => {
      nullIfNotFound(error);
      throw usageError(`There is no node "${name}"`, { hint: "kubectl get nodes", isTargetAbsent: names.length === 1 });
    });
  }
  await drain(reshaping, names, drainOptions);
  reshaping.report(`drained; kubectl uncordon ${names.join(" ")} makes them schedulable again`);
}

/**
 * Marks the workers' kubelets for a restart, in case their removal is interrupted. Only a kubelet that
 * starts registers its Node again.
 */
async function markKubelets(reshaping: ReconfigureContext, names: readonly string[]): Promise<void> {
  const kubelets = reshaping.processesOf(reshaping.spec).filter(({ kind, worker }) =>
    kind === "all-in-one" || (kind === "kubelet" && names.includes(worker?.node ?? ""))
  );
  await markForRestart(reshaping, kubelets.map(({ name }) => name));
}

/** Deletes the Nodes before their pods, or DaemonSets would recreate the pods. */
async function deleteNodes(reshaping: ReconfigureContext, names: readonly string[]): Promise<void> {
  const { client } = reshaping;
  for (const name of names) await deleteRemovedNode(client, name);
  for (
    const { metadata: { name = "", namespace, deletionTimestamp } = {} } of await listPodsOnNodes(reshaping, names)
  ) {
    if (deletionTimestamp === undefined) await client.delete(pods, name, namespace).catch(nullIfNotFound);
  }
}

async function waitForNodesReady(reshaping: ReconfigureContext, names: readonly string[]): Promise<void> {
  const lost = await nodesLostToFaults(reshaping);
  for (const name of names.filter((each) => lost.has(each))) {
    reshaping.report(
      `${name} is ${lost.get(name)} through an injected fault, and is not Ready until chaos heal ends it`,
    );
  }
  await waitFor(reshaping, async () => {
    const { items } = await reshaping.client.list<Node>(nodes);
    const ready = new Set(items.filter(isReady).map(({ metadata }) => metadata?.name));
    const unreadyNode = names.find((name) => !ready.has(name) && !lost.has(name));
    return unreadyNode === undefined ? null : `${unreadyNode} was added, but is not Ready yet`;
  });
}

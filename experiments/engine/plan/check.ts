/** Finds the steps and traffic that cannot work in a cluster, before any of them is tried. */
import { resources } from "../../../api/resources.ts";
import { ValueError } from "../../../base/values/mod.ts";
import {
  dependsOnObjects,
  type FaultableCluster,
  planFaults,
  resolveTargets,
} from "../../../cluster/host/faults/mod.ts";
import {
  apiServerPort,
  type ClusterSpec,
  hasOtherMachines,
  instancesOf,
  runtimeOf,
} from "../../../cluster/model/mod.ts";
import type { UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import { storedOptions } from "../../../cluster/options/mod.ts";
import { CliError, usageError } from "../../../cluster/system/mod.ts";
import { checkReplicaStep, hitsReplicas } from "./replica_targets.ts";
import {
  hostTarget,
  parseGroup,
  parseObjectReference,
  placedResources,
  randomTarget,
} from "../experiment_file/references.ts";
import { allStepsOf, isStoreNemesis, namespaceOfRequest } from "../experiment_file/steps.ts";
import { controllerOf, probesControlPlane } from "../experiment_file/traffic.ts";
import type { ClusterDescription, NemesisAim, Step, Traffic, Variant } from "../experiment_file/types.ts";
import type { System } from "../recording/rows.ts";
import { requireKubernetesFault } from "../subjects/kubernetes_limits.ts";
import { withSimulatedPods } from "../subjects/virtual.ts";
import { checkCommand, checkFoundTargets, checkSender, wordsOf } from "./check_commands.ts";
import { chooseComponents } from "./component_targets.ts";
import { restartedNames } from "./restart_targets.ts";

/** Returns the cluster that a request will most likely become. It has no objects. */
export function expectedCluster(request: UpRequest, system: System): Pick<FaultableCluster, "spec" | "instances"> {
  const { controlPlanes, workers, hollowNodes, timers, allInOne, runtime } = request;
  const spec: ClusterSpec = {
    ...storedOptions(request),
    version: 1,
    name: "experiment",
    clusterId: "experiment",
    slice: 64,
    port: apiServerPort,
    controlPlanes,
    workers,
    ...request.workerNames && { workerNames: request.workerNames },
    ...request.controlPlaneWorkers && { controlPlaneWorkers: request.controlPlaneWorkers },
    hollowNodes,
    timers,
    proxyMode: "nft",
    ...allInOne && { allInOne },
    ...request.storeOnly && { storeOnly: true },
    runtime: system !== "live" || runtime === "auto" ? "container" : runtime,
  };
  if (system === "live") return { spec, instances: instancesOf(spec) };
  return withSimulatedPods({ ...spec, podCidr: "100.64.0.0/16" });
}

/** Returns a line for each problem. What depends on the cluster's objects is left to the run. */
export async function problemsOf(
  variant: Variant,
  { spec, instances }: Pick<FaultableCluster, "spec" | "instances">,
  system: System,
): Promise<string[]> {
  const cluster: FaultableCluster = {
    spec,
    instances,
    states: async () => instances.map(({ name }) => ({ name, role: "leader", pid: 1, state: "ready" })),
    nodes: async () => [],
    pods: async () => [],
  };
  const problems: string[] = [];
  async function at(line: number, what: string, check: () => void | Promise<void>): Promise<void> {
    try {
      await check();
    } catch (error) {
      if (!(error instanceof CliError || error instanceof ValueError)) throw error;
      const hint = error instanceof CliError && error.hint ? ` (${error.hint})` : "";
      problems.push(`line ${line}: ${what}: ${error.message}${hint}`);
    }
  }
  for (const each of variant.traffic) {
    await at(each.line, each.name, async () => {
      checkTraffic(each, variant, spec, system);
      if (!("from" in each) || each.from === undefined) return;
      // `from` takes the targets that a drain takes.
      const step = { kind: "drain", target: each.from, timeoutMs: 0, line: each.line, text: "" } as const;
      await checkStep(step, variant, cluster, system);
    });
  }
  for (const { object: { resource, namespace, name } } of variant.cluster?.places ?? []) {
    await at(variant.cluster?.line ?? 1, "cluster.place", () => requireObject(variant, resource, namespace, name));
  }
  for (const step of new Set(allStepsOf(variant))) {
    await at(step.line, step.text, () => checkStep(step, variant, cluster, system));
  }
  return problems;
}

function checkTraffic(traffic: Traffic, variant: Variant, spec: ClusterSpec, system: System): void {
  if (traffic.kind === "store" && (spec.store !== undefined || spec.allInOne || system === "kubernetes")) {
    throw usageError("this cluster's store has no members that a client could reach; use api");
  }
  if (traffic.kind !== "store" && spec.storeOnly) throw usageError("a store alone has no API; use store");
  const subject = variant.cluster?.subject;
  if (subject === "etcd" && "windowMs" in traffic) throw usageError("etcd's history is not checked in windows");
  if (probesControlPlane(traffic) && (subject === "machines" || hasOtherMachines(spec))) {
    throw usageError("its probes need a cluster on one machine; use api");
  }
  if (subject === "machines" && traffic.kind !== "api") throw usageError("machines take only traffic to the API");
  if (traffic.kind === "workload") {
    requireObject(variant, traffic.object.resource, traffic.object.namespace, traffic.object.name);
  }
  checkSender(traffic, spec, system);
  if (traffic.kind !== "service" && traffic.kind !== "ingress") return;
  requireObject(variant, traffic.kind === "service" ? "services" : "ingresses", traffic.namespace, traffic.target);
  if (traffic.via !== undefined && system !== "virtual") throw usageError("via is modelled, so it needs --virtual");
  if (traffic.protocol === "tcp" && spec.proxyMode !== "nft" && runtimeOf(spec).images !== "none") {
    throw usageError("a userspace proxy accepts every connection itself, so protocol tcp would never fail");
  }
}

/** Returns the step with one of the names for which `one-of/` or `machine-of/` may stand. */
async function withExampleTargets(step: Step, variant: Variant, cluster: FaultableCluster): Promise<Step> {
  const withExample = (words: string, namespace?: string) =>
    words.replace(randomTarget, (_, group: string) => {
      if (namespace !== undefined) checkGroup(group, namespace, variant);
      else if (!["heal", "resume", "taint"].includes(step.kind)) throw usageError("only a fault takes one-of/");
      // The run resolves the name of a pod, so any will do.
      return "pod/chosen";
    });
  if ("target" in step && step.target !== undefined) return { ...step, target: withExample(step.target) };
  if (step.kind !== "fault") return step;
  const sides = step.request.targets.map((each) => withExample(each, namespaceOfRequest(step.request)));
  const targets = await Promise.all(sides.map((each) => chooseComponents(each, cluster, () => 0)));
  return { ...step, request: { ...step.request, targets } };
}

function checkAim({ on, namespace, faults }: NemesisAim, variant: Variant, spec: ClusterSpec): void {
  checkGroup(on, namespace, variant);
  const { object, ofNodes } = parseGroup(on, namespace);
  if (object !== undefined && !ofNodes && faults?.includes("pause") && runtimeOf(spec).images === "none") {
    throw usageError("simulated pods cannot be paused", { hint: `leave out pause, or say on: node-of/${on}` });
  }
}

function checkGroup(words: string, namespace: string, variant: Variant): void {
  const { object } = parseGroup(words, namespace);
  if (object !== undefined) requireObject(variant, object.resource, object.namespace, object.name);
}

/** @throws CliError if the step needs more than a store alone, etcd or the machines have */
function requireSubjectCan(step: Step, variant: Variant, { spec }: FaultableCluster, system: System): void {
  const subject = variant.cluster?.subject;
  if (step.kind === "fault" && step.terminates && (variant.cluster === null || subject !== "cluster")) {
    throw usageError("it cannot be undone, so it needs a whole cluster that the file describes", { hint: "use kill" });
  }
  if (isStoreNemesis(step)) {
    if (subject === "etcd" || subject === "machines" || system === "kubernetes" || spec.store || spec.allInOne) {
      throw usageError("the nemesis needs Sauropod's store, as processes on this machine");
    }
    return;
  }
  if (["sleep", "settle", "heal", "resume"].includes(step.kind)) return;
  const request = step.kind === "fault" ? step.request : undefined;
  if (spec.storeOnly && request === undefined) throw usageError("a store alone has no API");
  if (subject === "etcd" && request?.verb !== "kill" && request?.verb !== "pause") {
    throw usageError("etcd's members can only be killed or paused");
  }
  const isMachine = (words: string) => /^control-plane-\d+$/.test(words);
  if (subject === "machines" && (request?.verb !== "kill" || !request.targets.every(isMachine))) {
    throw usageError("machines can only be lost, as in kill: machine-of/leader");
  }
}

async function checkStep(given: Step, variant: Variant, cluster: FaultableCluster, system: System): Promise<void> {
  if (hitsReplicas(given)) return checkReplicaStep(given, controllerOf(variant.traffic)?.replicas);
  const step = await withExampleTargets(given, variant, cluster);
  requireSubjectCan(step, variant, cluster, system);
  if (step.kind === "fault" && step.isRolling) {
    const names = await restartedNames(step.request.targets.join(","), cluster);
    const { isRolling: _, ...shutdown } = step;
    return await checkStep({ ...shutdown, request: { ...step.request, targets: names } }, variant, cluster, system);
  }
  if (step.kind === "nemesis" && step.aim !== undefined) checkAim(step.aim, variant, cluster.spec);
  if (step.kind === "run" || step.kind === "exec") checkCommand(step, cluster.spec, system);
  if (checkFoundTargets(wordsOf(step), variant, cluster.spec, system)) return;
  const targets = step.kind === "fault" ? step.request.targets : "target" in step && step.target ? [step.target] : [];
  const placed = [...targets.join(",").matchAll(hostTarget)]
    .map(([, , reference = ""]) => parseObjectReference(reference, "default", placedResources));
  for (const { resource, namespace, name } of [...placed, ..."object" in step ? [step.object] : []]) {
    if (resource === "nodes") await resolveTargets(`node/${name}`, cluster, { namespace, kindMeans: "all" });
    else if (!["pods", "replicasets", "other"].includes(resource)) requireObject(variant, resource, namespace, name);
  }
  const needsObjects = placed.length > 0 ||
    targets.flatMap((each) => each.split("|")).some((each) => dependsOnObjects(each, cluster.spec));
  const isPlanned = step.kind === "fault" && !step.terminates && !needsObjects;
  const faults = isPlanned ? await planFaults(step.request, "", cluster) : null;
  if (step.kind === "fault" && system === "kubernetes") requireKubernetesFault(step.request, faults, cluster.instances);
  if (needsObjects) return;
  if (faults !== null) {
    if (system === "virtual" && faults.some(({ targets, links }) => targets[0] === "balancer" && links === undefined)) {
      throw usageError("only a live cluster has a balancer");
    }
  } else if (targets[0] !== undefined) {
    const found = await resolveTargets(targets[0], cluster, { namespace: "default", kindMeans: "all" });
    const needsNodes = step.kind !== "heal" && step.kind !== "resume";
    if (needsNodes && found.some(({ nodes }) => nodes.length === 0)) throw usageError("not a node or a zone");
  }
}

/** Returns why a file's `subject` does not fit the rest of its `cluster`, or the system. */
export function subjectProblems(
  { subject, request, given, objects, from }: ClusterDescription,
  system: System,
): string[] {
  if (from !== undefined && system !== "virtual") return ["the pods of from are simulated, so it needs --virtual"];
  const changesStore = request.bug !== undefined || request.losesPageCache === true;
  if (system !== "live") return subject !== "cluster" || changesStore ? ["this subject only runs live"] : [];
  if (request.bug !== undefined && subject !== "store") return ["subject.bug needs subject.kind: store"];
  if (subject === "cluster") return [];
  if (changesStore && subject !== "store") return [`subject.kind: ${subject} keeps its page cache`];
  const followed = { store: ["controlPlanes", "name", "wait"], etcd: ["controlPlanes"], machines: [] }[subject];
  const isFollowed = (name: string) =>
    name === "timers" || subject !== "machines" && name === "timer" || followed.some((each) => each === name);
  const others = [...given.filter((name) => !isFollowed(name)), ...objects.length > 0 ? ["manifests"] : []];
  return others.map((name) => `subject.kind: ${subject} takes no ${name}`);
}

/** Refuses an object that the manifests lack, unless an add-on, an operator among them or a command could create it. */
function requireObject(variant: Variant, resource: string, namespace: string, name: string): void {
  const { cluster } = variant;
  const steps = allStepsOf(variant);
  if (cluster === null || namespace === "kube-system" || name === "kubernetes") return;
  const applied = [cluster, ...steps].flatMap((each) => "objects" in each ? each.objects : []);
  const objects = [...cluster.restored, ...applied].map(({ object }) => object);
  const kind = resources.find((each) => each.resource === resource)?.kind;
  const names = objects.filter((each) => each.kind === kind).map(({ metadata }) =>
    `${metadata?.namespace ?? "default"}/${metadata?.name}`
  );
  const mayCreate = objects.some((each) =>
    /^(CustomResourceDefinition|Job|(Cluster)?RoleBinding)$/.test(each.kind ?? "")
  );
  if (mayCreate || steps.some(({ kind }) => kind === "run") || names.includes(`${namespace}/${name}`)) return;
  throw usageError(
    `cluster.${cluster.from === undefined ? "manifests" : "from"} has no ${kind} ${namespace}/${name}${
      names.length > 0 ? `, but ${names.slice(0, 5).join(", ")}` : ""
    }`,
  );
}

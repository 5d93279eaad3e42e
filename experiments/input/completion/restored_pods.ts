/** Prepares the pods and workloads of a dump, so that controllers adopt the pods instead of replacing them. */
import type {
  Deployment,
  Node,
  OwnerReference,
  Pod,
  PodSpec,
  PodTemplateSpec,
  PriorityClass,
  ReplicaSet,
  RuntimeClass,
  StatefulSet,
} from "../../../api/gen/types.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  configSourceAnnotation,
  controllerOf,
  isMirrorPod,
  isPodReady,
  mirrorAnnotation,
  podAffinityTerms,
  sortedJson,
} from "../../../api/pods.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { nameOf, namespaceOf, ofKind, ownerNameOf, podPartOf } from "../../objects/objects.ts";
import { defaultClassOf } from "../../objects/priority_classes.ts";

const templateHashLabel = "pod-template-hash";
export const revisionLabel = "controller-revision-hash";

/** No cluster serves this group, so the garbage collector leaves the pods of such an owner alone. */
export const standInOwnerVersion = "stand-in.sauropod.dev/v1";

/** An owner gets a new UID when it is restored, so this annotation stands for the reference until then. */
export const ownerAnnotation = "sauropod.dev/restored-owner";

const pendingAnnotation = "sauropod.dev/restored-pending";

/** Returns whether a restored pod with claims was pending on its node, where it may have waited for another pod's disk. */
export function mayAwaitDisk({ metadata }: KubeObject): boolean {
  return metadata?.annotations?.[pendingAnnotation] !== undefined;
}

/** Ranks the pods that mount a claim by how likely they are to hold its disk: ready ones, unready ones, and pending ones. */
export function diskRankOf(pod: Pod): number {
  const isUnready = pod.metadata?.annotations?.["sauropod.dev/never-ready"] !== undefined;
  return mayAwaitDisk(pod) ? 2 : Number(isUnready && claimKeysOf(pod).length > 0);
}

/** Returns the controller of a restored object that has no owner reference, such as `replicaset/shop/web-5d4f`. */
export function restoredOwnerOf({ metadata }: KubeObject): string | undefined {
  return metadata?.ownerReferences?.length ? undefined : metadata?.annotations?.[ownerAnnotation];
}

function annotateOwner(object: KubeObject): void {
  const { metadata = {} } = object;
  if (controllerOf(metadata) === undefined) return;
  metadata.annotations = { ...metadata.annotations, [ownerAnnotation]: ownerNameOf(object) };
}

/**
 * Changes the objects in place. Returns them without the pods of unknown nodes, and with the ReplicaSets that they lack.
 * @param assumptions gets those that this makes
 */
export function restorePods(
  given: readonly KubeObject[],
  nodes: readonly Node[],
  assumptions: Assumption[],
): KubeObject[] {
  const nodeNames = new Set(nodes.map(({ metadata }) => metadata?.name));
  const [pods, homeless] = partition(
    ofKind<Pod>(given, "Pod"),
    ({ spec }) => !spec?.nodeName || nodeNames.has(spec.nodeName),
  );
  for (const pod of homeless) {
    assumptions.push(assumption("dump-adapted", pod, "", "It is left out, because its node is not in the dump."));
  }
  // A ReplicaSet without replicas is only a Deployment's history.
  const others = given.filter((each) =>
    each.kind !== "Pod" && !(each.kind === "ReplicaSet" && (each as ReplicaSet).spec?.replicas === 0)
  );
  for (const each of [...pods, ...ofKind(others, "ReplicaSet")]) annotateOwner(each);
  const byName = new Map(others.map((object) => [nameOf(object), object]));
  const deployments = Map.groupBy(ofKind<Deployment>(others, "Deployment"), namespaceOf);
  const added: KubeObject[] = [];
  for (const [name, group] of Map.groupBy(pods, ownerNameOf)) {
    const [first] = group;
    if (first === undefined) continue;
    const reference = controllerOf(first.metadata);
    const isBuiltInOwner = /^(apps\/)?v1$/.test(reference?.apiVersion ?? "");
    const owner = isBuiltInOwner ? byName.get(name) : undefined;
    const isAdopted = owner !== undefined || isBuiltInOwner && reference?.kind === "ReplicaSet";
    if (owner === undefined && isAdopted) {
      added.push(replicaSetOf(group, deployments.get(namespaceOf(first)) ?? []));
      assumptions.push({
        code: "dump-adapted",
        object: name,
        field: "",
        assumed: "A stand-in is made from its pods, since the dump lacks it.",
      });
    }
    if (owner?.kind === "StatefulSet" || owner?.kind === "DaemonSet") assumptions.push(...finishRollout(owner, group));
    if (reference !== undefined && !isAdopted) {
      const assumed = "Its pods keep their room and their place, but nothing replaces one that is lost.";
      assumptions.push({ code: "dump-adapted", object: name, field: "", assumed });
    }
    for (const pod of group) restorePod(pod, isAdopted ? undefined : reference);
  }
  const all = [...others, ...added, ...pods];
  for (const object of all) assumptions.push(...omitDevicesAndSystem(object));
  return all;
}

function partition<T>(list: readonly T[], test: (item: T) => boolean): [T[], T[]] {
  return [list.filter(test), list.filter((item) => !test(item))];
}

/** @param owner the controller that does not run here, if the pod has one */
function restorePod(pod: Pod, owner: OwnerReference | undefined): void {
  const { metadata = {}, spec } = pod;
  const annotations = metadata.annotations ??= {};
  if (spec?.nodeName && pod.status?.phase !== undefined && !isPodReady(pod)) {
    annotations["sauropod.dev/never-ready"] = "true";
    if (pod.status.phase === "Pending" && claimKeysOf(pod).length > 0) annotations[pendingAnnotation] = "true";
  }
  // A simulated container of a Job, or one that need not be restarted, would end at once. It can run no longer than this.
  if (spec?.restartPolicy !== "Always" || owner?.kind === "Job") annotations["sauropod.dev/exit-after"] = "576h";
  // A static pod stays with its node, as a DaemonSet's does, and a kubelet would delete a mirror that it has not made.
  const kind = isMirrorPod(pod) ? "DaemonSet" : owner?.kind;
  if (isMirrorPod(pod) && spec !== undefined) spec.tolerations = [{ operator: "Exists" }];
  delete annotations[mirrorAnnotation];
  delete annotations[configSourceAnnotation];
  metadata.ownerReferences = owner && kind ? [{ ...owner, apiVersion: standInOwnerVersion, kind }] : [];
  // A readiness gate has no controller here, and a new pod may have no ephemeral containers.
  delete spec?.readinessGates;
  delete spec?.ephemeralContainers;
  if (spec !== undefined) unmergeLabelKeys(spec);
}

/** The API has added a pod's `matchLabelKeys` to its selectors. It would add them again, and then refuse the pod. */
function unmergeLabelKeys(spec: PodSpec): void {
  for (
    const { labelSelector, matchLabelKeys = [] } of [...podAffinityTerms(spec), ...spec.topologySpreadConstraints ?? []]
  ) {
    if (labelSelector?.matchExpressions === undefined) continue;
    labelSelector.matchExpressions = labelSelector.matchExpressions.filter(({ key }) => !matchLabelKeys.includes(key));
  }
}

/** Removes what admission copies from a pod's classes. It would refuse a pod that is older than a change of its class. */
export function clearAdmittedFields(objects: readonly KubeObject[]): Assumption[] {
  const priorities = ofKind<PriorityClass>(objects, "PriorityClass");
  const values = new Map(priorities.map(({ metadata, value }) => [metadata?.name, value]));
  const defaultValue = defaultClassOf(priorities)?.value ?? 0;
  const overheads = new Map(
    ofKind<RuntimeClass>(objects, "RuntimeClass").map(({ metadata, overhead }) => [metadata?.name, overhead?.podFixed]),
  );
  const assumptions: Assumption[] = [];
  for (const object of objects) {
    const part = podPartOf(object);
    if (part === undefined) continue;
    const { pod: { spec }, path } = part;
    const value = spec.priorityClassName ? values.get(spec.priorityClassName) : defaultValue;
    if (spec.priority !== undefined && value !== undefined && spec.priority !== value) {
      const assumed = `Its priority is ${value} instead of ${spec.priority}, as a new pod's would be.`;
      assumptions.push(assumption("dump-adapted", object, `${path}.priority`, assumed));
    }
    if (
      object.kind === "Pod" &&
      sortedJson(spec.overhead ?? {}) !== sortedJson(overheads.get(spec.runtimeClassName) ?? {})
    ) {
      assumptions.push(
        assumption("dump-adapted", object, `${path}.overhead`, "It has the overhead that a new pod would have."),
      );
    }
    delete spec.priority;
    delete spec.preemptionPolicy;
    delete spec.overhead;
  }
  return assumptions;
}

/** Returns the ReplicaSet of these pods. If they are a Deployment's only pods, it has that Deployment's template. */
function replicaSetOf(pods: readonly Pod[], deployments: readonly Deployment[]): ReplicaSet {
  const { metadata = {}, spec } = structuredClone(pods[0]) ?? {};
  const name = controllerOf(metadata)?.name ?? "";
  const hash = metadata.labels?.[templateHashLabel];
  const deployment = deployments.find((each) =>
    `${each.metadata?.name}-${hash}` === name && matchesLabelSelector(each.spec?.selector, metadata.labels)
  );
  const isCurrent = deployment?.status?.updatedReplicas === deployment?.status?.replicas;
  const shared = Object.entries(metadata.labels ?? {})
    .filter(([key, value]) => pods.every((pod) => pod.metadata?.labels?.[key] === value));
  delete spec?.nodeName;
  const template: PodTemplateSpec = deployment?.spec !== undefined && isCurrent
    ? structuredClone(deployment.spec.template)
    : omitUndefined({ metadata: { labels: Object.fromEntries(shared) }, spec });
  const labels = { ...template.metadata?.labels, ...hash !== undefined && { [templateHashLabel]: hash } };
  return {
    apiVersion: "apps/v1",
    kind: "ReplicaSet",
    metadata: {
      name,
      namespace: metadata.namespace ?? "default",
      labels,
      ...deployment && { annotations: { [ownerAnnotation]: nameOf(deployment) } },
    },
    spec: {
      replicas: pods.length,
      selector: { matchLabels: labels },
      template: { ...template, metadata: { ...template.metadata, labels } },
    },
  };
}

/** Gives all pods one revision, because the earlier templates are not restored. The cast follows a check of the kind. */
function finishRollout(owner: KubeObject, pods: readonly Pod[]): Assumption[] {
  const revisions = new Set(pods.map(({ metadata }) => metadata?.labels?.[revisionLabel]));
  const [first] = revisions;
  const revision = (owner as StatefulSet).status?.updateRevision ?? first ?? `${owner.metadata?.name}-restored`;
  for (const { metadata = {} } of pods) metadata.labels = { ...metadata.labels, [revisionLabel]: revision };
  if (revisions.size === 1 && (first ?? revision) === revision) return [];
  return [
    assumption(
      "dump-adapted",
      owner,
      "status",
      "Its rollout counts as finished, although its pods have other revisions.",
    ),
  ];
}

/** A simulated kubelet would refuse a pod for Windows, and no driver publishes devices. */
function omitDevicesAndSystem(object: KubeObject): Assumption[] {
  const part = podPartOf(object);
  if (part?.pod.spec.os?.name === "windows") {
    // Pod Security exempts a pod for Windows from these settings, which it needs once it names no system.
    for (const container of [...part.pod.spec.initContainers ?? [], ...part.pod.spec.containers]) {
      container.securityContext = {
        ...container.securityContext,
        allowPrivilegeEscalation: false,
        capabilities: { drop: ["ALL"] },
        seccompProfile: { type: "RuntimeDefault" },
      };
    }
  }
  delete part?.pod.spec.os;
  if (part?.pod.spec.resourceClaims === undefined) return [];
  delete part.pod.spec.resourceClaims;
  const { containers, initContainers = [] } = part.pod.spec;
  for (const { resources } of [...initContainers, ...containers]) delete resources?.claims;
  return [
    assumption(
      "dump-adapted",
      object,
      `${part.path}.resourceClaims`,
      "The pod needs no device, because no driver runs.",
    ),
  ];
}

/** Returns a pod that has only the name, labels, owner, node and requests of another. */
export function placeholderPod({ metadata = {}, spec }: Pod): Pod {
  const containers = (spec?.containers ?? []).map(({ name, resources: { requests = {} } = {} }) => ({
    name,
    image: "sauropod.dev/pause:1",
    resources: { requests, limits: requests },
  }));
  const placed = { ...omitUndefined({ nodeName: spec?.nodeName }), tolerations: [{ operator: "Exists" }] };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { ...placed, containers } };
}

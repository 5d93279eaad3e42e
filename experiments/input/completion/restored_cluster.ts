/** Turns a dump into the nodes and objects of a cluster with simulated pods, in which every pod keeps its place. */
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, Service } from "../../../api/gen/types.ts";
import { asRecord, clone, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf, isPodTerminal } from "../../../api/pods.ts";
import { parseInteger } from "../../../api/quantity.ts";
import { defaultFeatures } from "../../../api/versions/mod.ts";
import { bindingAnnotations, claimKeysOf, diskAnnotation } from "../../../api/volume_binding.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { ValueError } from "../../../base/values/mod.ts";
import type { NodeSettings, Taint } from "../../../cluster/model/mod.ts";
import { type Assumption, assumption } from "../../objects/assumption.ts";
import { Attachments } from "../../objects/attachment.ts";
import { isBuiltIn, nameOf, namespaceOf, objectText, ofKind } from "../../objects/objects.ts";
import { ApiRules } from "../api_rules.ts";
import type { Input } from "../types.ts";
import { complete } from "./complete.ts";
import { clearAdmittedFields, diskRankOf, mayAwaitDisk, placeholderPod, restorePods } from "./restored_pods.ts";

export interface RestoredCluster extends Input {
  readonly workerNames: readonly string[];
  readonly nodes: readonly NodeSettings[];
}

const restoredKinds: ReadonlySet<string> = new Set([
  "Namespace",
  "PriorityClass",
  "RuntimeClass",
  "StorageClass",
  "PersistentVolume",
  "PersistentVolumeClaim",
  "Service",
  "Ingress",
  "Pod",
  "ReplicaSet",
  "ReplicationController",
  "StatefulSet",
  "DaemonSet",
  "Deployment",
  "PodDisruptionBudget",
  "LimitRange",
  "ResourceQuota",
]);

/** These kinds get stand-ins, and have immutable fields that no pod shows. */
const kindsWithUnknownFields: ReadonlySet<string> = new Set([
  "Secret",
  "RuntimeClass",
  "StorageClass",
  "PersistentVolumeClaim",
]);

/** The node controller sets these taints from the Node's conditions and from `unschedulable`. */
const derivedTaints = /^node\.(cloudprovider\.)?kubernetes\.io\//;

/**
 * The objects have no owner references to each other, so that their controllers adopt them as they are created.
 * `restoredOwnerOf` names the controller that each pod and ReplicaSet must get.
 * @param definitions the result of `standInDefinitionsIn` for the manifests that will be applied
 * @throws ValueError for an invalid Node
 */
export function restoredCluster(dump: Input, definitions: readonly KubeObject[] = []): RestoredCluster {
  const file = dump.objects[0]?.file ?? "";
  const places = new Map(
    dump.objects.map(({ object, file, line }) => [nameOf(object), { file, ...omitUndefined({ line }) }]),
  );
  const withPlace = (object: KubeObject) => ({ object, file, ...places.get(nameOf(object)) });
  const all = dump.objects.map(({ object }) => object);
  const assumptions = [...dump.assumptions];
  const rules = new ApiRules(defaultFeatures);
  const nodes = ofKind<Node>(all, "Node").filter((node) => rules.serves(node));
  for (const node of nodes) requireValidNode(node, rules);
  const isRestored = (object: KubeObject) => rules.serves(object) && restoredKinds.has(object.kind ?? "");
  // An older cluster has built-in kinds in versions that are no longer served.
  const kindOf = (object: KubeObject) =>
    isBuiltIn(object) && !rules.serves(object) ? `${object.apiVersion} ${object.kind}` : object.kind ?? "";
  const omitted = new Set(all.filter((each) => !isRestored(each)).map(kindOf));
  omitted.delete("Node");
  for (const kind of omitted) {
    assumptions.push({ code: "dump-adapted", object: kind, field: "", assumed: "Objects of this kind are left out." });
  }
  const kept = all.filter((each) => isRestored(each) && !isOfEveryCluster(each) && !hasEnded(each)).map(clone);
  const objects = restorePods(withoutEphemeralClaims(kept, assumptions), nodes, assumptions);
  selectNodesOfClaims(objects);
  markDisks(objects, new Attachments(all), assumptions);
  for (const object of objects) clearServerFields(object);
  const completed = completeWith({ objects: objects.map(withPlace), assumptions }, definitions);
  const admitted = clearAdmittedFields(completed.objects.map(({ object }) => object));
  const valid = withValidObjects(completed, rules);
  return {
    objects: [...nodes.map(nodePatchOf).map(withPlace), ...valid.objects],
    assumptions: [...valid.assumptions, ...admitted, ...nodes.flatMap(nodeAssumptions)],
    gaps: dump.gaps ?? [],
    workerNames: nodes.map(({ metadata }) => metadata?.name ?? ""),
    nodes: nodes.map(settingsOf),
  };
}

/** Returns the objects of manifests that the API would refuse as updates of a made-up stand-in. */
export function standInDefinitionsIn(manifests: Input["objects"]): KubeObject[] {
  return manifests.map(({ object }) => object).filter((each) =>
    isBuiltIn(each) && kindsWithUnknownFields.has(each.kind ?? "")
  );
}

/** Completes a dump, and takes each stand-in from the definitions if they have one of its name. */
function completeWith(dump: Input, definitions: readonly KubeObject[]): Input {
  const completed = complete(dump, [], { keepsPodFields: true });
  const present = new Set(dump.objects.map(({ object }) => nameOf(object)));
  const byName = new Map(definitions.map((each) => [nameOf(each), each]));
  const defined = completed.objects.flatMap((each) => {
    const name = nameOf(each.object);
    const definition = present.has(name) ? undefined : byName.get(name);
    return definition === undefined ? [] : { ...each, object: definedStandIn(each.object, definition) };
  });
  if (defined.length === 0) return completed;
  const objects = defined.map(({ object }) => object);
  selectNodesOfClaims([...objects, ...ofKind(dump.objects.map(({ object }) => object), "Pod")]);
  const assumed = objects.map((each) =>
    assumption("dump-adapted", each, "", "The dump lacks it, so a stand-in gets the immutable fields of its manifest.")
  );
  // A claim of the definitions may need a class of them in turn.
  return completeWith(
    { objects: [...defined, ...dump.objects], assumptions: [...dump.assumptions, ...assumed] },
    definitions,
  );
}

function definedStandIn(madeUp: KubeObject, definition: KubeObject): KubeObject {
  // The overhead and the nodes of the running pods must not follow the new class.
  if (definition.kind === "RuntimeClass") return Object.assign(madeUp, { handler: getPath(definition, "handler") });
  const object = clone(definition);
  // The stand-in may get further keys for the running pods, which the update then removes.
  delete asRecord(object)["immutable"];
  return object;
}

/** Checks what a kubelet registers, since the cluster would wait in vain for a Node that the API refuses. */
function requireValidNode(node: Node, rules: ApiRules): void {
  const { name = "", labels = {} } = node.metadata ?? {};
  const registered: Node = {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels },
    spec: { taints: node.spec?.taints ?? [] },
  };
  try {
    rules.validate(registered);
  } catch (error) {
    throw error instanceof ValueError ? new ValueError(`${nameOf(node)}: ${error.message}`) : error;
  }
}

function isOfEveryCluster(object: KubeObject): boolean {
  const { kind, metadata: { name = "" } = {} } = object;
  return kind === "PriorityClass" && name.startsWith("system-") ||
    kind === "Service" && name === "kubernetes" && namespaceOf(object) === "default";
}

/** A pod that is being deleted has already been replaced. The cast follows a check of the kind. */
function hasEnded(object: KubeObject): boolean {
  return object.kind === "Pod" && (isPodTerminal(object as Pod) || object.metadata?.deletionTimestamp !== undefined);
}

/** A restored claim could not have its pod as its owner, so it would outlive the pod and tie the next one to its zone. */
function withoutEphemeralClaims(objects: readonly KubeObject[], assumptions: Assumption[]): KubeObject[] {
  const names = new Set<string>();
  for (const claim of ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim")) {
    if (controllerOf(claim.metadata)?.kind !== "Pod") continue;
    names.add(nameOf(claim)).add(objectText("persistentvolume", { name: claim.spec?.volumeName ?? "" }));
    assumptions.push(
      assumption("dump-adapted", claim, "", "It is left out with its volume, and its pod gets a new ephemeral claim."),
    );
  }
  return objects.filter((each) => !names.has(nameOf(each)));
}

function isReady({ status }: Node): boolean {
  return status?.conditions?.every(({ type, status }) => type !== "Ready" || status === "True") ?? true;
}

function settingsOf(node: Node): NodeSettings {
  const { metadata, spec } = node;
  // The cast is safe, because the API allows no other effects.
  const taints = (spec?.taints ?? []).filter(({ key }) => !derivedTaints.test(key))
    .map(({ timeAdded: _, ...taint }) => taint as Taint);
  return {
    isHollow: false,
    labels: metadata?.labels ?? {},
    taints,
    options: { resources: capacityOf(node) },
  };
}

/** Returns the fields of a Node that its kubelet does not register. */
function nodePatchOf(node: Node): Node {
  const { name = "", annotations = {} } = node.metadata ?? {};
  const spec = node.spec?.unschedulable || !isReady(node) ? { unschedulable: true } : {};
  return { apiVersion: "v1", kind: "Node", metadata: { name, annotations }, spec };
}

/** Returns the capacity of a simulated node that has this one's allocatable. Its kubelet keeps a tenth of the disk free. */
function capacityOf({ status }: Node): Record<string, string> {
  const allocatable = status?.allocatable ?? status?.capacity ?? {};
  const disk = allocatable["ephemeral-storage"];
  return { ...allocatable, ...disk && { "ephemeral-storage": `${Math.ceil(parseInteger(disk) / 0.9)}` } };
}

function nodeAssumptions(node: Node): Assumption[] {
  if (!isReady(node)) {
    return [
      assumption(
        "dump-adapted",
        node,
        "status.conditions",
        "The node is not Ready in the dump. Here it is Ready, but cordoned.",
      ),
    ];
  }
  return (node.spec?.taints ?? []).filter(({ key }) => derivedTaints.test(key) && !key.endsWith("/unschedulable"))
    .map(({ key }) =>
      assumption("dump-adapted", node, "spec.taints", `The node is healthy here, so it lacks the taint ${key}.`)
    );
}

/** A claim whose volume is not in the dump gets a new one, which must be where its pod is. */
function selectNodesOfClaims(objects: readonly KubeObject[]): void {
  // The last pod of a claim decides, so the one that holds its disk comes last.
  const pods = ofKind<Pod>(objects, "Pod").filter(({ spec }) => spec?.nodeName)
    .sort((a, b) => diskRankOf(b) - diskRankOf(a));
  const nodes = new Map(pods.flatMap((pod) => claimKeysOf(pod).map((key) => [key, pod.spec?.nodeName] as const)));
  for (const { metadata = {} } of ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim")) {
    const node = nodes.get(`${metadata.namespace}/${metadata.name}`);
    metadata.annotations = node === undefined ? {} : { [bindingAnnotations.selectedNode]: node };
  }
}

/** A volume that a node must attach is used on one node at a time, unless its pods show that nodes can share it. */
function markDisks(objects: readonly KubeObject[], attachments: Attachments, assumptions: Assumption[]): void {
  const nodesOfClaims = new Map<string, Set<string>>();
  for (const pod of ofKind<Pod>(objects, "Pod")) {
    if (!pod.spec?.nodeName || mayAwaitDisk(pod)) continue;
    for (const key of claimKeysOf(pod)) nodesOfClaims.getOrInsert(key, new Set()).add(pod.spec.nodeName);
  }
  const shared = new Set(
    ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim")
      .filter(({ metadata = {} }) => (nodesOfClaims.get(`${metadata.namespace}/${metadata.name}`)?.size ?? 0) > 1)
      .map(({ spec }) => spec?.volumeName),
  );
  for (const volume of ofKind<PersistentVolume>(objects, "PersistentVolume")) {
    const { metadata = {} } = volume;
    const attachment = shared.has(metadata.name) ? "none" : attachments.ofVolume(volume);
    const isDisk = attachment === "required";
    if (attachment === "assumed-none" && volume.spec?.accessModes?.every((mode) => mode === "ReadWriteOnce")) {
      const assumed =
        "The dump lacks its CSIDriver, which is named like a network file system, so several nodes can use it at once.";
      assumptions.push(assumption("dump-adapted", volume, "spec.csi.driver", assumed));
    }
    // The other volumes are marked too, because the CSIDrivers that decide it are not restored.
    metadata.annotations = { ...metadata.annotations, [diskAnnotation]: `${isDisk}` };
  }
}

/** Removes what the other cluster has assigned, and this one assigns again. The casts follow a check of the kind. */
function clearServerFields(object: KubeObject): void {
  const { name, namespace, labels, annotations, ownerReferences } = object.metadata ?? {};
  object.metadata = omitUndefined({
    name,
    namespace,
    labels,
    annotations,
    ownerReferences: object.kind === "Pod" ? ownerReferences : undefined,
  });
  delete asRecord(object)["status"];
  if (object.kind === "PersistentVolume") {
    const { claimRef } = (object as PersistentVolume).spec ?? {};
    delete claimRef?.uid;
    delete claimRef?.resourceVersion;
  }
  if (object.kind === "Service") {
    const { spec = {} } = object as Service;
    if (spec.clusterIP !== "None") delete spec.clusterIP;
    delete spec.clusterIPs;
    delete spec.healthCheckNodePort;
    for (const port of spec.ports ?? []) delete port.nodePort;
  }
}

/** A cluster of another version holds objects that this one refuses. Such a pod must still take its room. */
function withValidObjects(input: Input, rules: ApiRules): Input {
  const assumptions = [...input.assumptions];
  const objects = input.objects.flatMap((each) => {
    try {
      rules.validate(rules.decode(each.object).object);
      return [each];
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      const isPod = each.object.kind === "Pod";
      const outcome = isPod ? "A pod with only its labels, requests and node stands in" : "It is left out";
      const code = isPod ? "dump-adapted" : "object-refused";
      assumptions.push(
        assumption(code, each.object, "", `${outcome}, because this version refuses it: ${error.message}`),
      );
      // The cast is safe, because it follows a check of the kind.
      return isPod ? [{ ...each, object: placeholderPod(each.object as Pod) }] : [];
    }
  });
  return { objects, assumptions };
}

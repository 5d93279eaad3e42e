/** Adds a stand-in for each object that a pod refers to, and that neither the manifests nor the cluster have. */
import type { ConfigMap, PodSpec, PriorityClass, RuntimeClass } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { allContainers } from "../../../api/pods.ts";
import { nameOf, namespaceOf, podPartOf } from "../../objects/objects.ts";
import { mayCreate } from "../../objects/rights.ts";
import type { Draft, OwnPod } from "./draft.ts";

const builtInNamespaces: readonly string[] = ["default", "kube-system", "kube-public", "kube-node-lease"];

/** A stand-in has this value for each key that a pod names. */
const standInValue = "stand-in";

export function addReferencedObjects(draft: Draft): void {
  addNamespaces(draft);
  const isSupplied = (resource: string) => !draft.target.runsContainers || !mayCreate(draft.objects, resource);
  const supplied = { Secret: isSupplied("secrets"), ConfigMap: isSupplied("configmaps") };
  const knownPriorities = prioritiesIn([...draft.objects, ...draft.cluster]);
  for (const each of draft.pods) {
    for (const reference of referencesOf(each.pod.spec)) {
      if (supplied[reference.kind]) addConfiguration(draft, each.object, reference);
    }
    addServiceAccount(draft, each);
    addPriorityClass(draft, each, knownPriorities);
    addRuntimeClass(draft, each);
  }
}

function addNamespaces(draft: Draft): void {
  for (const object of draft.objects) {
    const name = namespaceOf(object);
    if (builtInNamespaces.includes(name) || draft.has("Namespace", name)) continue;
    const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name } };
    draft.addStandIn(namespace, object, "A stand-in without labels, quotas or limit ranges is created.");
  }
}

interface Reference {
  readonly kind: "Secret" | "ConfigMap";
  readonly name: string;
  readonly keys: readonly string[];
}

interface Selector {
  readonly name?: string | undefined;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[];
  readonly optional?: boolean;
}

/** Returns the Secrets and ConfigMaps without which the pod does not start. */
export function referencesOf(spec: PodSpec): Reference[] {
  const pairs: (readonly [secret: Selector | undefined, configMap: Selector | undefined])[] = [];
  for (const { secret, configMap, projected } of spec.volumes ?? []) {
    pairs.push([secret && { ...secret, name: secret.secretName }, configMap]);
    for (const source of projected?.sources ?? []) pairs.push([source.secret, source.configMap]);
  }
  for (const { env = [], envFrom = [] } of allContainers(spec)) {
    for (const { valueFrom } of env) pairs.push([valueFrom?.secretKeyRef, valueFrom?.configMapKeyRef]);
    for (const { secretRef, configMapRef } of envFrom) pairs.push([secretRef, configMapRef]);
  }
  const required = (kind: Reference["kind"], { name, key, items = [], optional }: Selector = {}): Reference[] =>
    !name || optional ? [] : [{ kind, name, keys: key === undefined ? items.map((item) => item.key) : [key] }];
  return pairs.flatMap(([secret, configMap]) => [...required("Secret", secret), ...required("ConfigMap", configMap)]);
}

type Configuration = ConfigMap & { stringData?: Record<string, string> };

function addConfiguration(draft: Draft, user: KubeObject, { kind, name, keys }: Reference): void {
  // A controller publishes this one in every namespace.
  if (kind === "ConfigMap" && name === "kube-root-ca.crt") return;
  const namespace = namespaceOf(user);
  const own = draft.own<Configuration>(kind, name, namespace);
  if (own === undefined && draft.has(kind, name, namespace)) return;
  const object = own ?? draft.addStandIn<Configuration>(
    { apiVersion: "v1", kind, metadata: { name, namespace } },
    user,
    "A stand-in is created, because a pod needs it and the input lacks it.",
  );
  const hasKey = (key: string) => [object.data, object.stringData, object.binaryData].some((map) => map && key in map);
  for (const key of keys.filter((each) => !hasKey(each))) {
    (object[kind === "Secret" ? "stringData" : "data"] ??= {})[key] = standInValue;
    if (!draft.isStandIn(object)) {
      draft.assume("stand-in", object, `data.${key}`, `A stand-in is added for ${nameOf(user)}.`);
    }
  }
}

function addServiceAccount(draft: Draft, { object, pod: { spec } }: OwnPod): void {
  const name = spec.serviceAccountName || spec.serviceAccount || "default";
  const namespace = namespaceOf(object);
  if (name === "default" || draft.has("ServiceAccount", name, namespace)) return;
  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name, namespace } };
  draft.addStandIn(account, object, "A stand-in without rights is created, because a pod needs it.");
}

type Priority = Pick<PodSpec, "priority" | "preemptionPolicy">;

/** Admission has copied each class's value into its pods, so a dump without the classes still shows it. */
function prioritiesIn(objects: readonly KubeObject[]): Map<string, Priority> {
  const specs = objects.flatMap((object) => podPartOf(object)?.pod.spec ?? []);
  return new Map(specs.filter(({ priority }) => priority !== undefined).map((s) => [s.priorityClassName ?? "", s]));
}

function addPriorityClass(draft: Draft, { object, pod: { spec } }: OwnPod, known: ReadonlyMap<string, Priority>): void {
  const name = spec.priorityClassName;
  if (!name || name.startsWith("system-") || !draft.needsStandIn("PriorityClass", name)) return;
  const { priority, preemptionPolicy = spec.preemptionPolicy ?? "PreemptLowerPriority" } = known.get(name) ?? {};
  draft.addStandIn<PriorityClass>(
    {
      apiVersion: "scheduling.k8s.io/v1",
      kind: "PriorityClass",
      metadata: { name },
      value: priority ?? 0,
      preemptionPolicy,
    },
    object,
    priority === undefined
      ? "A stand-in with the value 0 is created, because the input does not show its value."
      : `A stand-in is created with the value ${priority}, which its pods have.`,
  );
}

function addRuntimeClass(draft: Draft, { object, pod: { spec } }: OwnPod): void {
  const name = spec.runtimeClassName;
  if (!name || !draft.needsStandIn("RuntimeClass", name)) return;
  // Admission has copied the class's overhead into the pods of a dump.
  const podFixed = draft.pods.find(({ pod }) => pod.spec.runtimeClassName === name && pod.spec.overhead)?.pod.spec
    .overhead;
  const overhead = podFixed && { podFixed };
  draft.addStandIn<RuntimeClass>(
    {
      apiVersion: "node.k8s.io/v1",
      kind: "RuntimeClass",
      metadata: { name },
      handler: "runc",
      ...overhead && { overhead },
    },
    object,
    `A stand-in with the ordinary runtime is created. It has ${
      overhead ? "its pods'" : "no"
    } overhead and selects no nodes.`,
  );
}

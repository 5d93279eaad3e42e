/** Names, labels and annotations. Those under karmada.io mean what they mean in Karmada. */
import type { Taint } from "../../api/gen/types.ts";
import { dns1123SubdomainProblems } from "../../api/names.ts";
import { nameHash } from "../../api/pods.ts";
import { utf8 } from "../../base/bytes.ts";
import { crc32c } from "../../base/crc32c.ts";
import type { Template, TemplateReference } from "../types.ts";

export { credentialsNamespace, dependenciesAnnotation } from "../../api/federation.ts";

/** The name of the field manager in members, and the source of Events. */
export const managerName = "sauropod-federation";

export const managedLabel = "karmada.io/managed";
export const retainReplicasLabel = "resourcetemplate.karmada.io/retain-replicas";
export const skipNamespaceLabel = "namespace.karmada.io/skip-auto-propagation";
/** Set on an object in a member: the UID of the template that it was created from. */
export const templateUidAnnotation = "resourcetemplate.karmada.io/uid";
export const conflictAnnotation = "work.karmada.io/conflict-resolution";
export const policyAnnotation = "propagationpolicy.karmada.io/name";
export const clusterPolicyAnnotation = "clusterpropagationpolicy.karmada.io/name";
/** Set on everything that a hub writes to a member: the UID of the hub's `kube-system` namespace. */
export const hubLabel = "sauropod.dev/hub";
export const managedByLabel = "app.kubernetes.io/managed-by";
/** The value of the `managed-by` labels of imported Services and their EndpointSlices. */
export const importManagedByValue = "federation.sauropod.dev";
/** Marks a member's object that was not deleted. The value names the object that lives in it or depends on it. */
export const keptForAnnotation = "sauropod.dev/kept-for";
/** Keeps a binding until the hub has processed its template's deletion. Removing it never waits for a member. */
export const bindingFinalizer = "sauropod.dev/federation";
/** Set on a Work whose object is propagated only as a dependency of workloads. */
export const dependencyAnnotation = "sauropod.dev/dependency";
/** Set on the Works of a workload with claims: the binding's `claims` and `homeClusters`, in case the binding is lost. */
export const claimsAnnotation = "sauropod.dev/claims";
/** Set on a hub ReplicaSet that only summarizes the members' ReplicaSets. */
export const summaryLabel = "sauropod.dev/summary-of-members";

export const notReadyTaint = "cluster.karmada.io/not-ready";
export const unreachableTaint = "cluster.karmada.io/unreachable";

/** Whether the hub sets and removes this taint, as the member's Ready condition changes. */
export function isHealthTaint({ key, effect }: Taint): boolean {
  return effect === "NoSchedule" && (key === notReadyTaint || key === unreachableTaint);
}

const executionPrefix = "karmada-es-";

export function executionNamespace(member: string): string {
  return executionPrefix + member;
}

export function memberOfNamespace(namespace = ""): string | undefined {
  return namespace.startsWith(executionPrefix) ? namespace.slice(executionPrefix.length) : undefined;
}

/** Returns `GROUP/KIND`. The version is omitted, because all versions of a kind are the same objects. */
export function kindKey({ apiVersion = "", kind = "" }: { apiVersion?: string; kind?: string }): string {
  return `${apiVersion.slice(0, Math.max(0, apiVersion.indexOf("/")))}/${kind}`;
}

export const namespaceKind = "/Namespace";
export const crdKind = "apiextensions.k8s.io/CustomResourceDefinition";

/** Returns whether the object is a namespace or CRD, whose deletion cascades without owner references. */
export function isNamespaceOrCrd(object: Parameters<typeof kindKey>[0]): boolean {
  return [namespaceKind, crdKind].includes(kindKey(object));
}

/** Returns `GROUP/KIND/NAMESPACE/NAME`. */
export function templateKey(reference: TemplateReference): string {
  return `${kindKey(reference)}/${reference.namespace ?? ""}/${reference.name}`;
}

export function splitTemplateKey(key: string): { kind: string; namespace: string; name: string } {
  const [group, kind, namespace = "", name = ""] = key.split("/");
  return { kind: `${group}/${kind}`, namespace, name };
}

export function referenceOf({ apiVersion = "", kind = "", metadata = {} }: Readonly<Template>): TemplateReference {
  const { namespace, name = "" } = metadata;
  return { apiVersion, kind, ...(namespace ? { namespace } : {}), name };
}

/** Karmada's name for the binding, `NAME-KIND`, or null if that is not a valid name. */
export function bindingName({ name, kind }: TemplateReference): string | null {
  const plain = `${name.replaceAll(":", ".")}-${kind}`.toLowerCase();
  return dns1123SubdomainProblems(plain).length === 0 ? plain : null;
}

/** Returns a valid name unique to the template. Works use it, as does a binding if `NAME-KIND` is unavailable. */
export function uniqueName(reference: TemplateReference): string {
  const key = templateKey(reference);
  const readable = reference.name.toLowerCase().replace(/[^a-z0-9]+/g, "-").slice(0, 200).replace(/^-|-$/g, "");
  return `${readable || "object"}-${nameHash(key)}${crc32c(utf8(key)).toString(36)}`;
}

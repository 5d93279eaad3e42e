/** Divides a cluster's objects into groups that cannot affect each other, as long as the nodes have room. */
import type {
  Deployment,
  LabelSelector,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  PodSpec,
  ReplicationController,
  ResourceQuota,
  Service,
} from "../../../api/gen/types.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podReferences } from "../../../api/pod_references.ts";
import { allContainers, podAffinityTerms } from "../../../api/pods.ts";
import { parseInteger } from "../../../api/quantity.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { nameOf, namespaceOf, objectText, ofKind, podPartOf } from "../../objects/objects.ts";

export interface WorkloadGroup {
  /** The pods and workloads, with their Services, budgets, quotas and volumes. */
  readonly objects: readonly KubeObject[];
  readonly pods: readonly Pod[];
  /** The names of the Secrets, ConfigMaps and ServiceAccounts that its pods need, which other groups may need too. */
  readonly needs: ReadonlySet<string>;
}

/** A pod, or a workload with its template. */
interface Member {
  readonly object: KubeObject;
  readonly labels: Readonly<Record<string, string>> | undefined;
  readonly spec: PodSpec;
}

/** Two workloads are in one group if they share a Service, budget, quota, claim or host port, or one's affinity selects the other. */
export function independentGroups(objects: readonly KubeObject[]): WorkloadGroup[] {
  const members = objects.flatMap((object): Member[] => {
    const { metadata, spec } = podPartOf(object)?.pod ?? {};
    return spec === undefined ? [] : [{ object, labels: metadata?.labels, spec }];
  });
  const byNamespace = Map.groupBy(members, ({ object }) => namespaceOf(object));
  const sets = new DisjointSets();
  function joinSelected(
    object: KubeObject,
    selector: LabelSelector | undefined,
    namespaces = [namespaceOf(object)],
  ): void {
    for (const member of namespaces.flatMap((namespace) => byNamespace.get(namespace) ?? [])) {
      if (matchesLabelSelector(selector, member.labels)) sets.join(nameOf(object), nameOf(member.object));
    }
  }
  for (const object of objects) {
    const selector = selectorOf(object);
    if (selector !== undefined) joinSelected(object, selector);
  }
  for (const { object, spec } of members) {
    for (const { labelSelector } of spec.topologySpreadConstraints ?? []) joinSelected(object, labelSelector);
    for (const term of podAffinityTerms(spec)) {
      const listed = term.namespaces?.length ? term.namespaces : undefined;
      joinSelected(object, term.labelSelector, term.namespaceSelector === undefined ? listed : [...byNamespace.keys()]);
    }
    for (const name of sharedResourcesOf(object, spec)) sets.join(nameOf(object), name);
  }
  for (const claim of ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim")) {
    if (claim.spec?.volumeName) sets.join(nameOf(claim), `persistentvolume/${claim.spec.volumeName}`);
  }
  const byRoot = Map.groupBy(objects, (object) => sets.rootOf(nameOf(object)));
  return [...Map.groupBy(members, ({ object }) => sets.rootOf(nameOf(object)))].map(([root, own]) => {
    const grouped = byRoot.get(root) ?? [];
    return { objects: grouped, pods: ofKind<Pod>(grouped, "Pod"), needs: new Set(own.flatMap(needsOf)) };
  });
}

/** Returns the selector by which an object acts on pods. The casts follow a check of the kind. */
function selectorOf(object: KubeObject): LabelSelector | undefined {
  switch (object.kind) {
    case "Service":
    case "ReplicationController": {
      const matchLabels = (object as Service | ReplicationController).spec?.selector;
      return matchLabels && { matchLabels };
    }
    case "Deployment":
    case "ReplicaSet":
    case "StatefulSet":
    case "DaemonSet":
    case "PodDisruptionBudget":
      return (object as Deployment | PodDisruptionBudget).spec?.selector;
    case "ResourceQuota":
      return canRefuse(object as ResourceQuota) ? {} : undefined;
    default:
      return undefined;
  }
}

/** GKE gives its own namespaces a quota of a billion pods, which would make one group of them and their DaemonSets. */
function canRefuse({ spec }: ResourceQuota): boolean {
  return Object.entries(spec?.hard ?? {}).some(([name, limit]) => name !== "pods" || parseInteger(limit) < 1_000_000);
}

function sharedResourcesOf(object: KubeObject, spec: PodSpec): string[] {
  const namespace = namespaceOf(object);
  const claims = claimKeysOf({ metadata: { ...object.metadata, namespace }, spec });
  const ports = allContainers(spec).flatMap(({ ports = [] }) => ports)
    .flatMap(({ hostPort, containerPort }) => hostPort || (spec.hostNetwork ? containerPort : []));
  return [
    ...claims.map((key) => objectText("persistentvolumeclaim", { namespace, name: key.slice(namespace.length + 1) })),
    ...ports.map((port) => `host port ${port}`),
  ];
}

function needsOf({ object, spec }: Member): string[] {
  const pod: Pod = { spec };
  const named = (kind: string, names: readonly string[]) =>
    names.map((name) => objectText(kind, { namespace: namespaceOf(object), name }));
  return [
    ...named("secret", podReferences.secrets(pod)),
    ...named("configmap", podReferences.configmaps(pod)),
    ...named("serviceaccount", [spec.serviceAccountName ?? "default"]),
  ];
}

class DisjointSets {
  readonly #parents = new Map<string, string>();

  rootOf(name: string): string {
    let root = name;
    for (let parent = this.#parents.get(root); parent !== undefined; parent = this.#parents.get(root)) root = parent;
    if (root !== name) this.#parents.set(name, root);
    return root;
  }

  join(a: string, b: string): void {
    const rootOfA = this.rootOf(a);
    const rootOfB = this.rootOf(b);
    if (rootOfA !== rootOfB) this.#parents.set(rootOfA, rootOfB);
  }
}

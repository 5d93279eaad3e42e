/** Finds the workload that a pod belongs to, also in a dump that lacks some kinds of owners. */
import type { LabelSelector, OwnerReference, Pod } from "../../api/gen/types.ts";
import { getPath } from "../../api/json_value.ts";
import type { Labels } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { controllerOf, isMirrorPod } from "../../api/pods.ts";
import { nameOf, objectText } from "./objects.ts";

/** The outermost owner of some pods, or a pod that has none. */
export interface PodOwner {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** The party that replaces a pod that is gone. An operator is any controller that Kubernetes does not have. */
  readonly managedBy: "controller" | "operator" | "kubelet" | "nobody";
  /** It is undefined if the input lacks the object. */
  readonly object: KubeObject | undefined;
}

export const templateHashLabel = "pod-template-hash";

const controllerKinds: ReadonlySet<string> = new Set(
  ["Deployment", "ReplicaSet", "ReplicationController", "StatefulSet", "DaemonSet", "Job", "CronJob"],
);
/** The scheduler spreads the pods of these owners by default. */
const spreadKinds: ReadonlySet<string> = new Set(["ReplicaSet", "ReplicationController", "StatefulSet"]);
/** Owners are a few levels deep, unless a file has them in a circle. */
const maxOwnerDepth = 8;

/** Some operators own their pods without marking the reference as the controller's. */
function ownerReferenceOf({ metadata }: Readonly<KubeObject>): OwnerReference | undefined {
  return controllerOf(metadata) ?? metadata?.ownerReferences?.[0];
}

/** Other projects have kinds of the same names, such as Volcano's Job and OpenKruise's StatefulSet. */
function isController({ apiVersion = "v1", kind = "" }: Pick<KubeObject, "apiVersion" | "kind">): boolean {
  return controllerKinds.has(kind) && /^((apps|batch)\/)?v1$/.test(apiVersion);
}

export function ownerText({ kind, namespace, name }: Omit<PodOwner, "object">): string {
  return objectText(kind.toLowerCase(), { namespace, name });
}

/** Returns the names that `nameOf` gives an object's direct owners, which are taken to be in its namespace. */
export function ownerNamesOf({ metadata }: KubeObject): string[] {
  return metadata?.ownerReferences?.map(({ kind, name }) => nameOf({ kind, metadata: { ...metadata, name } })) ?? [];
}

export class Owners {
  readonly #objects = new Map<string, KubeObject>();
  readonly #owners = new Map<string, PodOwner>();

  constructor(objects: readonly KubeObject[]) {
    for (const object of objects) {
      const { namespace = "default", name } = object.metadata ?? {};
      if (object.kind !== "Pod") this.#objects.set(`${object.kind} ${namespace}/${name}`, object);
    }
  }

  get(kind: string, namespace: string, name: string): KubeObject | undefined {
    return this.#objects.get(`${kind} ${namespace}/${name}`);
  }

  /** Returns the same object for all pods of one workload. */
  of(pod: Readonly<Pod>): PodOwner {
    const { namespace = "default", name = "", labels } = pod.metadata ?? {};
    let reference = ownerReferenceOf(pod);
    if (isMirrorPod(pod) || reference?.kind === "Node") {
      const suffix = `-${pod.spec?.nodeName}`;
      return this.#owner("Pod", namespace, name.endsWith(suffix) ? name.slice(0, -suffix.length) : name, "kubelet");
    }
    if (reference === undefined) return this.#owner("Pod", namespace, name, "nobody");
    if (!isController(reference)) return this.#owner(reference.kind, namespace, reference.name, "operator");
    for (let depth = 0; depth < maxOwnerDepth; depth++) {
      const object = this.get(reference.kind, namespace, reference.name);
      const above: OwnerReference | undefined = object && ownerReferenceOf(object);
      const hashSuffix = `-${labels?.[templateHashLabel]}`;
      if (object === undefined && reference.kind === "ReplicaSet" && reference.name.endsWith(hashSuffix)) {
        return this.#owner("Deployment", namespace, reference.name.slice(0, -hashSuffix.length), "controller");
      }
      if (above === undefined || !isController(above)) break;
      reference = above;
    }
    return this.#owner(reference.kind, namespace, reference.name, "controller");
  }

  #owner(kind: string, namespace: string, name: string, managedBy: PodOwner["managedBy"]): PodOwner {
    return this.#owners.getOrInsertComputed(
      `${managedBy} ${kind} ${namespace}/${name}`,
      () => ({ kind, namespace, name, managedBy, object: this.get(kind, namespace, name) }),
    );
  }

  /**
   * Returns a stand-in for each absent owner whose pods the scheduler spreads. Its selector is the Deployment's if that
   * is known, and otherwise the labels that all of its pods have.
   */
  standInsFor(pods: readonly Readonly<Pod>[]): KubeObject[] {
    const orphans = pods.flatMap((pod) => {
      const { namespace = "default" } = pod.metadata ?? {};
      const { kind = "", name = "" } = controllerOf(pod.metadata) ?? {};
      return spreadKinds.has(kind) && !this.get(kind, namespace, name) ? { pod, kind, namespace, name } : [];
    });
    const groups = Map.groupBy(orphans, ({ kind, namespace, name }) => `${kind} ${namespace}/${name}`);
    return [...groups.values()].flatMap(([first, ...others]) => {
      if (first === undefined) return [];
      const { pod, kind, namespace, name } = first;
      const shared = Object.entries(pod.metadata?.labels ?? {})
        .filter(([key, value]) => others.every((other) => other.pod.metadata?.labels?.[key] === value));
      const known = selectorOf(this.of(pod).object);
      const kept = shared.filter(([key]) => known === undefined || key === templateHashLabel);
      const matchLabels = { ...known?.matchLabels, ...Object.fromEntries(kept) };
      return selectorHolder(kind, { namespace, name }, { ...known, matchLabels }, pod.metadata?.labels ?? {});
    });
  }
}

/** Returns a workload's selector, which a ReplicationController has as plain labels. The casts follow the API's types. */
export function selectorOf(workload: KubeObject | undefined): LabelSelector | undefined {
  const selector = getPath(workload, "spec", "selector");
  if (selector === undefined) return undefined;
  return workload?.kind === "ReplicationController" ? { matchLabels: selector as Labels } : selector as LabelSelector;
}

/** Returns a valid owner without replicas, which exists only so that the scheduler finds its selector. */
export function selectorHolder(
  kind: string,
  metadata: { readonly namespace: string; readonly name: string },
  selector: LabelSelector,
  labels: Labels,
): KubeObject {
  const isLegacy = kind === "ReplicationController";
  const template = { metadata: { labels }, spec: { containers: [{ name: "pause", image: "sauropod.dev/pause:1" }] } };
  const spec = { replicas: 0, selector: isLegacy ? selector.matchLabels : selector, template };
  const holder = { apiVersion: isLegacy ? "v1" : "apps/v1", kind, metadata, spec };
  return holder;
}

/** Returns whether the objects are those of a cluster in which pods were scheduled. */
export function isDump(objects: readonly KubeObject[]): boolean {
  const wasRun = (object: KubeObject) =>
    object.kind === "Pod"
      ? Boolean(getPath(object, "spec", "nodeName") || getPath(object, "status", "phase"))
      : isController(object) && getPath(object, "status", "observedGeneration") !== undefined;
  return objects.some(({ kind }) => kind === "Node") && objects.some(wasRun);
}

/** Returns whether the objects come from a real cluster, which a node with a UID shows even if there is no pod. */
export function isFromCluster(objects: readonly KubeObject[]): boolean {
  return isDump(objects) || objects.some(({ kind, metadata }) => kind === "Node" && metadata?.uid !== undefined);
}

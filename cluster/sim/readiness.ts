import type { DaemonSet, Deployment, Node, Pod, ReplicaSet, StatefulSet } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { type ResourceInfo, resources } from "../../api/resources.ts";
import { isReady } from "../model/mod.ts";

export interface ReadyTarget {
  readonly info: ResourceInfo;
  readonly name: string;
  readonly namespace: string | undefined;
  readonly isReady: (object: KubeObject) => boolean;
}

function replicasReady(object: Deployment | ReplicaSet): boolean {
  const { metadata, spec, status } = object;
  const desiredReplicas = spec?.replicas ?? 1;
  return (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0) &&
    (status?.replicas ?? 0) === desiredReplicas && (status?.readyReplicas ?? 0) === desiredReplicas;
}

function rolledOut(object: Deployment): boolean {
  return replicasReady(object) && (object.status?.updatedReplicas ?? 0) === (object.spec?.replicas ?? 1);
}

function daemonSetReady({ metadata, status }: DaemonSet): boolean {
  const wanted = status?.desiredNumberScheduled ?? 0;
  return (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0) &&
    (status?.updatedNumberScheduled ?? 0) === wanted && (status?.numberAvailable ?? 0) === wanted;
}

function statefulSetReady({ metadata, spec, status }: StatefulSet): boolean {
  const counts = [status?.replicas, status?.availableReplicas, status?.updatedReplicas];
  return (status?.observedGeneration ?? 0) >= (metadata?.generation ?? 0) &&
    counts.every((count = 0) => count === (spec?.replicas ?? 1));
}

/** The readiness check of each resource. The casts are safe, because the request path determines the kind. */
const checks: Readonly<Record<string, (object: KubeObject) => boolean>> = {
  daemonsets: (object) => daemonSetReady(object as DaemonSet),
  deployments: (object) => rolledOut(object as Deployment),
  statefulsets: (object) => statefulSetReady(object as StatefulSet),
  replicasets: (object) => replicasReady(object as ReplicaSet),
  pods: (object) => isReady(object as Pod),
  nodes: (object) => isReady(object as Node),
};

/** Reads `deploy/web`, `pod/other-namespace/db`, `node/worker-1`. @throws RangeError */
export function parseTarget(target: string): ReadyTarget {
  const parts = target.split("/");
  const [word = "", ...path] = parts;
  const matchesKind = (info: ResourceInfo) =>
    info.resource === word || info.singular === word || info.shortNames.includes(word) ||
    (word === "deploy" && info.resource === "deployments");
  const info = resources.find((each) => matchesKind(each) && checks[each.resource] !== undefined);
  const check = checks[info?.resource ?? ""];
  const name = path.at(-1) ?? "";
  if (info === undefined || check === undefined || name === "" || path.length > (info.namespaced ? 2 : 1)) {
    throw new RangeError(
      `Cannot wait for "${target}": say deploy/NAME, ds/NAME, sts/NAME, rs/NAME, pod/NAMESPACE/NAME or node/NAME`,
    );
  }
  const namespace = info.namespaced ? (path.length === 2 ? path[0] : "default") : undefined;
  return { info, name, namespace, isReady: check };
}

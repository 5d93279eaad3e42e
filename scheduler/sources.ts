import type {
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  Service,
  StatefulSet,
  StorageClass,
} from "../api/gen/types.ts";
import { matchesSelector, type Selector, selectorFromLabels, selectorFromObject } from "../api/labels.ts";
import type { KubeObject } from "../api/meta.ts";
import * as resources from "../api/resources.ts";
import { createInformer, type Informer, type InformerOptions, type RestClient } from "../client/mod.ts";
import type { Platform } from "../platform/mod.ts";
import type { PodInfo } from "./core/node_info.ts";
import type { Surroundings } from "./core/surroundings.ts";
import * as limits from "./limits.ts";
import { selectorOnly, slimNode, slimPod } from "./slim.ts";

/** All that the scheduler knows of the cluster. */
export interface Sources {
  readonly nodes: Informer<Node>;
  readonly pods: Informer<Pod>;
  readonly namespaces: Informer<Namespace>;
  /** Where the volumes are. */
  readonly storage: {
    readonly claims: Informer<PersistentVolumeClaim>;
    readonly volumes: Informer<PersistentVolume>;
    readonly classes: Informer<StorageClass>;
  };
  readonly around: Surroundings;
  readonly all: readonly Informer<KubeObject>[];
  /** Those that change all the time: a standby takes its changes in bundles. */
  readonly busy: readonly Informer<KubeObject>[];
}

/** Not started yet. */
export function createSources(
  deps: { readonly client: RestClient } & Pick<Platform, "clock" | "timers" | "random" | "log">,
): Sources {
  const all: Informer<KubeObject>[] = [];
  function inform<T extends KubeObject>(info: resources.ResourceInfo, options: InformerOptions<T> = {}): Informer<T> {
    const informer = createInformer<T>(deps.client, info, options, deps);
    all.push(informer);
    return informer;
  }
  const gatherMs = limits.standbyGatherMs;
  const nodes = inform<Node>(resources.nodes, { transform: slimNode, gatherMs });
  const pods = inform<Pod>(resources.pods, { transform: slimPod, gatherMs });
  const replicaSets = inform<ReplicaSet>(resources.replicaSets, { transform: selectorOnly, gatherMs });
  const statefulSets = inform<StatefulSet>(resources.statefulSets, { transform: selectorOnly });
  const replicators = inform<ReplicationController>(resources.replicationControllers, { transform: selectorOnly });
  const namespaces = inform<Namespace>(resources.namespaces);
  const services = inform<Service>(resources.services, {
    transform: selectorOnly,
    // By any one of its labels: a pod that it selects has all.
    indexers: { label: ({ metadata, spec }) => labelKeys(metadata?.namespace, spec?.selector).slice(0, 1) },
  });
  const budgets = inform<PodDisruptionBudget>(resources.podDisruptionBudgets, {
    indexers: { namespace: ({ metadata }) => [metadata?.namespace ?? ""] },
  });

  function ofController({ namespace, pod }: PodInfo): Selector {
    const owner = pod.metadata?.ownerReferences?.find(({ controller }) => controller === true);
    if (owner === undefined) return [];
    const key = `${namespace}/${owner.name}`;
    if (owner.kind === "ReplicationController") return selectorFromLabels(replicators.get(key)?.spec?.selector);
    const owners = owner.kind === "ReplicaSet" ? replicaSets : owner.kind === "StatefulSet" ? statefulSets : null;
    return selectorFromObject(owners?.get(key)?.spec?.selector) ?? [];
  }

  function ofServices({ namespace, pod: { metadata } }: PodInfo): Selector {
    return labelKeys(namespace, metadata?.labels).flatMap((key) => services.byIndex("label", key))
      .map(({ spec }) => selectorFromLabels(spec?.selector))
      .filter((selector) => matchesSelector(selector, metadata?.labels)).flat();
  }

  return {
    nodes,
    pods,
    namespaces,
    storage: {
      claims: inform(resources.persistentVolumeClaims),
      volumes: inform(resources.persistentVolumes),
      classes: inform(resources.storageClasses),
    },
    around: {
      namespaceLabels: (name) => namespaces.get(name)?.metadata?.labels,
      peersOf: (pod) => [...ofServices(pod), ...ofController(pod)],
      budgets: (namespace) => budgets.byIndex("namespace", namespace),
    },
    all,
    busy: [nodes, pods, replicaSets],
  };
}

function labelKeys(namespace = "", labels: Readonly<Record<string, string>> = {}): string[] {
  return Object.entries(labels).map(([key, value]) => `${namespace} ${key}=${value}`);
}

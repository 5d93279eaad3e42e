import type { ConfigMap, DaemonSet, Node, Pod, PodDisruptionBudget } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import * as resources from "../../api/resources.ts";
import {
  createInformer,
  type Informer,
  type InformerDeps,
  type InformerOptions,
  type RestClient,
} from "../../client/mod.ts";
import { index, withoutManagedFields } from "../informers.ts";
import * as limits from "../limits.ts";
import type { WatchedResource } from "../look_up.ts";
import { statusConfigMap } from "./core/status.ts";

export interface CloudInformers {
  readonly nodes: Informer<Node>;
  readonly pods: Informer<Pod>;
  readonly daemonSets: Informer<DaemonSet>;
  readonly budgets: Informer<PodDisruptionBudget>;
  readonly status: Informer<ConfigMap>;
  readonly all: readonly WatchedResource[];
}

export function createCloudInformers(client: RestClient, deps: InformerDeps): CloudInformers {
  const all: WatchedResource[] = [];
  function addInformer<T extends KubeObject>(
    info: resources.ResourceInfo,
    options: InformerOptions<T> = {},
  ): Informer<T> {
    const defaults = { transform: withoutManagedFields, gatherMs: limits.cloudWatchBatchMs };
    const informer = createInformer<T>(client, info, { ...defaults, ...options }, deps);
    all.push({ info, informer });
    return informer;
  }
  return {
    nodes: addInformer(resources.nodes),
    pods: addInformer(resources.pods),
    daemonSets: addInformer(resources.daemonSets),
    budgets: addInformer(resources.podDisruptionBudgets, {
      indexers: { [index.namespace]: ({ metadata }) => [metadata?.namespace ?? ""] },
    }),
    status: addInformer(resources.configMaps, {
      namespace: statusConfigMap.namespace,
      fieldSelector: `metadata.name=${statusConfigMap.name}`,
    }),
    all,
  };
}

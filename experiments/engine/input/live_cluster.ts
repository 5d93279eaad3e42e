/** Lists the objects of a running cluster. It sends nothing but GET requests for lists. */
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { ApiError, isExpired, type RestClient } from "../../../client/mod.ts";
import type { Assumption } from "./types.ts";

/** The resources that decide where pods run and what they serve. Secrets and ConfigMaps are never requested. */
const listedResources: readonly resources.ResourceInfo[] = [
  resources.nodes,
  resources.namespaces,
  resources.priorityClasses,
  resources.runtimeClasses,
  resources.storageClasses,
  resources.csiDrivers,
  resources.csiNodes,
  resources.persistentVolumes,
  resources.persistentVolumeClaims,
  resources.deviceClasses,
  resources.resourceSlices,
  resources.resourceClaims,
  resources.resourceClaimTemplates,
  resources.limitRanges,
  resources.resourceQuotas,
  resources.services,
  resources.ingresses,
  resources.podDisruptionBudgets,
  resources.horizontalPodAutoscalers,
  resources.deployments,
  resources.statefulSets,
  resources.daemonSets,
  resources.cronJobs,
  resources.jobs,
  resources.replicaSets,
  resources.replicationControllers,
  resources.pods,
];

/** This is the size of kubectl's pages. */
const pageSize = 500;
const listAttempts = 3;

export interface ListedCluster {
  readonly objects: readonly KubeObject[];
  /** There is one for each kind that could not be read. */
  readonly assumptions: readonly Assumption[];
}

/** @throws ApiError or TransportError, unless a kind other than nodes and pods is forbidden or not served */
export async function listCluster(client: RestClient): Promise<ListedCluster> {
  const lists: KubeObject[][] = [];
  const assumptions: Assumption[] = [];
  for (const info of listedResources) {
    try {
      lists.push(await listAll(client, info));
    } catch (error) {
      const isNeeded = info === resources.nodes || info === resources.pods;
      if (isNeeded || !(error instanceof ApiError) || error.code !== 403 && error.code !== 404) throw error;
      if (error.code === 404) continue;
      const assumed = `The kubeconfig's user may not list ${info.resource}, so none were read.`;
      assumptions.push({ object: info.resource, field: "", assumed });
    }
  }
  return { objects: lists.flat(), assumptions };
}

/** Lists a resource in pages, and begins again if the store compacts the list's revision meanwhile. */
export async function listAll<T extends KubeObject>(client: RestClient, info: resources.ResourceInfo): Promise<T[]> {
  const typeMeta = { apiVersion: resources.apiVersionOf(info), kind: info.kind };
  for (let attempt = 1;; attempt++) {
    const all: T[] = [];
    try {
      let next: string | undefined;
      do {
        const { items, metadata } = await client.list<T>(info, { limit: pageSize, ...next && { continue: next } });
        for (const item of items) all.push({ ...typeMeta, ...item });
        next = metadata.continue;
      } while (next);
      return all;
    } catch (error) {
      if (!isExpired(error) || attempt === listAttempts) throw error;
    }
  }
}

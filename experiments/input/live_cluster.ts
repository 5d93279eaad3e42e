/** Lists the objects of a running cluster. It sends nothing but GET requests for lists. */
import type { KubeObject } from "../../api/meta.ts";
import * as resources from "../../api/resources.ts";
import { ApiError, isExpired, type RestClient } from "../../client/mod.ts";
import type { Assumption } from "../objects/assumption.ts";
import type { Gap } from "./types.ts";

/** The resources that decide where pods run and what they serve. Secrets and ConfigMaps are never requested. */
const listedResources: readonly resources.ResourceInfo[] = [
  resources.nodes,
  resources.namespaces,
  resources.priorityClasses,
  resources.runtimeClasses,
  resources.storageClasses,
  resources.csiDrivers,
  resources.csiNodes,
  resources.csiStorageCapacities,
  resources.persistentVolumes,
  resources.persistentVolumeClaims,
  resources.deviceClasses,
  resources.resourceSlices,
  resources.resourceClaims,
  resources.resourceClaimTemplates,
  resources.serviceAccounts,
  resources.limitRanges,
  resources.resourceQuotas,
  resources.services,
  resources.ingresses,
  resources.validatingWebhookConfigurations,
  resources.mutatingWebhookConfigurations,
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

/** Only an added application depends on these. They are large, and its summary names what it assumes without them. */
const resourcesForInstallation: readonly resources.ResourceInfo[] = [
  resources.customResourceDefinitions,
  resources.clusterRoles,
  resources.clusterRoleBindings,
  resources.ingressClasses,
  resources.apiServices,
  resources.volumeAttributesClasses,
  resources.volumeAttachments,
];

/** The role `view` may not list these. They are no gap then, because every answer says that they are not checked. */
const policyResources: readonly resources.ResourceInfo[] = [
  resources.validatingAdmissionPolicies,
  resources.validatingAdmissionPolicyBindings,
];

export interface ListOptions {
  /** Whether the question is if an application can be installed. */
  readonly isForInstallation?: boolean | undefined;
}

const gatewayGroup = "gateway.networking.k8s.io";

/** Each route of the Gateway API, in the versions that releases of its CRD have served, newest first. */
const routeResources = Object.entries({
  HTTPRoute: ["v1", "v1beta1"],
  GRPCRoute: ["v1", "v1alpha2"],
  TLSRoute: ["v1", "v1alpha3", "v1alpha2"],
  TCPRoute: ["v1", "v1alpha2"],
  UDPRoute: ["v1", "v1alpha2"],
}).map(([kind, versions]) =>
  versions.map((version) => resources.defineResource(gatewayGroup, version, kind, `${kind.toLowerCase()}s`))
);

/** This is the size of kubectl's pages. */
const pageSize = 500;
const listAttempts = 3;

export interface ListedCluster {
  readonly objects: readonly KubeObject[];
  /** There is one for each kind that may not be listed, and one for the routes without a CRD. */
  readonly assumptions: readonly Assumption[];
  /** The kinds that may not be listed. */
  readonly gaps: readonly Gap[];
  readonly isListed: true;
  readonly arePoliciesListed: boolean;
}

/** @throws ApiError or TransportError, unless a kind other than nodes and pods is forbidden or not served */
export async function listCluster(client: RestClient, { isForInstallation }: ListOptions = {}): Promise<ListedCluster> {
  const lists = new Map<resources.ResourceInfo, KubeObject[]>();
  const assumptions: Assumption[] = [];
  const gaps: Gap[] = [];
  /** Returns whether the cluster may serve the resource. */
  async function read(info: resources.ResourceInfo): Promise<boolean> {
    try {
      lists.set(info, await listAll(client, info));
    } catch (error) {
      const isNeeded = info === resources.nodes || info === resources.pods;
      if (isNeeded || !(error instanceof ApiError) || error.code !== 403 && error.code !== 404) throw error;
      if (error.code === 404) return false;
      const assumed = `The kubeconfig's user may not list ${info.resource}, so none were read.`;
      assumptions.push({ code: "dump-incomplete", object: info.resource, field: "", assumed });
      if (!resourcesForInstallation.includes(info) && !policyResources.includes(info)) {
        gaps.push({ text: assumed, resource: info.resource, isForbidden: true });
      }
    }
    return true;
  }
  const wanted = [...isForInstallation ? resourcesForInstallation : [], ...policyResources, ...listedResources];
  for (const info of wanted) await read(info);
  const unserved: string[] = [];
  for (const versions of routeResources) {
    let isServed = false;
    for (const info of versions) isServed ||= await read(info);
    if (!isServed) unserved.push(versions[0]?.resource ?? "");
  }
  if (unserved.length > 0) {
    const assumed = `The cluster has no CRD for ${unserved.join(", ")}, so it has no such routes.`;
    assumptions.push({ code: "input-as-read", object: gatewayGroup, field: "", assumed });
  }
  // A cluster that does not serve this version of the policies may serve an older one.
  const arePoliciesListed = policyResources.every((info) => lists.has(info));
  return { objects: [...lists.values()].flat(), assumptions, gaps, isListed: true, arePoliciesListed };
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

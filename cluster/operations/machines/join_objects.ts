import type { KubeObject } from "../../../api/meta.ts";
import {
  clusterRoleBindings,
  clusterRoles,
  configMaps,
  type ResourceInfo,
  roleBindings,
  roles,
} from "../../../api/resources.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import {
  type ClusterSpec,
  needsVersionSupport,
  type SharedClusterSettings,
  sharedSettingsOf,
} from "../../model/mod.ts";
import { rosterConfigMap } from "./roster_object.ts";
import { bootstrapTokenGroup } from "./token.ts";

/**
 * These objects let machines join with a token: kubeadm's, under kubeadm's names, and one with this cluster's settings.
 * @see kubernetes cmd/kubeadm/app/phases/bootstraptoken
 */

/** The ConfigMap that joining machines read anonymously, before they know the CA. */
export const clusterInfoConfigMap = { namespace: "kube-public", name: "cluster-info" } as const;
export const clusterInfoPath =
  `/api/v1/namespaces/${clusterInfoConfigMap.namespace}/configmaps/${clusterInfoConfigMap.name}`;
/** The ConfigMap that joining machines read with their token. */
export const joinConfigMap = { namespace: "kube-system", name: "sauropod-join" } as const;
const nodesGroup = "system:nodes";

/** The settings that a joining machine receives. The rest of its spec is its own. */
export type SharedSpec = SharedClusterSettings & Pick<ClusterSpec, "controlPlanes" | "kubernetesVersion">;

/** Releases that know only Kubernetes 1.36 read `cluster`, and so cannot join a cluster that has the other key. */
function joinData(shared: SharedSpec): Record<string, string> {
  return { [needsVersionSupport(shared) ? "versionedCluster" : "cluster"]: JSON.stringify(shared) };
}

/** Updates the settings that joining machines receive, if the cluster has published any. */
export async function refreshJoinSettings(client: RestClient, spec: ClusterSpec): Promise<void> {
  const data = { cluster: null, versionedCluster: null, ...joinData(sharedSpec(spec)) };
  await client.patch(configMaps, joinConfigMap, "merge", { data }).catch(nullIfNotFound);
}

/** The inverse of {@linkcode joinData}. @throws SyntaxError */
export function parseJoinData(data: Readonly<Record<string, string>> = {}): SharedSpec {
  return JSON.parse(data["versionedCluster"] ?? data["cluster"] ?? ""); // Sauropod wrote this on the cluster's machine.
}

export function sharedSpec(spec: SharedSpec): SharedSpec {
  // Older versions read this too and lack the `network` profile. The roster's settings carry the real value.
  const timers = spec.timers === "network" ? "fast" : spec.timers;
  const { controlPlanes, kubernetesVersion } = spec;
  return { addOns: [], ...sharedSettingsOf(spec), timers, controlPlanes, ...omitUndefined({ kubernetesVersion }) };
}

export function joinedMachineSpec(
  shared: SharedSpec,
  own: Required<Pick<ClusterSpec, "name" | "port" | "joined">>,
): ClusterSpec {
  return { version: 1, ...sharedSpec(shared), workers: 1, hollowNodes: 0, runtime: "container", ...own };
}

/** @param kubeconfig holds the cluster's address and CA, but no user */
export function objectsForJoining(kubeconfig: string, shared: SharedSpec): (readonly [ResourceInfo, KubeObject])[] {
  const reader = (name: string, { namespace, name: configMap }: { namespace: string; name: string }) => ({
    metadata: { name, namespace },
    rules: [{ apiGroups: [""], resources: ["configmaps"], resourceNames: [configMap], verbs: ["get"] }],
  });
  const discovery = "kubeadm:bootstrap-signer-clusterinfo";
  const config = "sauropod:join";
  const machines = "sauropod:read-machines";
  const getNodes = "kubeadm:get-nodes";
  const signing = "system:certificates.k8s.io:certificatesigningrequests";
  return [
    [configMaps, { metadata: { ...clusterInfoConfigMap }, data: { kubeconfig } }],
    [configMaps, { metadata: { ...joinConfigMap }, data: joinData(shared) }],
    [roles, reader(discovery, clusterInfoConfigMap)],
    [roleBindings, binding(discovery, "Role", discovery, ["User", "system:anonymous"], clusterInfoConfigMap.namespace)],
    [roles, reader(config, joinConfigMap)],
    [roleBindings, binding(config, "Role", config, ["Group", bootstrapTokenGroup], joinConfigMap.namespace)],
    [roles, reader(machines, rosterConfigMap)],
    ...[bootstrapTokenGroup, nodesGroup].map((group, i) =>
      [
        roleBindings,
        binding(`${machines}-${i}`, "Role", machines, ["Group", group], rosterConfigMap.namespace),
      ] as const
    ),
    [clusterRoles, {
      metadata: { name: getNodes },
      rules: [{ apiGroups: [""], resources: ["nodes"], verbs: ["get"] }],
    }],
    [clusterRoleBindings, binding(getNodes, "ClusterRole", getNodes, ["Group", bootstrapTokenGroup])],
    ...([
      ["kubeadm:kubelet-bootstrap", "system:node-bootstrapper", bootstrapTokenGroup],
      ["kubeadm:node-autoapprove-bootstrap", `${signing}:nodeclient`, bootstrapTokenGroup],
      ["kubeadm:node-autoapprove-certificate-rotation", `${signing}:selfnodeclient`, nodesGroup],
      // Proxies on joined machines authenticate as their node.
      ["sauropod:node-proxier", "system:node-proxier", nodesGroup],
      ["sauropod:node-policies", "system:sauropod:proxy", nodesGroup],
    ] as const).map(([name, role, group]) =>
      [clusterRoleBindings, binding(name, "ClusterRole", role, ["Group", group])] as const
    ),
  ];
}

export function binding(
  name: string,
  kind: "Role" | "ClusterRole",
  role: string,
  [subjectKind, subject]: readonly ["User" | "Group", string],
  namespace?: string,
): KubeObject & Record<string, unknown> {
  const apiGroup = "rbac.authorization.k8s.io";
  return {
    metadata: { name, ...(namespace === undefined ? {} : { namespace }) },
    roleRef: { apiGroup, kind, name: role },
    subjects: [{ kind: subjectKind, apiGroup, name: subject }],
  };
}

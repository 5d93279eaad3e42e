import { asRecord, equalJson, getPath, items, text } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isIpv4 } from "../../api/names.ts";
import {
  certificateSigningRequests,
  csiNodes,
  leases,
  nodes,
  persistentVolumeClaims,
  pods,
  resourceSlices,
  serviceAccounts,
} from "../../api/resources.ts";
import { notFound } from "../../api/status.ts";
import { machineAddressAnnotation, otherMachineLabel } from "../../api/volume_binding.ts";
import { nodeOfUser, type User } from "../authn/user.ts";
import { findObject } from "../registry/write.ts";
import { restrictMirrorPod } from "./mirror_pods.ts";
import { certificateProblem, tokenProblem } from "./node_credentials.ts";
import { type AdmissionAttributes, type AdmissionDeps, type AdmissionPluginDefinition, refusal } from "./plugin.ts";

/**
 * This plug-in limits a kubelet's writes by the rules that need the request's body, which the authorizer does not see.
 * @see kubernetes plugin/pkg/admission/noderestriction
 */
export const nodeRestriction: AdmissionPluginDefinition = {
  name: "NodeRestriction",
  // Upstream disables this by default, which lets every kubelet modify every Node.
  takesPart: "by default",
  make: (needs) => ({
    seesUnstored: true,
    mutate(write, { user }) {
      const node = nodeOfUser(user);
      if (node === null || write.operation === "CONNECT") return;
      return problemOf(needs, user, node, write).then((problem) => {
        if (problem !== null) throw refusal(write, problem);
      });
    },
  }),
};

/** Returns why the kubelet of `node` may not make the write, or null if it may. */
async function problemOf(needs: AdmissionDeps, user: User, node: string, write: AdmissionAttributes) {
  const { operation, info, subresource, namespace, name, object, old } = write;
  switch (info) {
    case pods:
      return await podProblem(needs, node, write);
    case nodes:
      if (name !== node) return `node "${node}" is not allowed to modify node "${name}"`;
      return object && (old === null ? newNodeProblem(node, object) : nodeUpdateProblem(node, object, old));
    case persistentVolumeClaims:
      if (subresource !== "status" || object === null || old === null) return "may only update PVC status";
      return claimStatusProblem(node, object, old);
    case serviceAccounts:
      return subresource === "token" ? await tokenProblem(needs, user, node, write) : null;
    case certificateSigningRequests:
      return operation === "CREATE" && object !== null ? await certificateProblem(needs, node, object) : null;
    case leases:
      if (namespace !== "kube-node-lease") return 'can only access leases in the "kube-node-lease" system namespace';
      return name === node ? null : "can only access node lease with the same name as the requesting node";
    case csiNodes:
      return name === node ? null : "can only access CSINode with the same name as the requesting node";
    case resourceSlices:
      if (operation === "UPDATE" || getPath(object ?? old, "spec", "nodeName") === node) return null;
      return `can only ${operation.toLowerCase()} ResourceSlice with the same NodeName as the requesting node`;
    default:
      return null;
  }
}

/** A kubelet that could change these fields of a pod's status could read any ResourceClaim of the namespace. */
const claimFields = {
  resourceClaimStatuses: "resource claim statues",
  extendedResourceClaimStatus: "extended resource claim status",
  nodeAllocatableResourceClaimStatuses: "node allocatable resource claim statuses",
};

async function podProblem(needs: AdmissionDeps, node: string, write: AdmissionAttributes): Promise<string | null> {
  const { operation, subresource, namespace, name, object, old } = write;
  const isOwn = (pod: Readonly<KubeObject> | null) => getPath(pod, "spec", "nodeName") === node;
  const ownPods = "pods with spec.nodeName set to itself";
  switch (subresource) {
    case "":
      if (object === null) return isOwn(old) ? null : `node "${node}" can only delete ${ownPods}`;
      if (old !== null) {
        return `unexpected operation "${operation}", node "${node}" can only create and delete mirror pods`;
      }
      restrictMirrorPod(node, object, await findObject(needs, nodes, "", node));
      return null;
    case "status": {
      if (!isOwn(old)) return `node "${node}" can only update pod status for ${ownPods}`;
      if (!equalJson(object?.metadata?.labels ?? {}, old?.metadata?.labels ?? {})) {
        return `node "${node}" cannot update labels through pod status`;
      }
      const [, changed] =
        Object.entries(claimFields).find(([field]) =>
          !equalJson(getPath(object, "status", field) ?? [], getPath(old, "status", field) ?? [])
        ) ?? [];
      return changed === undefined ? null : `node "${node}" cannot update ${changed}`;
    }
    case "eviction": {
      const pod = await findObject(needs, pods, namespace, name);
      if (pod === null) throw notFound({ group: "", resource: "pod" }, name);
      return isOwn(pod) ? null : `node ${node} can only evict ${ownPods}`;
    }
    default:
      return `unexpected pod subresource "${subresource}", only 'status' and 'eviction' are allowed`;
  }
}

function newNodeProblem(node: string, object: KubeObject): string | null {
  const may = `node "${node}" is not allowed to`;
  if (getPath(object, "spec", "configSource") !== undefined) return `${may} create pods with a non-nil configSource`;
  const labels = restrictedLabels(object, {});
  if (labels.length > 0) return `${may} set the following labels: ${labels.join(", ")}`;
  if ((object.metadata?.ownerReferences?.length ?? 0) > 0) return `${may} set ownerReferences`;
  return machineAddressProblem(node, object);
}

function nodeUpdateProblem(node: string, object: KubeObject, old: KubeObject): string | null {
  const may = `node "${node}" is not allowed to`;
  const configSource = getPath(object, "spec", "configSource");
  if (configSource !== undefined && !equalJson(configSource, getPath(old, "spec", "configSource"))) {
    return `${may} update configSource to a new non-nil configSource`;
  }
  if (!equalJson(items(getPath(object, "spec", "taints")), items(getPath(old, "spec", "taints")))) {
    return `${may} modify taints`;
  }
  if (!equalJson(object.metadata?.ownerReferences ?? [], old.metadata?.ownerReferences ?? [])) {
    return `${may} modify ownerReferences`;
  }
  const labels = restrictedLabels(object, asRecord(old.metadata?.labels));
  if (labels.length > 0) return `is not allowed to modify labels: ${labels.join(", ")}`;
  // Without these keys, a joined machine's node would be mistaken for one on the control-plane machine.
  for (const [field, key] of [["annotations", machineAddressAnnotation], ["labels", otherMachineLabel]] as const) {
    if (old.metadata?.[field]?.[key] !== undefined && object.metadata?.[field]?.[key] === undefined) {
      return `${may} remove ${key}`;
    }
  }
  // The oldest Node wins a pod CIDR conflict, so an old Node could otherwise take a newer machine's CIDR.
  if (text(getPath(object, "spec", "podCIDR")) !== text(getPath(old, "spec", "podCIDR"))) {
    return `${may} modify podCIDR`;
  }
  const address = (of: KubeObject) => of.metadata?.annotations?.[machineAddressAnnotation];
  return address(object) === address(old) ? null : machineAddressProblem(node, object);
}

/** Validates the machine address annotation, which all machines use to route to the Node's pods. */
function machineAddressProblem(node: string, { metadata }: KubeObject): string | null {
  const address = metadata?.annotations?.[machineAddressAnnotation];
  if (address === undefined || isIpv4(address)) return null;
  return `node "${node}" is not allowed to set ${machineAddressAnnotation} to anything but an IPv4 address`;
}

/** A kubelet may change only those fields of a claim's status that report its resizing. */
function claimStatusProblem(node: string, object: KubeObject, old: KubeObject): string | null {
  const others = (of: KubeObject) => {
    const { resourceVersion: _version, managedFields: _fields, ...metadata } = asRecord(of.metadata);
    const {
      capacity: _capacity,
      conditions: _conditions,
      allocatedResources: _allocated,
      allocatedResourceStatuses: _statuses,
      ...status
    } = asRecord(getPath(of, "status"));
    return { ...of, metadata, status };
  };
  if (equalJson(others(object), others(old))) return null;
  return `node "${node}" is not allowed to update fields other than status.quantity and status.conditions`;
}

/** Labels of the kubernetes.io and k8s.io domains that a kubelet may set on its own Node. */
const kubeletLabels: ReadonlySet<string> = new Set([
  "kubernetes.io/hostname",
  "kubernetes.io/arch",
  "kubernetes.io/os",
  "beta.kubernetes.io/arch",
  "beta.kubernetes.io/os",
  "beta.kubernetes.io/instance-type",
  "node.kubernetes.io/instance-type",
  "failure-domain.beta.kubernetes.io/region",
  "failure-domain.beta.kubernetes.io/zone",
  "topology.kubernetes.io/region",
  "topology.kubernetes.io/zone",
]);

/** Returns the sorted keys of the changed labels that a kubelet may not set. */
function restrictedLabels(object: KubeObject, before: Readonly<Record<string, unknown>>): string[] {
  const after = object.metadata?.labels ?? {};
  const changed = [...new Set([...Object.keys(after), ...Object.keys(before)])]
    .filter((key) => after[key] !== before[key]);
  return changed.filter((key) => {
    const domain = key.includes("/") ? key.slice(0, key.indexOf("/")) : "";
    if (domain === "node-restriction.kubernetes.io" || domain.endsWith(".node-restriction.kubernetes.io")) return true;
    const isKubernetesDomain = /(^|\.)(kubernetes|k8s)\.io$/.test(domain);
    const isKubeletDomain = /(^|\.)(kubelet|node)\.kubernetes\.io$/.test(domain);
    return isKubernetesDomain && !isKubeletDomain && !kubeletLabels.has(key);
  }).sort();
}

import type { KubeObject } from "../../api/meta.ts";
import { isIpv4 } from "../../api/names.ts";
import {
  csiNodes,
  leases,
  nodes,
  persistentVolumeClaims,
  pods,
  type ResourceInfo,
  resourceSlices,
} from "../../api/resources.ts";
import { type ApiError, forbidden } from "../../api/status.ts";
import { machineAddressAnnotation, otherMachineLabel } from "../../api/volume_binding.ts";
import { nodeOfUser, type User } from "../authn/user.ts";
import { asRecord, equalJson, getPath, items, text } from "../../api/json_value.ts";
import { findObject } from "../registry/write.ts";
import { restrictMirrorPod } from "./mirror_pods.ts";
import type { AdmissionPluginDefinition } from "./plugin.ts";

/**
 * This plug-in limits a kubelet's writes by the rules that need the request's body, which the authorizer does not see.
 * @see kubernetes plugin/pkg/admission/noderestriction
 */
export const nodeRestriction: AdmissionPluginDefinition = {
  name: "NodeRestriction",
  // Upstream disables this by default, which lets every kubelet modify every Node.
  takesPart: "by default",
  make: (objects) => ({
    async mutate({ operation, info, subresource, namespace, name, object, old }, { user }) {
      const node = nodeOfUser(user);
      if (node === null) return;
      const podNode = () => objects.strategy(pods).cache.get(namespace, name)?.nodeName;
      if (operation === "DELETE") restrictDelete(node, info, name, podNode);
      else if (object !== null && old === null && info === pods && subresource === "") {
        restrictMirrorPod(node, object, await findObject(objects, nodes, "", node));
      } else if (object !== null && old === null) restrictCreate(node, info, object);
      else if (object !== null && old !== null) restrictUpdate(node, info, subresource, object, old, podNode);
    },
  }),
};

function restrictCreate(node: string, info: ResourceInfo, object: KubeObject): void {
  const name = object.metadata?.name ?? "";
  if (info === nodes) {
    if (name !== node) throw notOwnNode(node, name);
    const forbiddenLabels = restrictedLabels(object, {});
    if (forbiddenLabels.length > 0) {
      throw deny(nodes, name, `is not allowed to set the following labels: ${forbiddenLabels.join(", ")}`, node);
    }
    if ((object.metadata?.ownerReferences?.length ?? 0) > 0) {
      throw deny(nodes, name, "is not allowed to set ownerReferences", node);
    }
    restrictMachineAddress(node, object);
  }
  if (info === leases && name !== node) {
    throw forbidden(leases, name, "can only access node lease with the same name as the requesting node");
  }
  if (info === csiNodes && name !== node) {
    throw forbidden(csiNodes, name, "can only access CSINode with the same name as the requesting node");
  }
  if (info === resourceSlices && getPath(object, "spec", "nodeName") !== node) {
    throw forbidden(
      resourceSlices,
      name,
      "can only create ResourceSlice with the same NodeName as the requesting node",
    );
  }
}

function restrictUpdate(
  node: string,
  info: ResourceInfo,
  subresource: string,
  object: KubeObject,
  old: KubeObject,
  podNode: () => string | undefined,
): void {
  const name = old.metadata?.name ?? "";
  if (info === pods) {
    const boundNode = text(getPath(old, "spec", "nodeName")) || podNode();
    if (subresource !== "status" || boundNode !== node) {
      throw deny(pods, name, `can only update pod status for pods with spec.nodeName set to itself`, node);
    }
    if (!equalJson(object.metadata?.labels ?? {}, old.metadata?.labels ?? {})) {
      throw deny(pods, name, "cannot update labels through pod status", node);
    }
    return;
  }
  if (info === persistentVolumeClaims) return restrictClaimStatus(object, old, node);
  if (info !== nodes) return;
  if (name !== node) throw notOwnNode(node, name);
  if (!equalJson(getPath(object, "spec", "configSource"), getPath(old, "spec", "configSource"))) {
    throw deny(nodes, name, "is not allowed to update configSource to a new non-nil configSource", node);
  }
  if (!equalJson(items(getPath(object, "spec", "taints")), items(getPath(old, "spec", "taints")))) {
    throw deny(nodes, name, "is not allowed to modify taints", node);
  }
  const changedLabels = restrictedLabels(object, asRecord(old.metadata?.labels));
  if (changedLabels.length > 0) {
    throw deny(nodes, name, `is not allowed to modify labels: ${changedLabels.join(", ")}`, node);
  }
  if (!equalJson(object.metadata?.ownerReferences ?? [], old.metadata?.ownerReferences ?? [])) {
    throw deny(nodes, name, "is not allowed to modify ownerReferences", node);
  }
  // Without these keys, a joined machine's node would be mistaken for one on the control-plane machine.
  for (const [field, key] of [["annotations", machineAddressAnnotation], ["labels", otherMachineLabel]] as const) {
    if (old.metadata?.[field]?.[key] !== undefined && object.metadata?.[field]?.[key] === undefined) {
      throw deny(nodes, name, `is not allowed to remove ${key}`, node);
    }
  }
  const address = (of: KubeObject) => of.metadata?.annotations?.[machineAddressAnnotation];
  if (address(object) !== address(old)) restrictMachineAddress(node, object);
  // The oldest Node wins a pod CIDR conflict, so an old Node could otherwise take a newer machine's CIDR.
  if (text(getPath(object, "spec", "podCIDR")) !== text(getPath(old, "spec", "podCIDR"))) {
    throw deny(nodes, name, "is not allowed to modify podCIDR", node);
  }
}

/** Validates the machine address annotation, which all machines use to route to the Node's pods. */
function restrictMachineAddress(node: string, { metadata }: KubeObject): void {
  const address = metadata?.annotations?.[machineAddressAnnotation];
  if (address === undefined || isIpv4(address)) return;
  throw deny(nodes, node, `is not allowed to set ${machineAddressAnnotation} to anything but an IPv4 address`, node);
}

/** A kubelet may change only those fields of a claim's status that report its resizing. */
function restrictClaimStatus(object: KubeObject, old: KubeObject, node: string): void {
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
  if (equalJson(others(object), others(old))) return;
  const why = "is not allowed to update fields other than status.capacity and status.conditions";
  throw deny(persistentVolumeClaims, old.metadata?.name ?? "", why, node);
}

function restrictDelete(
  node: string,
  info: ResourceInfo,
  name: string,
  podNode: () => string | undefined,
): void {
  if (info === nodes) throw notOwnNode(node, name);
  if (info !== pods) return;
  const bound = podNode();
  if (bound !== undefined && bound !== node) {
    throw deny(pods, name, "can only delete pods with spec.nodeName set to itself", node);
  }
}

/** Allows a kubelet to evict only its own pods. `podNode` is the node that the pod is bound to. */
export function restrictEviction(user: User, podNode: string, name: string): void {
  const node = nodeOfUser(user);
  if (node === null || podNode === node) return;
  throw forbidden(pods, name, `node ${node} can only evict pods with spec.nodeName set to itself`);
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

function notOwnNode(node: string, name: string): ApiError {
  return forbidden(nodes, name, `node "${node}" is not allowed to modify node "${name}"`);
}

function deny(info: ResourceInfo, name: string, why: string, node: string): ApiError {
  return forbidden(info, name, `node "${node}" ${why}`);
}

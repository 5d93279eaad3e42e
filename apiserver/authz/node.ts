import type { Features } from "../../api/versions/mod.ts";
import type { Attributes, Decision } from "./attributes.ts";

/** A kubelet may read objects of these resources if a pod of its node needs them. */
export type NodeResource =
  | "configmaps"
  | "persistentvolumeclaims"
  | "persistentvolumes"
  | "podcertificaterequests"
  | "pods"
  | "resourceclaims"
  | "resourceslices"
  | "secrets"
  | "serviceaccounts"
  | "volumeattachments";

/** The relationships between nodes, pods and referenced objects that the Node authorizer queries. */
export interface NodeView {
  readonly features: Features;
  /** Returns whether the object belongs to `node` or is referenced by a pod bound to it. */
  nodeUses(node: string, resource: NodeResource, namespace: string, name: string): boolean;
}

type ResourceAttributes = Extract<Attributes, { kind: "resource" }>;

const allow: Decision = { allowed: true, reason: "" };
const deny: Decision = { allowed: false, reason: "" };
const readVerbs: readonly string[] = ["get", "list", "watch"];
const ownVerbs: readonly string[] = ["create", "delete", "get", "patch", "update"];

/**
 * Implements the Node authorizer (plugin/pkg/auth/authorizer/node). A kubelet reads its own Node, its pods and the
 * objects they reference, and writes its own Node, Lease, CSINode, pod statuses and mirror pods. As upstream, it is
 * admission/node_restriction.ts that keeps its writes of Nodes and pods to its own.
 */
export function authorizeNodeRequest(node: string, it: ResourceAttributes, view: NodeView): Decision {
  // Check the API group, because a custom resource may have the same name as a built-in one.
  if (!Object.hasOwn(groupOf, it.resource) || groupOf[it.resource]?.includes(it.group) !== true) return deny;
  const { resource, subresource, verb } = it;
  const isUpdate = verb === "update" || verb === "patch";
  switch (resource) {
    case "nodes":
      if (subresource !== "") return subresource === "status" && isUpdate ? allow : deny;
      return readVerbs.includes(verb) ? decideOwnNode(node, it) : isUpdate || verb === "create" ? allow : deny;
    case "leases":
      return decideLease(node, it);
    case "csinodes":
      if (!ownVerbs.includes(verb)) return denyWith("can only get, create, update, patch, or delete a CSINode");
      if (subresource !== "") return denyWith("cannot authorize CSINode subresources");
      if (verb === "create" || it.name === node) return allow;
      return denyWith("can only access CSINode with the same name as the requesting node");
    case "pods":
      if (subresource === "") return decidePods(node, it, view);
      return (subresource === "status" && isUpdate) || (subresource === "eviction" && verb === "create") ? allow : deny;
    case "secrets":
    case "configmaps":
      if (!readVerbs.includes(verb)) return denyWith("can only read resources of this type");
      if (subresource !== "") return denyWith("cannot read subresource");
      if (it.namespace === "") return denyWith("can only read namespaced object of this type");
      return decideRelated(node, it, view, resource);
    case "persistentvolumeclaims":
    case "persistentvolumes":
    case "resourceclaims":
    case "volumeattachments":
      if (resource === "persistentvolumeclaims" && subresource === "status") {
        return isUpdate ? decideRelated(node, it, view, resource) : denyWith("can only get/update/patch this type");
      }
      if (verb !== "get") return denyWith("can only get individual resources of this type");
      return subresource === "" ? decideRelated(node, it, view, resource) : denyWith("cannot get subresource");
    case "podcertificaterequests":
      return view.features.has("PodCertificateRequest") ? decideCertificateRequest(node, it, view) : deny;
    case "resourceslices":
      return decideSlice(node, it, view);
    case "serviceaccounts":
      return decideAccount(node, it, view);
    case "clustertrustbundles":
      if (!view.features.has("ClusterTrustBundle")) return deny;
      break;
    case "events":
      if (it.group !== "" && !view.features.has("rolesCoverEventsGroup")) return deny;
  }
  return subresource === "" && unconditionalVerbs[resource]?.includes(verb) === true ? allow : deny;
}

const core: readonly string[] = [""];
const storage: readonly string[] = ["storage.k8s.io"];

/** The API groups of each resource that a kubelet may access. */
const groupOf: Readonly<Record<string, readonly string[]>> = {
  certificatesigningrequests: ["certificates.k8s.io"],
  clustertrustbundles: ["certificates.k8s.io"],
  configmaps: core,
  csidrivers: storage,
  csinodes: storage,
  endpoints: core,
  events: ["", "events.k8s.io"],
  leases: ["coordination.k8s.io"],
  localsubjectaccessreviews: ["authorization.k8s.io"],
  nodes: core,
  persistentvolumeclaims: core,
  persistentvolumes: core,
  podcertificaterequests: ["certificates.k8s.io"],
  pods: core,
  resourceclaims: ["resource.k8s.io"],
  resourceslices: ["resource.k8s.io"],
  runtimeclasses: ["node.k8s.io"],
  secrets: core,
  serviceaccounts: core,
  services: core,
  subjectaccessreviews: ["authorization.k8s.io"],
  tokenreviews: ["authentication.k8s.io"],
  volumeattachments: storage,
};

/** Every kubelet has these verbs on every object of the resource. */
const unconditionalVerbs: Readonly<Record<string, readonly string[]>> = {
  certificatesigningrequests: ["create", ...readVerbs],
  clustertrustbundles: readVerbs,
  csidrivers: readVerbs,
  endpoints: ["get"],
  events: ["create", "patch", "update"],
  localsubjectaccessreviews: ["create"],
  runtimeclasses: readVerbs,
  services: readVerbs,
  subjectaccessreviews: ["create"],
  tokenreviews: ["create"],
};

function denyWith(reason: string): Decision {
  return { allowed: false, reason };
}

function decideOwnNode(node: string, { name }: ResourceAttributes): Decision {
  if (name === node) return allow;
  return denyWith(`node '${node}' cannot read ${name === "" ? "all nodes" : `'${name}'`}, only its own Node object`);
}

function decideAccount(node: string, it: ResourceAttributes, view: NodeView): Decision {
  if (it.verb === "get" && it.subresource === "") {
    const gates = ["KubeletServiceAccountTokenForCredentialProviders", "PodCertificateRequest"] as const;
    if (!gates.some((gate) => view.features.has(gate))) return denyWith("not allowed to get service accounts");
  } else if (it.verb !== "create" || it.name === "") {
    return denyWith("can only create tokens for individual service accounts");
  } else if (it.subresource !== "token") return denyWith("can only create token subresource of serviceaccount");
  return decideRelated(node, it, view, "serviceaccounts");
}

function decideCertificateRequest(node: string, it: ResourceAttributes, view: NodeView): Decision {
  if (it.subresource !== "") return denyWith("nodes may not access the status subresource of PodCertificateRequests");
  // Admission checks the contents of a new request.
  if (it.verb === "create") return allow;
  if (it.verb === "get") return decideRelated(node, it, view, "podcertificaterequests");
  if (!readVerbs.includes(it.verb)) return denyWith(`nodes may not ${it.verb} podcertificaterequests`);
  if (it.fields["spec.nodeName"] === node) return allow;
  return denyWith("can only list/watch podcertificaterequests with nodeName field selector");
}

function decideLease(node: string, it: ResourceAttributes): Decision {
  if (!ownVerbs.includes(it.verb)) return denyWith("can only get, create, update, patch, or delete a node lease");
  if (it.namespace !== "kube-node-lease") {
    return denyWith(`can only access leases in the "kube-node-lease" system namespace`);
  }
  // On create, the name is in the body, so admission checks it.
  if (it.verb === "create" || it.name === node) return allow;
  return denyWith("can only access node lease with the same name as the requesting node");
}

function decidePods(node: string, it: ResourceAttributes, view: NodeView): Decision {
  switch (it.verb) {
    case "list":
    case "watch":
      if (it.fields["spec.nodeName"] === node) return allow;
      if (it.name !== "") return decideRelated(node, it, view, "pods");
      return denyWith("can only list/watch pods with spec.nodeName field selector");
    case "get":
      return decideRelated(node, it, view, "pods");
    case "create":
    case "delete":
      return allow;
    default:
      return deny;
  }
}

function decideSlice(node: string, it: ResourceAttributes, view: NodeView): Decision {
  if (it.subresource !== "") return denyWith("cannot authorize ResourceSlice subresources");
  switch (it.verb) {
    case "create":
      return allow;
    case "list":
    case "watch":
    case "deletecollection":
      if (it.fields["spec.nodeName"] === node) return allow;
      return denyWith("can only list/watch/deletecollection resourceslices with nodeName field selector");
    default:
      return ownVerbs.includes(it.verb) ? decideRelated(node, it, view, "resourceslices") : deny;
  }
}

function decideRelated(node: string, it: ResourceAttributes, view: NodeView, resource: NodeResource): Decision {
  if (it.name === "") return denyWith("No Object name found");
  if (view.nodeUses(node, resource, it.namespace, it.name)) return allow;
  return denyWith(`no relationship found between node '${node}' and this object`);
}

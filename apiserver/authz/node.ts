import type { Attributes, Decision } from "./attributes.ts";

/** A kubelet may read objects of these resources if a pod of its node needs them. */
export type NodeResource =
  | "configmaps"
  | "persistentvolumeclaims"
  | "persistentvolumes"
  | "resourceclaims"
  | "resourceslices"
  | "secrets"
  | "serviceaccounts"
  | "volumeattachments";

/** The relationships between nodes, pods and referenced objects that the Node authorizer queries. */
export interface NodeView {
  /** Returns a pod's spec.nodeName, "" if it is unbound, or undefined if the pod does not exist. */
  podNode(namespace: string, name: string): string | undefined;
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
 * objects they reference, and writes its own Node, Lease, CSINode, pod statuses and mirror pods. Checks that need the
 * request body are in admission/node_restriction.ts.
 */
export function authorizeNodeRequest(node: string, it: ResourceAttributes, view: NodeView): Decision {
  // Check the API group, because a custom resource may have the same name as a built-in one.
  if (groupOf[it.resource]?.includes(it.group) !== true) return deny;
  const resource = it.subresource === "" ? it.resource : `${it.resource}/${it.subresource}`;
  switch (resource) {
    case "nodes":
      return decideOwnNode(node, it);
    case "nodes/status":
      return it.verb === "update" || it.verb === "patch" ? decideOwnName(node, it) : deny;
    case "leases":
      return decideLease(node, it);
    case "csinodes":
      if (!ownVerbs.includes(it.verb)) return denyWith("can only get, create, update, patch, or delete a CSINode");
      if (it.verb === "create" || it.name === node) return allow;
      return denyWith("can only access CSINode with the same name as the requesting node");
    case "pods":
      return decidePods(node, it, view);
    case "pods/status":
      return it.verb === "update" || it.verb === "patch" ? decideBoundPod(node, it, view) : deny;
    case "secrets":
    case "configmaps":
      if (!readVerbs.includes(it.verb)) return denyWith("can only read resources of this type");
      return decideRelated(node, it, view, resource);
    case "persistentvolumeclaims":
    case "persistentvolumes":
    case "resourceclaims":
    case "volumeattachments":
      if (it.verb !== "get") return denyWith("can only get individual resources of this type");
      return decideRelated(node, it, view, resource);
    case "persistentvolumeclaims/status":
      if (it.verb !== "update" && it.verb !== "patch") return denyWith("can only get/update/patch this type");
      return decideRelated(node, it, view, "persistentvolumeclaims");
    case "podcertificaterequests":
      // Admission checks the contents of a new request.
      if (it.verb === "create" || (["list", "watch"].includes(it.verb) && it.fields["spec.nodeName"] === node)) {
        return allow;
      }
      return denyWith("can only create podcertificaterequests, and list/watch them with nodeName field selector");
    case "resourceslices":
      return decideSlice(node, it, view);
    case "serviceaccounts":
      return it.verb === "get" ? decideRelated(node, it, view, "serviceaccounts") : deny;
    case "serviceaccounts/token":
      if (it.verb !== "create" || it.name === "") {
        return denyWith("can only create tokens for individual service accounts");
      }
      return decideRelated(node, it, view, "serviceaccounts");
  }
  return unconditionalVerbs[resource]?.includes(it.verb) === true ? allow : deny;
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
  "pods/eviction": ["create"],
  runtimeclasses: readVerbs,
  services: readVerbs,
  subjectaccessreviews: ["create"],
  tokenreviews: ["create"],
};

function denyWith(reason: string): Decision {
  return { allowed: false, reason };
}

function decideOwnNode(node: string, it: ResourceAttributes): Decision {
  switch (it.verb) {
    case "create":
      return allow;
    case "update":
    case "patch":
      return decideOwnName(node, it);
    case "get":
    case "list":
    case "watch":
      if (it.name === node) return allow;
      if (it.name === "") return denyWith(`node '${node}' cannot read all nodes, only its own Node object`);
      return denyWith(`node '${node}' cannot read '${it.name}', only its own Node object`);
    default:
      return deny;
  }
}

function decideOwnName(node: string, it: ResourceAttributes): Decision {
  return it.name === node ? allow : denyWith(`node "${node}" cannot modify node "${it.name}"`);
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
      return it.fields["spec.nodeName"] === node || (it.name !== "" && view.podNode(it.namespace, it.name) === node)
        ? allow
        : denyWith("can only list/watch pods with spec.nodeName field selector");
    case "create":
      // Admission restricts this to mirror pods.
      return allow;
    case "get":
    case "delete":
      return decideBoundPod(node, it, view);
    default:
      return deny;
  }
}

function decideSlice(node: string, it: ResourceAttributes, view: NodeView): Decision {
  switch (it.verb) {
    case "create":
      return allow;
    case "list":
    case "watch":
    case "deletecollection":
      if (it.fields["spec.nodeName"] === node) return allow;
      return denyWith("can only list/watch/deletecollection resourceslices with nodeName field selector");
    default:
      return decideRelated(node, it, view, "resourceslices");
  }
}

function denyUnrelated(node: string): Decision {
  return denyWith(`no relationship found between node '${node}' and this object`);
}

function decideBoundPod(node: string, it: ResourceAttributes, view: NodeView): Decision {
  const bound = view.podNode(it.namespace, it.name);
  // Allow access to a missing pod, so that the kubelet gets the 404 that it relies on.
  return bound === undefined || bound === node ? allow : denyUnrelated(node);
}

function decideRelated(node: string, it: ResourceAttributes, view: NodeView, resource: NodeResource): Decision {
  if (it.name === "") return denyWith("No Object name found");
  return view.nodeUses(node, resource, it.namespace, it.name) ? allow : denyUnrelated(node);
}

/** The objects that exist before a story's rules. `$NS` stands for its namespace, and `$UID(NAME)` for an object's UID. */
import type { Json } from "../../../api/json_value.ts";
import type { Draw } from "./draw.ts";
import * as objects from "./objects.ts";
import type { Call } from "./sides.ts";

export const core = "/api/v1/namespaces/$NS";
export const rbac = "/apis/rbac.authorization.k8s.io/v1";
export const storage = "/apis/storage.k8s.io/v1";
export const devices = "/apis/resource.k8s.io/v1";
export const leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
/** The members of this group may do everything, though not as superusers. */
export const wideGroup = "cn=wide,ou=groups";

export function inGroup(groupVersion: string, resource: string): string {
  return `/apis/${groupVersion}/namespaces/$NS/${resource}`;
}

export function post(path: string, body: unknown): Call {
  return { method: "POST", path, body };
}

export function patch(path: string, body: unknown): Call {
  return { method: "PATCH", path, body };
}

function named(path: string, name: string, fields: Json = {}): Call {
  return post(path, { metadata: { name }, ...fields });
}

export function rule(verb: string, resource: string, group = ""): Json {
  return { apiGroups: [group], resources: [resource], verbs: [verb] };
}

export function resourceSlice(name: string, nodeName: string): Json {
  const pool = { name: "p", generation: 1, resourceSliceCount: 1 };
  return { metadata: { name }, spec: { driver: "a.example.com", nodeName, pool, devices: [{ name: "d" }] } };
}

function widgetDefinition(): Json {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const scale = { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" };
  const versions = ["v1", "v2"].map((name) => (
    { name, served: true, storage: name === "v1", schema, subresources: { status: {}, scale } }
  ));
  const names = { plural: "widgets", kind: "Widget" };
  return { spec: { group: "decisions.example.com", scope: "Namespaced", names, versions } };
}

/** Kubernetes's cache of a built-in `paramKind` stops for good when its last policy is deleted, so one always stays. */
function idlePolicy(kind: string): Call[] {
  const path = "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolic";
  const policyName = `idle-${kind.toLowerCase()}`;
  const resourceRules = [{ apiGroups: ["absent"], apiVersions: ["v1"], operations: ["*"], resources: ["*"] }];
  const rules = { matchConstraints: { resourceRules }, validations: [{ expression: "true" }] };
  return [
    named(`${path}ies`, policyName, { spec: { paramKind: { apiVersion: "v1", kind }, ...rules } }),
    named(`${path}ybindings`, policyName, { spec: { policyName, validationActions: ["Warn"] } }),
  ];
}

/** Returns the cluster-scoped objects that all stories share, and that none of them changes. */
export function sharedFixtures(hasDevices: boolean): Call[] {
  const selector = { matchLabels: { "example.com/aggregate": "true" } };
  const tokenRequests = [{ audience: "driver" }];
  return [
    named(
      "/apis/apiextensions.k8s.io/v1/customresourcedefinitions",
      "widgets.decisions.example.com",
      widgetDefinition(),
    ),
    ...["node-a", "node-b"].flatMap((name) => [
      named("/api/v1/nodes", name),
      named(leases, name),
      named(`${storage}/csinodes`, name, { spec: { drivers: [] } }),
      named(`${storage}/volumeattachments`, name, {
        spec: { attacher: "a", nodeName: name, source: { persistentVolumeName: "a" } },
      }),
      ...hasDevices ? [post(`${devices}/resourceslices`, resourceSlice(name, name))] : [],
    ]),
    named("/apis/scheduling.k8s.io/v1/priorityclasses", "high", { value: 10 }),
    named("/apis/scheduling.k8s.io/v1/priorityclasses", "low", { value: 1, preemptionPolicy: "Never" }),
    named("/apis/node.k8s.io/v1/runtimeclasses", "heavy", { handler: "a", overhead: { podFixed: { cpu: "950m" } } }),
    named(`${storage}/storageclasses`, "gold", { provisioner: "a", allowVolumeExpansion: true }),
    named(`${storage}/storageclasses`, "fixed", { provisioner: "a" }),
    named(`${storage}/csidrivers`, "csi.example.com", { spec: { tokenRequests } }),
    ...["ConfigMap", "Node"].flatMap(idlePolicy),
    named(`${rbac}/clusterroles`, "secret-reader", { rules: [rule("get", "secrets")] }),
    named(`${rbac}/clusterroles`, "aggregated", { aggregationRule: { clusterRoleSelectors: [selector] } }),
    named(`${rbac}/clusterrolebindings`, "wide", {
      roleRef: { kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ kind: "Group", name: wideGroup }],
    }),
  ];
}

function boundPod(name: string, nodeName: string, spec: Json = {}, meta: Json = {}): Call {
  const containers = [{ name: "main", image: "app:1" }];
  return post(`${core}/pods`, { metadata: { name, ...meta }, spec: { nodeName, containers, ...spec } });
}

/** A resize depends on whether the first running container of the pod `started` reports its resources. */
function startedPod(draw: Draw): Call[] {
  const resources = { requests: { cpu: "100m" } };
  const containers = ["main", "second"].map((name) => ({ name, image: "app:1", resources }));
  const containerStatuses = containers.map(({ name, image }) => ({
    name,
    image,
    imageID: "",
    ready: false,
    restartCount: 0,
    state: draw.chance(0.7) ? { running: { startedAt: "2026-01-01T00:00:00Z" } } : { waiting: { reason: "Pulling" } },
    ...draw.maybe(0.5, { resources }, { resources: {} }),
  }));
  return [
    boundPod("started", "node-b", { containers, ...draw.maybe(0.2, { os: { name: "windows" } }) }),
    patch(`${core}/pods/started/status`, { status: { containerStatuses } }),
  ];
}

/** The pod `mine` of node-a uses some of these ways to refer to other objects. */
function volumesOfMine(draw: Draw): Json[] {
  return draw.some(1, 4, [
    { secret: { secretName: "own" } },
    { configMap: { name: "settings" } },
    { persistentVolumeClaim: { claimName: "data" } },
    { projected: { sources: [{ serviceAccountToken: { audience: "vault", path: "a" } }] } },
    { csi: { driver: "csi.example.com", nodePublishSecretRef: { name: "other" } } },
    { iscsi: { targetPortal: "a", iqn: "iqn.2001-04.com.example:a", lun: 0, secretRef: { name: "other" } } },
    { persistentVolumeClaim: { claimName: "absent" } },
  ]).map((source, i) => ({ name: `v${i}`, ...source }));
}

/** The tokens of the account `robot`, by the name under which `$TOKEN(NAME)` finds them. */
export const tokenSpecs: Readonly<Record<string, Json>> = {
  plain: {},
  foreign: { audiences: ["vault"] },
  pod: { boundObjectRef: { apiVersion: "v1", kind: "Pod", name: "mine" } },
  secret: { boundObjectRef: { apiVersion: "v1", kind: "Secret", name: "own" } },
  node: { boundObjectRef: { apiVersion: "v1", kind: "Node", name: "node-a" } },
  revoked: { boundObjectRef: { apiVersion: "v1", kind: "Secret", name: "revoked" } },
};

export function storyFixtures(draw: Draw, hasDevices: boolean): Call[] {
  const finalizers = ["example.com/keep"];
  const storageOf = { accessModes: ["ReadWriteOnce"], storageClassName: draw.one("gold", "gold", "fixed") };
  const own = [{ name: "own" }];
  return [
    post("/api/v1/namespaces", { metadata: { name: "$NS", labels: { story: "$NS" } } }),
    named(`${core}/serviceaccounts`, "default"),
    named(`${core}/serviceaccounts`, "robot", draw.maybe(0.3, { automountServiceAccountToken: false })),
    post(`${core}/serviceaccounts`, {
      metadata: {
        name: "strict",
        annotations: { "kubernetes.io/enforce-mountable-secrets": draw.one("true", "true", "1", "false", "yes") },
      },
      secrets: own,
      ...draw.maybe(0.5, { imagePullSecrets: own }),
    }),
    ...["own", "other", "revoked"].map((name) => named(`${core}/secrets`, name)),
    post(`${core}/configmaps`, { metadata: { name: "settings", labels: { role: "params" } }, data: { limit: "1" } }),
    post(`${core}/configmaps`, { metadata: objects.metadata(draw, "old") }),
    post(`${core}/configmaps`, { metadata: { name: "doomed", finalizers } }),
    { method: "DELETE", path: `${core}/configmaps/doomed` },
    named("/api/v1/persistentvolumes", "$NS", {
      spec: {
        ...storageOf,
        capacity: { storage: "2Gi" },
        claimRef: { namespace: "$NS", name: "data" },
        csi: { driver: "csi.example.com", volumeHandle: "a", nodeStageSecretRef: { namespace: "$NS", name: "staged" } },
      },
    }),
    named(`${core}/persistentvolumeclaims`, "data", {
      spec: { ...storageOf, volumeName: "$NS", resources: { requests: { storage: "2Gi" } } },
    }),
    patch(`${core}/persistentvolumeclaims/data/status`, { status: { phase: "Bound", capacity: { storage: "2Gi" } } }),
    ...draw.chance(0.2) ? [{ method: "DELETE", path: `${core}/persistentvolumeclaims/data` }] : [],
    post(`${core}/services`, objects.service(draw, "old")),
    post(inGroup("apps/v1", "deployments"), objects.deployment(draw, "old")),
    post(inGroup("autoscaling/v2", "horizontalpodautoscalers"), objects.autoscaler(draw, "old")),
    post(inGroup("decisions.example.com/v1", "widgets"), objects.widget(draw, "old", "v1")),
    ...hasDevices ? [post(inGroup("resource.k8s.io/v1", "resourceclaims"), objects.deviceClaim(draw, "old"))] : [],
    named(`${rbac}/namespaces/$NS/roles`, "old", { rules: [rule("get", "secrets")] }),
    named(`${rbac}/namespaces/$NS/rolebindings`, "old", { roleRef: { kind: "Role", name: "old" } }),
    ...["old", "older", "oldest"].map((name) => post(`${core}/pods`, objects.pod(draw, name))),
    ...startedPod(draw),
    boundPod("theirs", "node-b", { volumes: [{ name: "v", secret: { secretName: "other" } }] }),
    boundPod("doomed", "node-a", { terminationGracePeriodSeconds: 3_600 }, { finalizers }),
    { method: "DELETE", path: `${core}/pods/doomed` },
    boundPod("mirror", "node-a", { volumes: [{ name: "v", configMap: { name: "old" } }] }, {
      annotations: objects.mirrorAnnotations,
    }),
    boundPod("mine", "node-a", {
      serviceAccountName: "robot",
      volumes: volumesOfMine(draw),
      ...hasDevices ? { resourceClaims: [{ name: "c", resourceClaimName: "old" }] } : {},
    }),
  ];
}

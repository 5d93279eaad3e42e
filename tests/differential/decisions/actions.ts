/** Draws what users ask for, and says which rights each request needs. */
import type { Json } from "../../../api/json_value.ts";
import type { Draw } from "./draw.ts";
import { core, inGroup, patch, post, rbac, rule } from "./fixtures.ts";
import { podSecurityLabels } from "./limits.ts";
import * as objects from "./objects.ts";
import type { Call } from "./sides.ts";

export interface Right {
  readonly verb: string;
  readonly group: string;
  /** A subresource follows after a slash. */
  readonly resource: string;
  readonly name?: string;
  readonly isClusterWide?: boolean;
}

export interface Action {
  readonly call: Call;
  /** The rights that it needs beside that for its own verb and path. */
  readonly rights?: readonly Right[];
}

const apply = "application/apply-patch+yaml";
const rbacGroup = "rbac.authorization.k8s.io";
const roles = `${rbac}/namespaces/$NS/roles`;
const roleBindings = `${rbac}/namespaces/$NS/rolebindings`;

/** Returns the right that authorization checks for a call. */
export function rightFor({ method, path }: Call): Right {
  const [, group = "", scope, resource = "", name, subresource] =
    /^\/(?:api|apis\/([^/]+))\/\w+\/(namespaces\/[^/?]+\/)?(\w+)(?:\/([^/?]+))?(?:\/(\w+))?/.exec(path) ?? [];
  const verbs: Readonly<Record<string, string>> = name === undefined
    ? { GET: "list", POST: "create", DELETE: "deletecollection" }
    : { GET: "get", POST: "create", PUT: "update", PATCH: "patch", DELETE: "delete" };
  return {
    verb: verbs[method] ?? "",
    group,
    resource: subresource === undefined ? resource : `${resource}/${subresource}`,
    isClusterWide: scope === undefined,
    ...name === undefined ? {} : { name },
  };
}

/** Kubernetes's plug-ins read some objects from caches, so a story changes those only in dry runs. */
export function dryRun(call: Call): Call {
  if (call.method === "GET") return call;
  if (call.method === "DELETE") return { ...call, body: { ...call.body as Json | undefined, dryRun: ["All"] } };
  return withQuery(call, "dryRun=All");
}

function withQuery(call: Call, query: string): Call {
  return { ...call, path: `${call.path}${call.path.includes("?") ? "&" : "?"}${query}` };
}

function deletion(draw: Draw, path: string): Call {
  const body = {
    ...draw.maybe(0.4, { gracePeriodSeconds: 0 }, { gracePeriodSeconds: 1_800 }),
    ...draw.maybe(0.3, { propagationPolicy: "Orphan" }, { propagationPolicy: "Background" }),
  };
  return { method: "DELETE", path, body };
}

interface Kind {
  readonly path: string;
  readonly head: { readonly apiVersion: string; readonly kind: string };
  make(name: string): Json;
}

function drawKind(draw: Draw, hasDevices: boolean): Kind {
  const version = draw.one("v1", "v2");
  const kindOf = (apiVersion: string, kind: string, make: (draw: Draw, name: string) => Json): Kind => {
    const resource = `${kind.toLowerCase()}s`;
    const path = apiVersion === "v1" ? `${core}/${resource}` : inGroup(apiVersion, resource);
    return { path, head: { apiVersion, kind }, make: (name) => make(draw, name) };
  };
  return draw.one(
    ...Array.from({ length: 5 }, () => kindOf("v1", "Pod", objects.pod)),
    ...Array.from({ length: 2 }, () => kindOf("v1", "PersistentVolumeClaim", objects.claim)),
    kindOf("v1", "ConfigMap", (draw, name) => ({ metadata: objects.metadata(draw, name) })),
    kindOf("batch/v1", "Job", objects.job),
    kindOf("v1", "Service", objects.service),
    kindOf("apps/v1", "Deployment", objects.deployment),
    kindOf(`autoscaling/${version}`, "HorizontalPodAutoscaler", objects.autoscaler),
    kindOf(`decisions.example.com/${version}`, "Widget", (draw, name) => objects.widget(draw, name, version)),
    ...hasDevices ? [kindOf("resource.k8s.io/v1", "ResourceClaim", objects.deviceClaim)] : [],
  );
}

function creation(draw: Draw, { path, head, make }: Kind, name: string): Action {
  const body = { ...head, ...make(name) };
  if (draw.chance(0.85)) return { call: post(path, body) };
  const call = { ...patch(`${path}/${name}?fieldManager=applier`, body), contentType: apply };
  return { call, rights: [{ ...rightFor(call), verb: "create" }] };
}

function ordinaryVerb(draw: Draw, { path, head, make }: Kind): Action {
  const name = draw.one("old", "old", "old", "old", "absent");
  const call = draw.one<Call>(
    { method: "GET", path: `${path}/${name}` },
    { method: "GET", path: `${path}?fieldSelector=metadata.name%3Dold` },
    patch(`${path}/${name}`, { metadata: { labels: { tier: draw.one("a", "b", null) } } }),
    patch(`${path}/${name}`, { metadata: { labels: { tier: draw.one("a", "b", null) } } }),
    /^(ConfigMap|Deployment|Horizontal)/.test(head.kind)
      ? { method: "PUT", path: `${path}/${name}`, body: make(name) }
      : patch(`${path}/${name}`, { metadata: { annotations: { a: "b" } } }),
    dryRun(deletion(draw, `${path}/${name}`)),
    draw.chance(0.3) ? deletion(draw, `${path}/${name}`) : dryRun(deletion(draw, `${path}/${name}`)),
    dryRun(deletion(draw, `${path}?fieldSelector=metadata.name%3Dold`)),
  );
  return { call };
}

export function eviction(name: string): Call {
  return post(`${core}/pods/${name}/eviction`, { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } });
}

export function binding(name: string): Call {
  return post(`${core}/pods/${name}/binding`, { metadata: { name }, target: { name: "node-c" } });
}

function podAction(draw: Draw): Action {
  const name = draw.one("old", "older", "oldest");
  const path = `${core}/pods/${name}`;
  const strategic = (path: string, spec: Json) => (
    { ...patch(path, { spec }), contentType: "application/strategic-merge-patch+json" }
  );
  const debug = { name: "debug", image: "debug:1", ...objects.secretUse(draw), ...objects.securityContext(draw) };
  const resources = draw.one({ requests: { cpu: "150m" } }, { requests: { cpu: "2" }, limits: { cpu: "2" } });
  const streams = ["exec?command=a&stdout=1", "attach?stdout=1", "portforward?ports=80"];
  const call = draw.one<Call>(
    patch(path, { spec: { activeDeadlineSeconds: 60 } }),
    strategic(path, { containers: [{ name: "main", image: "app:2" }] }),
    strategic(`${path}/resize`, { containers: [{ name: "main", resources }] }),
    dryRun(
      strategic(`${core}/pods/${draw.one("started", "started", "mirror")}/resize`, {
        containers: [{ name: "main", resources }],
      }),
    ),
    strategic(`${path}/ephemeralcontainers`, { ephemeralContainers: [debug] }),
    patch(`${path}/status`, { status: { message: "a" }, ...draw.maybe(0.5, { spec: { hostIPC: true } }) }),
    dryRun(binding(name)),
    deletion(draw, `${core}/pods/${draw.one("older", "oldest")}`),
    dryRun(eviction(draw.one(name, "mine", "doomed"))),
    dryRun(deletion(draw, `${core}/pods/${draw.one("mine", "doomed")}`)),
    dryRun(patch(`${core}/pods/doomed`, { metadata: { finalizers: draw.one(null, ["example.com/more"]) } })),
    // These pods have no node, so nothing is dialled for a request that is admitted.
    { method: draw.one("GET", "POST"), path: `${path}/${draw.one(...streams)}` },
  );
  return { call };
}

function otherAction(draw: Draw): Action {
  const data = `${core}/persistentvolumeclaims/data`;
  const storage = draw.one("3Gi", "9Gi");
  const version = draw.one("v1", "v2");
  const widget = inGroup(`decisions.example.com/${version}`, "widgets/old");
  const call = draw.one<Call>(
    patch(data, { spec: { resources: { requests: { storage } } } }),
    patch(data, { spec: { volumeAttributesClassName: "fast" } }),
    patch(`${data}/status`, { status: { allocatedResources: { storage } } }),
    patch(`${core}/services/old`, { spec: { type: "LoadBalancer" } }),
    patch(`${draw.one(inGroup("apps/v1", "deployments/old"), widget)}/scale`, { spec: { replicas: 3 } }),
    patch(`${widget}/status`, { status: { replicas: 2 }, spec: { replicas: 9 } }),
    patch(inGroup(`autoscaling/${version}`, "horizontalpodautoscalers/old/status"), { status: { desiredReplicas: 2 } }),
    post(`${core}/serviceaccounts/robot/token`, { spec: draw.maybe(0.5, { audiences: ["vault"] }) }),
    dryRun(patch(`${core}/configmaps/doomed`, { metadata: { finalizers: null } })),
    dryRun(deletion(draw, `${core}/configmaps/doomed`)),
    dryRun(patch(core, { metadata: { labels: podSecurityLabels(draw) } })),
    post("/apis/authentication.k8s.io/v1/selfsubjectreviews", {}),
  );
  return { call };
}

function roleAction(draw: Draw): Action {
  const isClusterWide = draw.chance(0.4);
  const [path, resource] = isClusterWide ? [`${rbac}/clusterroles`, "clusterroles"] : [roles, "roles"];
  const existing = isClusterWide ? draw.one("secret-reader", "aggregated") : "old";
  const selectors = { aggregationRule: { clusterRoleSelectors: [{ matchLabels: { a: "b" } }] } };
  const role = {
    apiVersion: `${rbacGroup}/v1`,
    kind: isClusterWide ? "ClusterRole" : "Role",
    metadata: { name: "new" },
    ...draw.chance(0.7) ? { rules: [rule("get", "secrets")] } : draw.maybe(0.5, { rules: [] }),
    ...isClusterWide ? draw.maybe(0.3, selectors) : {},
  };
  const change = draw.one<Json>(
    { metadata: { labels: { "rbac.authorization.k8s.io/aggregate-to-view": "true" } } },
    { metadata: { finalizers: ["example.com/keep"] } },
    { rules: [] },
  );
  const [call, name] = draw.one<readonly [Call, string]>(
    [post(path, role), "new"],
    [{ ...patch(`${path}/new?fieldManager=applier`, role), contentType: apply }, "new"],
    [{ method: "PUT", path: `${path}/new`, body: role }, "new"],
    [patch(`${path}/${existing}`, change), existing],
    [patch(`${path}/${existing}`, change), existing],
  );
  const means = draw.one<Right>(
    { verb: "escalate", group: rbacGroup, resource, name, isClusterWide },
    { verb: "get", group: "", resource: "secrets", isClusterWide: isClusterWide && draw.chance(0.8) },
  );
  return { call: dryRun(call), rights: [means, ...name === "new" ? [{ ...rightFor(call), verb: "create" }] : []] };
}

function bindingAction(draw: Draw): Action {
  const isClusterWide = draw.chance(0.3);
  const roleRef = draw.one(
    { kind: "ClusterRole", name: "secret-reader" },
    { kind: "ClusterRole", name: draw.one("absent", "aggregated") },
    isClusterWide ? { kind: "ClusterRole", name: "secret-reader" } : { kind: "Role", name: "old" },
  );
  const subjects = [{ kind: "User", name: "friend" }];
  const path = isClusterWide ? `${rbac}/clusterrolebindings` : roleBindings;
  const call = !isClusterWide && roleRef.kind === "Role" && draw.chance(0.7)
    ? patch(`${path}/old`, draw.one<Json>({ subjects }, { metadata: { finalizers: ["example.com/keep"] } }))
    : post(path, { metadata: { name: "new" }, roleRef, subjects });
  const means = draw.one<Right>(
    { verb: "bind", group: rbacGroup, resource: `${roleRef.kind.toLowerCase()}s`, name: roleRef.name, isClusterWide },
    { verb: "get", group: "", resource: "secrets", isClusterWide },
  );
  return { call: dryRun(call), rights: [means] };
}

/** @param name is free for a new object */
export function drawAction(draw: Draw, name: string, hasDevices: boolean): Action {
  const create = () => creation(draw, drawKind(draw, hasDevices), name);
  const ordinary = () => ordinaryVerb(draw, drawKind(draw, hasDevices));
  const { call, rights = [] } = draw.one<(draw: Draw) => Action>(
    ...[create, create, create, create, ordinary, ordinary],
    ...[podAction, podAction, otherAction, otherAction, roleAction, bindingAction],
  )(draw);
  const takesOptions = /^P/.test(call.method) && !call.path.includes("?") && call.body !== undefined;
  const option = draw.one("dryRun=All", "fieldManager=someone", "fieldValidation=Strict");
  return { call: takesOptions && draw.chance(0.25) ? withQuery(call, option) : call, rights };
}

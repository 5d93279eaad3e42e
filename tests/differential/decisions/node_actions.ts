/** Draws what the kubelet of node-a asks for, about its own objects and those of others. */
import "reflect-metadata";
import * as x509 from "@peculiar/x509";
import type { Json } from "../../../api/json_value.ts";
import { algorithm, newKey } from "../../../cluster/host/authority/mod.ts";
import { binding, dryRun, eviction } from "./actions.ts";
import type { Draw } from "./draw.ts";
import { core, devices, inGroup, leases, patch, post, resourceSlice, storage } from "./fixtures.ts";
import { mirrorAnnotations } from "./objects.ts";
import type { Call } from "./sides.ts";

/** Returns certificate requests in base64: for each node, and for a superuser. */
export async function certificateRequests(): Promise<string[]> {
  const { pair: keys } = await newKey();
  const subjects = [
    "O=system:nodes,CN=system:node:node-a",
    "O=system:nodes,CN=system:node:node-b",
    "O=system:masters,CN=someone",
  ];
  return await Promise.all(subjects.map(async (name) => {
    const request = await x509.Pkcs10CertificateRequestGenerator.create({ name, keys, signingAlgorithm: algorithm });
    return btoa(request.toString("pem"));
  }));
}

function get(path: string): Call {
  return { method: "GET", path };
}

function read(draw: Draw, hasDevices: boolean): Call {
  const node = draw.one("node-a", "node-b");
  const pod = draw.one("mine", "theirs", "old", "absent");
  const object = draw.one("secrets/own", "secrets/other", "secrets/staged", "configmaps/settings", "configmaps/old");
  return get(draw.one(
    `${core}/${object}`,
    `${core}/${object}`,
    `${core}/${object.replace("/", "?fieldSelector=metadata.name%3D")}`,
    // A list of all Secrets would race with the stories that run beside this one.
    `${draw.one(core, "/api/v1")}/secrets?fieldSelector=metadata.${draw.one("namespace%3D$NS", "name%3Dunused")}`,
    `${core}/pods/${pod}${draw.one("", "", "/status", "/log")}`.replace("mine/log", "old/log")
      .replace("theirs/log", "old/log"),
    `${core}/pods${draw.one("", `?fieldSelector=spec.nodeName%3D${node}`, `?fieldSelector=metadata.name%3D${pod}`)}`,
    `${core}/serviceaccounts/${draw.one("robot", "strict")}`,
    `${core}/persistentvolumeclaims/data${draw.one("", "/status")}`,
    "/api/v1/persistentvolumes/$NS",
    `${draw.one("/api/v1/nodes", leases, `${storage}/csinodes`, `${storage}/volumeattachments`)}/${node}`,
    hasDevices
      ? draw.one(inGroup("resource.k8s.io/v1", "resourceclaims/old"), `${devices}/resourceslices/${node}`)
      : core,
  ));
}

function nodeWrite(draw: Draw, hasDevices: boolean): Call {
  const name = draw.one("node-a", "node-a", "node-b");
  const label = draw.one(
    "a",
    "kubernetes.io/os",
    "node-restriction.kubernetes.io/a",
    "k8s.io/a",
    "node.kubernetes.io/a",
  );
  const change = draw.one<Json>(
    { metadata: { labels: { [label]: "a" } } },
    { metadata: { labels: { [label]: "a" } } },
    { spec: { taints: [{ key: "a", effect: "NoSchedule" }] } },
    { spec: { unschedulable: true } },
    { spec: { configSource: { configMap: { name: "a", namespace: "a", kubeletConfigKey: "a" } } } },
  );
  const [path, fields] = draw.one<readonly [string, Json]>(
    [leases, {}],
    [inGroup("coordination.k8s.io/v1", "leases"), {}],
    [`${storage}/csinodes`, { spec: { drivers: [] } }],
    hasDevices ? [`${devices}/resourceslices`, resourceSlice(name, name)] : [leases, {}],
  );
  return draw.one<Call>(
    patch(`/api/v1/nodes/${name}${draw.one("", "/status")}`, change),
    patch(`/api/v1/nodes/${name}${draw.one("", "/status")}`, change),
    post("/api/v1/nodes", { ...change, metadata: { ...change["metadata"] as Json | undefined, name } }),
    { method: "DELETE", path: `/api/v1/nodes/${name}` },
    post(path, { metadata: { name }, ...fields }),
    patch(`${path}/${name}`, { metadata: { labels: { a: "b" } } }),
    { method: "DELETE", path: `${path}/${name}` },
  );
}

function podWrite(draw: Draw): Call {
  const name = draw.one("mine", "mine", "theirs", "old", "absent");
  const change = draw.one<Json>(
    { status: { message: "a" } },
    { metadata: { labels: { a: "b" } } },
    { status: { resourceClaimStatuses: [{ name: "c", resourceClaimName: "other" }] } },
  );
  const owner = { apiVersion: "v1", kind: "Node", name: "node-a", uid: "$UID(nodes/node-a)", controller: true };
  const ownerReferences = [{
    ...owner,
    ...draw.maybe(0.3, { uid: "other" }, { controller: false }, { name: "node-b" }),
  }];
  const mirror = {
    metadata: { name: "static", ...draw.maybe(0.9, { annotations: mirrorAnnotations }), ownerReferences },
    spec: {
      nodeName: draw.one("node-a", "node-a", "node-a", "node-b"),
      containers: [{ name: "main", image: "app:1" }],
      ...draw.maybe(0.3, { serviceAccountName: "robot" }, { volumes: [{ name: "v", configMap: { name: "old" } }] }),
    },
  };
  const claimChange = draw.one<Json>(
    { status: { capacity: { storage: "3Gi" } } },
    { status: { phase: "Lost" } },
    { spec: { volumeName: "other" } },
  );
  return draw.one<Call>(
    patch(`${core}/pods/${name}/status`, change),
    patch(`${core}/pods/${name}${draw.one("/status", "", "/resize")}`, change),
    { method: "DELETE", path: `${core}/pods/${name}` },
    draw.one(eviction(name), eviction(name), binding("old")),
    post(`${core}/pods`, mirror),
    patch(`${core}/persistentvolumeclaims/data${draw.one("/status", "/status", "")}`, claimChange),
  );
}

function credential(draw: Draw, requests: readonly string[]): Call {
  if (draw.chance(0.3)) {
    const signer = draw.one("kubelet-serving", "kube-apiserver-client-kubelet", "kube-apiserver-client");
    const spec = { request: draw.one(...requests), signerName: `kubernetes.io/${signer}`, usages: ["client auth"] };
    return post("/apis/certificates.k8s.io/v1/certificatesigningrequests", { metadata: { name: "new" }, spec });
  }
  const name = draw.one("mine", "mine", "mine", "mine", "theirs", "absent");
  const uid = name === "absent" || draw.chance(0.15) ? draw.one("", "other") : `$UID(pods/${name})`;
  const spec = {
    ...draw.maybe(0.9, { boundObjectRef: { apiVersion: "v1", kind: "Pod", name, uid } }),
    audiences: draw.one([], [], ["vault"], ["driver"], ["https://kubernetes.default.svc"], ["vault", "driver"]),
  };
  return post(`${core}/serviceaccounts/${draw.one("robot", "robot", "robot", "default", "strict")}/token`, { spec });
}

export function drawNodeAction(draw: Draw, requests: readonly string[], hasDevices: boolean): Call {
  return dryRun(
    draw.one(
      () => read(draw, hasDevices),
      () => nodeWrite(draw, hasDevices),
      () => podWrite(draw),
      () => credential(draw, requests),
    )(),
  );
}

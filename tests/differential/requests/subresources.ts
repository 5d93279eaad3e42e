import { getPath } from "../../../api/json_value.ts";
import { type Case, only, parameters, patchTypes, request, sequence, single } from "./case.ts";
import { apps, core, csrs, pod, scratch, uniqueName } from "./fixtures.ts";

const dry = "?dryRun=All";
const identities = [{}, { name: "other" }, { namespace: "other" }, { uid: "other" }, { resourceVersion: "1" }];
const part = (...path: string[]) => (each: Case) => only((body) => getPath(body, ...path), each);

const scalable = [
  `${apps}/deployments`,
  `${apps}/replicasets`,
  `${apps}/statefulsets`,
  `${core}/replicationcontrollers`,
];
const scales = scalable.flatMap((path) => [
  ...["a", "absent"].map((name) => single("GET", `${path}/${name}/scale`)),
  ...[{ replicas: 3 }, { replicas: 0 }, { replicas: -1 }, { replicas: "1" }, { unknown: 1 }].flatMap((spec) =>
    ["PUT", "PATCH"].map((method) => single(method, `${path}/a/scale${dry}`, { metadata: { name: "a" }, spec }))
  ),
]).concat(
  [...identities, { name: "" }, { labels: { "-": "" } }].flatMap((change) =>
    ["PUT", "PATCH"].map((method) =>
      single(method, `${apps}/deployments/a/scale${dry}`, { metadata: { name: "a", ...change }, spec: { replicas: 1 } })
    )
  ),
  single(
    "PATCH",
    `${apps}/deployments/a/scale${dry}`,
    [{ op: "replace", path: "/spec/replicas", value: 4 }],
    patchTypes.json,
  ),
  single("PATCH", `${apps}/deployments/a/scale${dry}&force=true`, {}),
);

const node = { name: "n" };
const bindings = [
  ...["unbound", "bound", "gated", "absent"].map((name) => ({ metadata: { name }, target: node })),
  ...[...identities, { name: "" }].map((change) => ({ metadata: { name: "unbound", ...change }, target: node })),
  ...[{}, { kind: "Pod", name: "n" }, { kind: "Pod" }, { name: "Not A Node" }]
    .map((target) => ({ metadata: { name: "unbound" }, target })),
].flatMap((body) => [
  single("POST", `${core}/bindings${dry}`, body),
  single("POST", `${core}/pods/${body.metadata.name.replace(/^(other)?$/, "unbound")}/binding${dry}`, body),
]).concat(["bindings", "pods/NAME/binding"].map((path) => {
  const name = uniqueName();
  const metadata = { name, uid: "$UID", labels: { a: "b" }, annotations: { c: "d" } };
  return only(
    (
      body,
    ) => [getPath(body, "spec", "nodeName"), ...["labels", "annotations"].map((it) => getPath(body, "metadata", it))],
    sequence(
      request("POST", `${scratch}/pods`, pod(name)),
      request("POST", `${scratch}/${path.replace("NAME", name)}`, { metadata, target: node }),
      request("GET", `${scratch}/pods/${name}`),
    ),
  );
}));

const evictions = [
  ...["unbound", "bound", "guarded", "twice", "absent"].map((name) =>
    single("POST", `${core}/pods/${name}/eviction${dry}`, { metadata: { name } })
  ),
  ...[
    ...identities.map((change) => ({ metadata: { name: "bound", ...change } })),
    ...[{ preconditions: { uid: "other" } }, { preconditions: { resourceVersion: "1" } }, { propagationPolicy: "x" }]
      .map((deleteOptions) => ({ deleteOptions })),
    ...[["All"], ["x"]].map((dryRun) => ({ deleteOptions: { dryRun } })),
    ...["policy/v1", "policy/v1beta1", "v1"].map((apiVersion) => ({ apiVersion, kind: "Eviction" })),
    { metadata: {} },
  ].map((body) => single("POST", `${core}/pods/bound/eviction${dry}`, { metadata: { name: "bound" }, ...body })),
];

const tokens = [
  ...identities.map((metadata) => ({ metadata })),
  ...[599, 600, 0, 2 ** 32 + 1].map((expirationSeconds) => ({ spec: { expirationSeconds } })),
  ...[[], ["a", "b"]].map((audiences) => ({ spec: { audiences } })),
  ...[{}, { name: "absent" }, { uid: "other" }, { kind: "Secret", name: "a" }, { kind: "Node" }, { kind: "ConfigMap" }]
    .map((change): object => ({ apiVersion: "v1", kind: "Pod", name: "bound", ...change }))
    .concat({}, { kind: "Pod", name: "bound" }, { apiVersion: "apps/v1", kind: "Pod", name: "bound" })
    .map((boundObjectRef) => ({ spec: { boundObjectRef } })),
].map((body) => part("spec")(single("POST", `${core}/serviceaccounts/default/token`, body)))
  .concat(single("POST", `${core}/serviceaccounts/absent/token`, {}));

const [approved, denied] = ["Approved", "Denied"].map((type) => ({ type, status: "True" }));
const approvals = [[approved], [denied], [approved, denied], []].flatMap((conditions) =>
  ["approval", "status"].map((it) => single("PATCH", `${csrs}/requests/${it}${dry}`, { status: { conditions } }))
).map(part("status"));

const debug = { name: "debug", image: "image:1" };
const podChanges = [
  ...[[debug], [{ ...debug, name: "c" }], [debug, debug]].map((ephemeralContainers) => ({ ephemeralContainers })),
  { containers: [{ name: "c", image: "image:2" }] },
  { containers: [{ name: "c", resources: { requests: { cpu: "1" } } }] },
].flatMap((spec) =>
  ["resize", "ephemeralcontainers", "status"].map((it) =>
    single("PATCH", `${core}/pods/bound/${it}${dry}`, { spec }, patchTypes.strategic)
  )
).map(part("spec"));

const views = [
  ...["timeout=x", "resourceVersion=0", "watch=true"].flatMap((query) =>
    ["scale", "status"].map((it) => part("kind")(single("GET", `${apps}/deployments/a/${it}?${query}`)))
  ),
  ...[{ status: { replicas: 1 }, spec: { replicas: 9 } }, { status: null }, { metadata: { labels: { a: "b" } } }]
    .flatMap((body) => ["", "/status"].map((it) => single("PATCH", `${apps}/deployments/a${it}${dry}`, body))),
  ...[[], ["kubernetes", "example.com/a"], ["unqualified"]].map((finalizers) =>
    part("spec")(single("PUT", `${core}/finalize${dry}`, { metadata: { name: "requests" }, spec: { finalizers } }))
  ),
  ...[...identities, { labels: { a: "b" } }].flatMap((change) =>
    ["PUT", "PATCH"].map((method) =>
      part("metadata", "labels")(single(method, `${core}/status${dry}`, { metadata: { name: "requests", ...change } }))
    )
  ),
];

/** The pods are on no node, or on one that does not exist: nothing is dialled. */
const streams = [
  ...parameters({
    container: ["c", "x"],
    tailLines: ["0", "-1", "x"],
    limitBytes: ["0"],
    sinceSeconds: ["0"],
    sinceTime: ["x", "2020-01-01T00:00:00Z"],
    stream: ["Stdout"],
  }).concat("sinceSeconds=1&sinceTime=2020-01-01T00:00:00Z", "tailLines=-1&limitBytes=-1")
    .map((query) => single("GET", `${core}/pods/unbound/log?${query}`)),
  ...["log", "exec?command=x&stdout=1", "exec", "attach?stdout=1", "attach?container=x", "portforward?ports=80"]
    .concat("portforward?ports=x")
    .flatMap((path) => ["unbound", "bound", "absent"].map((name) => single("GET", `${core}/pods/${name}/${path}`))),
];

export const subresources: readonly Case[] = [
  scales,
  bindings,
  evictions,
  tokens,
  approvals,
  podChanges,
  views,
  streams,
]
  .flat();

import { getPath } from "../../../api/json_value.ts";
import { configMaps, pathOf } from "../../../api/resources.ts";
import { encodeProtobuf } from "../../../apiserver/protobuf/encode.ts";
import { type Case, only, parameters, patchTypes, request, sequence, single } from "./case.ts";
import { core, scratch, uniqueName } from "./fixtures.ts";
import { comparable } from "./selectors.ts";

const maps = `${core}/configmaps`;
const leases = "/apis/coordination.k8s.io/v1/namespaces/requests/leases";
const head = { apiVersion: "v1", kind: "ConfigMap" };

/** The same change by each verb. @param members JSON text, which may repeat a key */
function byEachVerb(query: string, members = `"data":{"x":"y"}`): Case[] {
  const body = (name: string) => `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"${name}"},${members}}`;
  const path = `${maps}/a?dryRun=All&${query}`;
  return [
    single("POST", `${maps}?dryRun=All&${query}`, body("new")),
    single("PUT", path, body("a")),
    single("PATCH", path, body("a")),
    single("PATCH", path, body("a"), patchTypes.strategic),
    single("PATCH", `${path}&fieldManager=m`, body("a"), patchTypes.apply),
  ];
}

const options = parameters({
  dryRun: ["All", "", "all", "true"],
  fieldManager: ["", "m", "a b/é", "m".repeat(128), "m".repeat(129), "a\tb", "é\u200b"],
  fieldValidation: ["", "Strict", "strict"],
  force: ["true", "false", "", "x"],
}).concat("dryRun=x&fieldValidation=y&fieldManager=%00");

const metadata = [
  ...[{ name: "" }, { name: "other" }, { name: "a/b" }, { namespace: "other" }, { namespace: "" }, { uid: "other" }],
  ...["1", "0", "x", "99999999"].map((resourceVersion) => ({ resourceVersion })),
  ...[{ generation: 5 }, { selfLink: "/x" }, { creationTimestamp: "2020-01-01T00:00:00Z" }, { managedFields: [] }],
  ...[{ deletionTimestamp: "2020-01-01T00:00:00Z" }, { deletionGracePeriodSeconds: 5 }, { managedFields: [{}] }],
];

const bodies = [
  ...["", " ", "{", "{}", "[]", "null", "1", `"a"`, "a: b", `{"metadata":{"name":"a"}} x`, `{"metadata":null}`],
  ...[{ kind: "Secret" }, { kind: "Unknown" }, { apiVersion: "v2" }, { apiVersion: "apps/v1" }, { apiVersion: "a/b/c" }]
    .concat([{ kind: "configmap" }]).map((type) => ({ ...head, ...type, metadata: { name: "a" } })),
  ...[{ kind: 1 }, { data: [] }, { data: { a: 1 } }, { Data: {} }].map((rest) => ({
    metadata: { name: "a" },
    ...rest,
  })),
];

function afterCreate(method: string, change: object): Case {
  const name = uniqueName();
  return sequence(
    request("POST", `${scratch}/configmaps`, { metadata: { name } }),
    request(method, `${scratch}/configmaps/${name}`, { metadata: { name, ...change }, data: { a: "b" } }),
  );
}

function isNotFound({ name, run }: Case): Case {
  return {
    name,
    run: async (server) => ({ code: 200, contentType: "", warnings: [], body: (await run(server)).code === 404 }),
  };
}

export const writes: readonly Case[] = [
  ...options.flatMap((query) => byEachVerb(query)),
  ...["Ignore", "Warn", "Strict"].flatMap((mode) =>
    [`"unknown":1`, `"data":{"a":"1","a":"2"}`, `"x":1,"immutable":false,"immutable":false,"y":{"z":1}`]
      .flatMap((members) => byEachVerb(`fieldValidation=${mode}`, members))
  ),
  ...metadata.flatMap((change) => [
    single("POST", `${maps}?dryRun=All`, { metadata: { name: "new", ...change } }),
    single("PUT", `${maps}/a?dryRun=All`, { metadata: { name: "a", ...change } }),
    single("PUT", `${maps}/absent?dryRun=All`, { metadata: { name: "absent", ...change } }),
    single("PUT", `${leases}/a?dryRun=All`, { metadata: { name: "a", ...change } }),
    single("PUT", `${leases}/absent?dryRun=All`, { metadata: { name: "absent", ...change } }),
    single("PATCH", `${maps}/a?dryRun=All`, { metadata: change }),
    single("PATCH", `${maps}/a?dryRun=All&fieldManager=m`, { ...head, metadata: change }, patchTypes.apply),
    single(
      "PATCH",
      `${maps}/new?dryRun=All&fieldManager=m`,
      { ...head, metadata: { name: "new", ...change } },
      patchTypes.apply,
    ),
  ]),
  ...bodies.flatMap((
    body,
  ) => [single("POST", `${maps}?dryRun=All`, body), single("PUT", `${maps}/a?dryRun=All`, body)]),
  ...["PUT", "PATCH"].map((method) => afterCreate(method, { uid: "$UID", resourceVersion: "$VERSION" })),
  ...["1", "0", "x"].map((resourceVersion) =>
    single("POST", `${scratch}/configmaps`, { metadata: { name: uniqueName(), resourceVersion } })
  ),
  single("POST", maps, { metadata: { name: "a", resourceVersion: "1" }, data: { "not a key": "" } }),
  single("POST", `${maps}?dryRun=All`, { metadata: { generateName: "generated-" } }),
  single("POST", "/api/v1/namespaces/requests-absent/configmaps", { metadata: { name: "a" } }),
  single("POST", `${maps}?dryRun=All`, `{"data":{"a":"${"x".repeat(3 << 20)}"}}`),
  ...comparable.map((info) => single("PATCH", `${pathOf(info, "requests", "absent")}?dryRun=All`, {})),
  // These cases find the kinds that a PUT creates. Another suite checks the object's validation.
  ...comparable.map((info) =>
    isNotFound(single("PUT", `${pathOf(info, "requests", "absent")}?dryRun=All`, { metadata: { name: "absent" } }))
  ),
  ...[{ metadata: { name: "new" }, data: { a: "b" } }, { metadata: { name: "a", uid: "other" } }, {}].flatMap(
    (object) => {
      const body = encodeProtobuf({ ...head, ...object }, configMaps.type);
      const type = { "content-type": "application/vnd.kubernetes.protobuf" };
      return [single("POST", `${maps}?dryRun=All`, body, type), single("PUT", `${maps}/a?dryRun=All`, body, type)];
    },
  ),
  ...[
    "a: 1\na: 2",
    "---\nmetadata: {name: new}\n---\nmetadata: {name: other}",
    "metadata: {name: new}\ndata: {a: ., b: on}",
  ]
    .concat("metadata: {name: new}\ndata: {a: ., 1: x}").map((body) =>
      single("POST", `${maps}?dryRun=All`, body, { "content-type": "application/yaml" })
    ),
  ...["dryRun=All", "dryRun=x", "fieldValidation=Strict", "timeout=x"].map((query) =>
    only(
      (it) => getPath(it, "status", "authenticated"),
      single("POST", `/apis/authentication.k8s.io/v1/tokenreviews?${query}`, { spec: { token: "x" }, unknown: 1 }),
    )
  ),
  single("POST", "/apis/node.k8s.io/v1/runtimeclasses?dryRun=All", {
    metadata: { name: "a", namespace: "x" },
    handler: "h",
  }),
];

import { getPath } from "../../../api/json_value.ts";
import { type Case, only, patchTypes, single } from "./case.ts";
import { core } from "./fixtures.ts";

const map = `${core}/configmaps/c?dryRun=All`;
const malformed = ["", "{", "null", "1", `"a"`, "[]", "{}", "[1]", "[{}]", "[null]", "a: b"];

const pointers = ["/data/k", "/data/absent", "/absent/a", "data", "/data/a~1b", "/data/k/x"]
  .concat(["0", "2", "3", "-", "-1", "-3", "01", "x"].map((index) => `/metadata/finalizers/${index}`));

const operations = [
  ...["add", "replace", "remove", "test"].flatMap((op) => pointers.map((path) => ({ op, path, value: "a.b/c" }))),
  ...["move", "copy"].flatMap((op) =>
    ["/data/k", "/data/absent", "/absent/a", "/data", undefined].map((from) => ({ op, from, path: "/data/to" }))
  ),
  ...["add", "replace", "test"].flatMap((op) => [{ op, path: "/data/k" }, { op, path: "/data/x", value: null }]),
  ...["add", "replace", "remove", "test"].map((op) => ({ op, path: "", value: {} })),
  ...[{ op: "x", path: "/a" }, { op: 1, path: "/a" }, { op: "add" }, { op: "add", path: 1 }, { path: "/data" }],
  ...[{ op: "test", path: "/data", value: { k: "v" } }, { op: "add", path: "/unknown", value: 1 }],
  ...["/kind", "/apiVersion", "/metadata", "/metadata/name", "/metadata/uid", "/metadata/resourceVersion"]
    .flatMap((path) => [{ op: "remove", path }, { op: "replace", path, value: "x" }]),
];

const merges = [
  ...[{ data: null }, { data: {} }, { data: { k: null } }, { data: { k: 1 } }, { data: [] }, { data: "x" }],
  ...[{ metadata: null }, { kind: "Secret" }, { kind: null }, { apiVersion: "v2" }, { immutable: "x" }],
  ...[null, [], ["example.com/c"], ["example.com/b", "example.com/b"], [null], [1], [{}], "x"]
    .map((finalizers) => ({ metadata: { finalizers } })),
  ...["replace", "delete", "merge", "x", 1].map(($patch) => ({ data: { $patch, x: "y" } })),
  ...[["x"], [], "x"].map(($retainKeys) => ({ data: { $retainKeys, x: "y" } })),
  ...["$deleteFromPrimitiveList/finalizers", "$setElementOrder/finalizers", "$setElementOrder", "$setElementOrder/x"]
    .flatMap((key) => [["example.com/b"], [], "x", null].map((value) => ({ metadata: { [key]: value } }))),
];

const c = { name: "c" };
const d = { name: "d" };
const e = { name: "e", image: "image:3" };
const podSpecs = [
  ...[
    ...[[], [e], [d, c], [e, c], [e, e], [{ image: "x" }], [{ name: 1 }], ["x"], [c, "x"], [[]], [null], {}],
    ...["delete", "replace", "merge", "x"].flatMap(($patch) => [[{ ...d, $patch }], [{ $patch }, e]]),
    ...[[{ name: "C", value: "3" }], [{ name: "A", value: null }], [{ name: "A", $patch: "delete" }], null]
      .map((env) => [{ ...c, env }]),
    [{ ...c, args: ["z"] }],
    [{ ...c, unknown: { a: 1 } }],
    [{ ...d, env: [{ name: "A", $patch: "delete" }] }],
  ].map((containers) => ({ containers })),
  ...[[d, c], [d], [d, { name: "e" }, c], [{}], ["c"]].flatMap((order) =>
    [undefined, [e], [c, d]].map((containers) => ({ "$setElementOrder/containers": order, containers }))
  ),
];

export const patches: readonly Case[] = [
  ...Object.values(patchTypes).flatMap((type) => [
    ...malformed.map((body) => single("PATCH", `${map}&fieldManager=m`, body, type)),
    single("PATCH", `${core}/configmaps/absent?dryRun=All`, "{", type),
  ]),
  ...["application/json", "text/plain", "application/merge-patch+json; charset=utf-8", "application/apply-patch+json"]
    .concat("", "Application/Merge-Patch+JSON").map((type) => single("PATCH", map, {}, { "content-type": type })),
  ...operations.map((operation) => single("PATCH", map, [operation], patchTypes.json)),
  single("PATCH", map, Array(10_001).fill({ op: "test", path: "/data/k", value: "v" }), patchTypes.json),
  ...["Warn", "Strict"].map((mode) =>
    single(
      "PATCH",
      `${map}&fieldValidation=${mode}`,
      `[{"op":"add","path":"/x","value":1,"value":2,"y":1}]`,
      patchTypes.json,
    )
  ),
  ...merges.flatMap((body) => [single("PATCH", map, body), single("PATCH", map, body, patchTypes.strategic)]),
  ...podSpecs.map((spec) =>
    only(
      (body) => getPath(body, "template", "spec", "containers"),
      single("PATCH", `${core}/podtemplates/a?dryRun=All`, { template: { spec } }, patchTypes.strategic),
    )
  ),
];

import assert from "node:assert/strict";
import { formatPaths } from "../../../api/apply/field_set.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { deployment } from "../../../tests/kit/objects.ts";
import { defaultRules } from "../../input/api_rules.ts";
import { editsOf, markFieldOrigins } from "../../input/field_origins.ts";
import { assumedIn, uncheckedInput } from "../../input/testing.ts";
import { effectOf, updateOf, withKeptFields } from "./updated_objects.ts";

const decoded = (pod: object) => defaultRules().decode(deployment("web", pod)).object;

function updatedObjectOf(manifest: KubeObject, before: KubeObject, written?: KubeObject) {
  const { object, kept, unsure } = updateOf(manifest, before, { keepsEdits: true, written });
  return { object, kept, unsure };
}

const edited = { "f:template": { "f:spec": { "f:nodeSelector": {}, "f:terminationGracePeriodSeconds": {} } } };
const managedBy = (manager: string, operation: string) => ({
  managedFields: [
    { manager, operation, fieldsV1: { "f:spec": { "f:selector": {} } } },
    { manager: "kubectl-edit", operation: "Update", fieldsV1: { "f:spec": edited } },
  ],
});
const lastApplied = JSON.stringify(deployment("web", { priorityClassName: "high" }));
const origins = {
  "Helm": managedBy("helm", "Update"),
  "server-side apply": managedBy("kustomize-controller", "Apply"),
  "kubectl apply": { annotations: { "kubectl.kubernetes.io/last-applied-configuration": lastApplied } },
};

for (const [tool, metadata] of Object.entries(origins)) {
  Deno.test(`an update by ${tool} keeps an added field, and may keep a changed default`, () => {
    const before = decoded({ priorityClassName: "high", nodeSelector: { a: "b" }, terminationGracePeriodSeconds: 1 });
    before.metadata = { ...before.metadata, ...metadata };
    markFieldOrigins(before);
    assert.deepEqual(updatedObjectOf(decoded({}), before), {
      object: decoded({ nodeSelector: { a: "b" } }),
      kept: ["spec.template.spec.nodeSelector"],
      unsure: ["spec.template.spec.terminationGracePeriodSeconds"],
    });
    const manifest = decoded({});
    assert.partialDeepStrictEqual(updateOf(manifest, before, { keepsEdits: false }), {
      object: manifest,
      unsure: ["spec.template.spec.nodeSelector"],
      overwritten: ["spec.template.spec.terminationGracePeriodSeconds"],
    });
    const object = decoded({ nodeSelector: { a: "c" }, terminationGracePeriodSeconds: 5 });
    assert.deepEqual(updatedObjectOf(object, before), { object, kept: [], unsure: [] });
  });
}

Deno.test("a client's update keeps a key that was added to an atomic map, and server-side apply replaces the map", () => {
  const last = JSON.stringify(deployment("web", { nodeSelector: { pool: "a", old: "a" } }));
  const applied = { annotations: { "kubectl.kubernetes.io/last-applied-configuration": last } };
  const cases = [
    [applied, { added: "a" }],
    [origins.Helm, { added: "a", old: "a" }],
    [origins["server-side apply"], {}],
  ] as const;
  const path = "spec.template.spec.nodeSelector";
  for (const [metadata, keys] of cases) {
    const before = decoded({ nodeSelector: { pool: "a", old: "a", added: "a" } });
    before.metadata = { ...before.metadata, ...metadata };
    markFieldOrigins(before);
    assert.ok(formatPaths(must(editsOf(before), "it is edited").fields).includes(`.${path}`));
    assert.deepEqual(updatedObjectOf(decoded({ nodeSelector: { pool: "b" } }), before), {
      object: decoded({ nodeSelector: { pool: "b", ...keys } }),
      kept: Object.keys(keys).map((key) => `${path}.${key}`),
      unsure: [],
    });
  }
});

Deno.test("an update keeps an added container, and a changed default that the written manifest does not state", () => {
  const main = { name: "c", image: "sauropod.dev/echo:1" };
  const pod = { containers: [{ ...main, imagePullPolicy: "Never" }, { name: "added", image: "a" }] };
  const before = decoded({ ...pod, priorityClassName: "high" });
  before.metadata = { ...before.metadata, ...origins["kubectl apply"] };
  markFieldOrigins(before);
  const { object, unsure } = updatedObjectOf(decoded({}), before, deployment("web"));
  assert.deepEqual([object, unsure], [decoded(pod), []]);
  assert.deepEqual(assumedIn(withKeptFields(uncheckedInput([decoded({}), deployment("new")]), [before])), [
    'deployment/web containers[name="added"]',
    "deployment/web priorityClassName",
  ]);
});

Deno.test("effectOf() takes a field to affect placement unless it is known not to", () => {
  const fields = ["env", "envFrom", "readinessProbe.periodSeconds", "resources.requests.cpu", "fieldOfALaterVersion"];
  assert.deepEqual(
    fields.map((field) => effectOf(`spec.template.spec.containers[name="c"].${field}`)),
    ["nothing", "serving", "serving", "placement", "placement"],
  );
});

Deno.test("an update keeps a variable that somebody has added to a container, and drops the earlier manifest's", () => {
  const withVariables = (...names: string[]) =>
    decoded({ containers: [{ name: "c", image: "a", env: names.map((name) => ({ name })) }] });
  const container = { "f:env": { 'k:{"name":"ADDED"}': { ".": {}, "f:name": {} } } };
  const managedFields = [
    { manager: "helm", operation: "Update", fieldsV1: { "f:spec": { "f:selector": {} } } },
    {
      manager: "kubectl-edit",
      operation: "Update",
      fieldsV1: { "f:spec": { "f:template": { "f:spec": { "f:containers": { 'k:{"name":"c"}': container } } } } },
    },
  ];
  const before = { ...withVariables("OLD", "ADDED"), metadata: { name: "web", managedFields } };
  markFieldOrigins(before);
  assert.deepEqual(updatedObjectOf(withVariables("NEW"), before).object, withVariables("NEW", "ADDED"));
});

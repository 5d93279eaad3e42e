import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import { objectOf } from "../../tests/kit/objects.ts";
import { classOriginOf, editsOf, isPinnedByCreator, markFieldOrigins } from "./field_origins.ts";

const owning = (spec: object, entry: object = {}) => ({ fieldsV1: { "f:spec": spec }, ...entry });

/** The object also has a manager of its status, which must not count. */
function marked(kind: string, ...managers: object[]): KubeObject {
  const object = objectOf("v1", kind, "a", {
    metadata: { ownerReferences: [{}], managedFields: [...managers, { fieldsV1: { "f:status": {} } }] },
  });
  markFieldOrigins(object);
  return object;
}

Deno.test("a class is from the manifest only if the manifest's manager owns it", () => {
  const modes = { "f:accessModes": {} };
  const name = { "f:storageClassName": {} };
  const originOf = (...specs: object[]) =>
    classOriginOf(marked("PersistentVolumeClaim", ...specs.map((each) => owning(each))));
  assert.deepEqual([originOf(), originOf(modes, name), originOf({ ...modes, ...name })], [
    undefined,
    "default",
    "manifest",
  ]);
});

Deno.test("a pod is pinned by its creator unless a subresource has set its node", () => {
  assert.ok(isPinnedByCreator(marked("Pod", owning({ "f:nodeName": {} }))));
  assert.ok(!isPinnedByCreator(marked("Pod", owning({ "f:nodeName": {} }, { subresource: "binding" }))));
});

Deno.test("an object has edits only if Helm and another manager have both set its contents", () => {
  const helm = (operation: string) => owning({ "f:selector": {} }, { manager: "helm", operation });
  const edit = owning({ "f:replicas": {} });
  const cases = [[edit], [helm("Apply")], [helm("Update"), edit], [helm("Update"), helm("Apply"), edit]];
  assert.deepEqual(cases.map((each) => editsOf(marked("Deployment", ...each))?.isApplied), [
    undefined,
    undefined,
    false,
    true,
  ]);
});

Deno.test("without Helm, the manifest's manager is the one that applies a selector", () => {
  const selector = { "f:selector": {} };
  const applying = (spec: object) => owning(spec, { operation: "Apply" });
  const cases: [string, object, hasEdits: boolean][] = [
    ["Service", applying(selector), true],
    ["Service", owning(selector), false],
    ["PersistentVolumeClaim", applying(selector), false],
    ["PersistentVolumeClaim", owning(selector, { manager: "helm" }), true],
  ];
  for (const [kind, manager, hasEdits] of cases) {
    assert.equal(editsOf(marked(kind, manager, applying({ "f:type": {} }))) !== null, hasEdits, kind);
  }
});

Deno.test("a field that the API assigns is no edit since the last kubectl apply", () => {
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": '{"spec":{}}' };
  for (const [field, hasEdits] of [["clusterIP", false], ["loadBalancerIP", true]] as const) {
    const service = objectOf("v1", "Service", "a", { metadata: { annotations }, spec: { [field]: "192.0.2.1" } });
    markFieldOrigins(service);
    assert.equal(editsOf(service) !== null, hasEdits, field);
  }
});

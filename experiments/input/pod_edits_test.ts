import assert from "node:assert/strict";
import { objectOf } from "../../tests/kit/objects.ts";
import { markFieldOrigins } from "./field_origins.ts";
import { type PodEdits, podEditsOf } from "./pod_edits.ts";

const none = { hasAddedTolerations: false, hasOtherImage: false, isResizedByProgram: false, sizes: [], labels: [] };
const unknown = { hasAddedTolerations: true, hasOtherImage: true, isResizedByProgram: true };
const owning = (manager: string, spec: object) => ({ manager, fieldsV1: { "f:spec": spec } });
const labelling = (manager: string) => ({
  manager,
  fieldsV1: { "f:metadata": { "f:labels": { ".": {}, "f:a": {} } } },
});
const cpu = { "f:containers": { 'k:{"name":"app"}': { "f:resources": { "f:requests": { "f:cpu": {} } } } } };
const tolerations = { "f:tolerations": {} };
const creator = owning("controller", { "f:dnsPolicy": {}, ...cpu, ...tolerations });

function editsFor(metadata: object, images = ["app"]): PodEdits {
  const pod = objectOf("v1", "Pod", "a", { metadata, spec: { containers: images.map((image) => ({ image })) } });
  markFieldOrigins(pod);
  return podEditsOf(pod);
}

Deno.test("a pod's managed fields tell the edits of kubectl from those of programs", () => {
  const cases: [object[], Partial<PodEdits>][] = [
    [[], {}],
    [[labelling("operator")], {}],
    [[labelling("kubectl-label"), owning("kubectl-patch", cpu)], { labels: ["a"], sizes: ["app/requests/cpu"] }],
    [[labelling("kubectl-label")], { labels: ["a"] }],
    [[owning("operator", tolerations)], { hasAddedTolerations: true }],
    [[owning("autoscaler", cpu)], { isResizedByProgram: true }],
  ];
  for (const [later, edits] of cases) {
    assert.deepEqual(editsFor({ managedFields: [creator, ...later] }), { ...none, ...edits });
  }
});

Deno.test("kubectl counts as a program if the pod has it as a sidecar", () => {
  const managedFields = [creator, owning("kubectl-patch", cpu), labelling("kubectl-label")];
  assert.deepEqual(editsFor({ managedFields }, ["app", "kubectl"]), { ...none, isResizedByProgram: true });
});

Deno.test("any edit is possible if the managed fields do not explain a pod's generation", () => {
  for (const managedFields of [undefined, [owning("kubectl-patch", cpu)], [creator, labelling("operator")]]) {
    assert.deepEqual(editsFor({ managedFields, generation: 1 }), none);
    assert.deepEqual(editsFor({ managedFields, generation: 2 }), { ...none, ...unknown });
  }
});

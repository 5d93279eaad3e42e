import assert from "node:assert/strict";
import { requesting, workload } from "../../../tests/kit/objects.ts";
import { valueHashesOf } from "../../input/value_hashes.ts";
import { withMetadata } from "../helm/testing.ts";
import { keepsPods } from "./template_changes.ts";

Deno.test("an equal template keeps the pods only if the status shows a finished rollout", () => {
  const cases: [replicas: number, status: object, boolean][] = [
    [2, { observedGeneration: 2, replicas: 2, updatedReplicas: 2 }, true],
    [2, { observedGeneration: 1, replicas: 2, updatedReplicas: 2 }, false],
    [2, { observedGeneration: 2, replicas: 2, updatedReplicas: 1 }, false],
    [2, { observedGeneration: 2 }, false],
    [0, { observedGeneration: 2 }, true],
    [0, { observedGeneration: 2, replicas: 1 }, false],
  ];
  const manifest = workload("Deployment", "a", 2, requesting(1, { volumes: [], nodeSelector: {} }));
  for (const [replicas, status, expected] of cases) {
    const before = { ...withMetadata(workload("Deployment", "a", replicas, requesting(1)), { generation: 2 }), status };
    assert.deepEqual(keepsPods(manifest, before, valueHashesOf(before)), expected, JSON.stringify(status));
  }
});

Deno.test("an empty struct changes a template, since the API stores it", () => {
  const status = { observedGeneration: 1, replicas: 1, updatedReplicas: 1 };
  const before = { ...workload("Deployment", "a", 1, requesting(1)), status };
  const manifest = workload("Deployment", "a", 1, requesting(1, { affinity: {} }));
  assert.equal(keepsPods(manifest, before, valueHashesOf(before)), false);
});

import assert from "node:assert/strict";
import { objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { valueHashesOf } from "../../input/value_hashes.ts";
import { asHook, withMetadata } from "../helm/testing.ts";
import { keepsBarePod, keepsPendingPod, keepsPods } from "./template_changes.ts";

Deno.test("a bare pod stays if it runs, and has the items of its manifest in their order", () => {
  const podOf = (keys: string) =>
    objectOf("v1", "Pod", "a", { spec: requesting(1, { tolerations: [...keys].map((key) => ({ key })) }) });
  const present = podOf("abc");
  assert.deepEqual(["", "ac", "ca", "aa", "ad"].filter((keys) => keepsBarePod(podOf(keys), present)), ["", "ac"]);
  const finished = { ...present, status: { phase: "Succeeded" } };
  assert.deepEqual(keepsBarePod(present, finished), false);
  assert.deepEqual(keepsBarePod(present, withMetadata(present, { deletionTimestamp: "2026-01-01T00:00:00Z" })), false);
  assert.deepEqual(keepsBarePod(asHook(present), present), false);
});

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

Deno.test("an ordered StatefulSet keeps a pending pod only within its replicas", () => {
  const set = workload("StatefulSet", "db", 2, requesting(1));
  assert.deepEqual(podsOf("StatefulSet", "db", ["", "", ""], requesting(1)).map((pod) => keepsPendingPod(set, pod)), [
    true,
    true,
    false,
  ]);
});

import assert from "node:assert/strict";
import { requesting, workload } from "../../tests/kit/objects.ts";
import { needsMore, newPodsOf } from "./new_pods.ts";

Deno.test("newPodsOf() numbers a StatefulSet's pods and claims from its first ordinal, and other pods from 1", () => {
  const namesOf = (kind: string, more: object = {}) => {
    const spec = requesting(1, { volumes: [{ name: "tmp", ephemeral: { volumeClaimTemplate: { spec: {} } } }] });
    const { pods, claims } = newPodsOf(workload(kind, "a", 2, spec, more), []);
    return [...pods, ...claims].map(({ metadata }) => metadata?.name).join(" ");
  };
  assert.equal(namesOf("Deployment"), "a-new-1 a-new-2 a-new-1-tmp a-new-2-tmp");
  const more = { ordinals: { start: 5 }, volumeClaimTemplates: [{ metadata: { name: "d" }, spec: {} }] };
  assert.equal(namesOf("StatefulSet", more), "a-5 a-6 d-a-5 d-a-6 a-5-tmp a-6-tmp");
});

Deno.test("needsMore() holds for a larger request or another node selector", () => {
  const nodeSelector = { a: "1", b: "1" };
  const needs = (cpu: number, next: Record<string, string>) =>
    needsMore({ spec: requesting(cpu, { nodeSelector: next }) }, { spec: requesting(2, { nodeSelector }) });
  assert.deepEqual([1, 2, 3].map((cpu) => needs(cpu, nodeSelector)), [false, false, true]);
  assert.deepEqual([needs(2, { a: "1" }), needs(2, { a: "1", b: "2" })], [false, true]);
});

import assert from "node:assert/strict";
import type { Node, Pod } from "../../api/gen/types.ts";
import { victimsFor } from "./preemption.ts";

const node: Node = { status: { allocatable: { cpu: "4", memory: "4Gi", pods: "5" } } };

function podOf(name: string, cpu: string | null, more: { limited?: boolean; priority?: number } = {}): Pod {
  const requests = cpu === null ? {} : { cpu, memory: "1Mi" };
  const resources = { requests, ...(more.limited ? { limits: requests } : {}) };
  return { metadata: { name }, spec: { priority: more.priority ?? 0, containers: [{ name: "c", resources }] } };
}

function namesOf(pods: readonly Pod[] | null): (string | undefined)[] | null {
  return pods?.map(({ metadata }) => metadata?.name) ?? null;
}

const critical = podOf("critical", "1", { priority: 2_000_000_000 });

Deno.test("victimsFor() preempts the smallest sufficient set of pods for a critical pod, and Guaranteed pods last", () => {
  const others = [podOf("idle", null), podOf("small", "500m"), podOf("fits", "1"), podOf("large", "1500m")];
  const full = [...others, podOf("safe", "1", { limited: true })];
  assert.deepEqual(namesOf(victimsFor(critical, others, node)), []);
  assert.deepEqual(namesOf(victimsFor(critical, full, node)), ["fits"], "its place and its CPU are enough");
  const guaranteed = [podOf("a", "1", { limited: true }), podOf("b", "3", { limited: true })];
  assert.deepEqual(namesOf(victimsFor(critical, guaranteed, node)), ["a"]);
});

Deno.test("victimsFor() never preempts critical pods, and returns null if preempting all others frees too little", () => {
  assert.equal(victimsFor(critical, [podOf("x", "4", { priority: 2_000_000_000 })], node), null);
  assert.equal(victimsFor(podOf("p", "5", { priority: 2_000_000_000 }), [podOf("x", "4")], node), null);
});

import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { must } from "../../base/assert.ts";
import type { Health, MemberReport } from "../types.ts";
import { aggregateStatus, type AggregationInput } from "./aggregate.ts";
import { builtInKinds } from "./kinds.ts";

function report(replicas: number, health: Health, share = 2): MemberReport {
  const status = { replicas, updatedReplicas: replicas, readyReplicas: replicas, availableReplicas: replicas };
  return { clusterName: "any", applied: true, isTarget: share > 0, share, health, status };
}

/** The observed generation and the ready replicas of a Deployment that is at generation 2. */
function summed(
  reports: MemberReport[],
  more: Partial<AggregationInput> = {},
  labels: Record<string, string> = {},
): unknown[] {
  const template = { metadata: { generation: 2, labels }, status: { observedGeneration: 1 } };
  const kind = must(builtInKinds.get("apps/Deployment"), "it is built in");
  const status = aggregateStatus({ kind, template, reports, isDivided: true, isScheduled: true, now: 0, ...more });
  return [status?.["observedGeneration"], status?.["readyReplicas"]];
}

Deno.test("aggregateStatus() advances observedGeneration only after every member cluster has observed the new generation", () => {
  deepEqual(summed([report(2, "Healthy"), report(2, "Unknown")]), [1, 4]);
  deepEqual(summed([report(2, "Healthy"), report(1, "Unhealthy")]), [2, 3]);
  deepEqual(summed([report(2, "Healthy"), report(2, "Healthy")], { isScheduled: false }), [1, 4]);
});

Deno.test("aggregateStatus() does not report a rollout as done when one member cluster's surplus hides another's shortfall", () => {
  deepEqual(summed([report(2, "Healthy"), report(0, "Unhealthy")], { isDivided: false }), [1, 2]);
  deepEqual(summed([report(2, "Healthy"), report(0, "Unhealthy"), report(2, "Healthy", 0)]), [1, 4]);
});

Deno.test("aggregateStatus() sums the replicas of a workload duplicated across clusters, except for Helm-managed ones", () => {
  const both = [report(2, "Healthy"), report(2, "Healthy")];
  deepEqual(summed(both, { isDivided: false }), [2, 4]);
  deepEqual(summed(both, { isDivided: false }, { "app.kubernetes.io/managed-by": "Helm" }), [2, 2]);
});

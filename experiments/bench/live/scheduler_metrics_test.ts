import assert from "node:assert/strict";
import fc from "fast-check";
import { stepsBetween, totalsIn } from "./scheduler_metrics.ts";

/** Returns the samples that kube-scheduler 1.34 would have after this many equal pods. */
function metricsAfter(pods: number): string {
  const point = (name: string, seconds: number) =>
    `scheduler_framework_extension_point_duration_seconds_sum{extension_point="${name}",profile="default-scheduler",status="Success"} ${
      seconds * pods
    }`;
  return [
    "# TYPE scheduler_pod_scheduling_sli_duration_seconds histogram",
    `scheduler_pod_scheduling_sli_duration_seconds_bucket{attempts="1",le="+Inf"} ${pods}`,
    `scheduler_pod_scheduling_sli_duration_seconds_sum{attempts="1"} ${0.5 * pods}`,
    `scheduler_pod_scheduling_sli_duration_seconds_count{attempts="1"} ${pods}`,
    `scheduler_scheduling_attempt_duration_seconds_sum{profile="default-scheduler",result="scheduled"} ${0.25 * pods}`,
    `scheduler_scheduling_attempt_duration_seconds_sum{profile="default-scheduler",result="unschedulable"} ${pods}`,
    ...[
      point("PreFilter", 1 / 64),
      point("Filter", 3 / 64),
      point("PostFilter", 1),
      point("Score", 1 / 8),
      point("Bind", 1),
    ],
    "",
  ].join("\n");
}

Deno.test("stepsBetween() gives the means of the pods that kube-scheduler bound between two readings", () => {
  const count = fc.integer({ min: 1, max: 2 ** 30 });
  fc.assert(
    fc.property(count, count, (before, more) => {
      const steps = stepsBetween(totalsIn(metricsAfter(before)), totalsIn(metricsAfter(before + more)), more);
      assert.equal(stepsBetween(totalsIn(""), totalsIn(metricsAfter(more)), 2 * more + 2), null);
      assert.deepEqual(steps, { queue: 250, filter: 62.5, score: 125, extender: 0 });
    }),
    { seed: 1 },
  );
});

Deno.test("a response without those metrics gives no steps", () => {
  fc.assert(fc.property(fc.string(), (text) => stepsBetween(totalsIn(""), totalsIn(text), 1) === null), { seed: 1 });
});

import assert from "node:assert/strict";
import type {
  Pod,
  V2HorizontalPodAutoscalerBehavior,
  V2HorizontalPodAutoscalerSpec,
  V2MetricTarget,
} from "../../api/gen/types.ts";
import { formatTime } from "../../api/time.ts";
import { planScaling, type ScalingPlan } from "./autoscaler.ts";
import { applyScalingBehavior, type ScalingHistory, withScaleEvent } from "./autoscaler_behavior.ts";
import type { MetricReading } from "./autoscaler_metrics.ts";

const now = Date.UTC(2026, 0, 1);
const half = { type: "Utilization", averageUtilization: 50 };
const cpu = { type: "Resource", resource: { name: "cpu", target: half } };
const bounds = { scaleTargetRef: { kind: "Deployment", name: "web" }, maxReplicas: 100 };
const atOnce = { stabilizationWindowSeconds: 0, policies: [{ type: "Pods", value: 100, periodSeconds: 1 }] };

/** Millicores that a pod uses of the 100 it asks for; a `starting` one uses 900 and has only just become ready. */
type Use = number | "unmeasured" | "starting" | "Pending" | "Failed";

function plan(
  uses: readonly Use[],
  spec: Partial<V2HorizontalPodAutoscalerSpec> = {},
  ...more: MetricReading[]
): ScalingPlan {
  const pods = uses.map((use, i): Pod => {
    const startTime = formatTime(now - (use === "starting" ? 5_000 : 600_000));
    return {
      metadata: { name: `p${i}` },
      spec: { containers: [{ name: "c", resources: { requests: { cpu: "100m" } } }] },
      status: {
        phase: use === "Pending" || use === "Failed" ? use : "Running",
        startTime,
        conditions: [{ type: "Ready", status: "True", lastTransitionTime: startTime }],
      },
    };
  });
  const samples = uses.flatMap((use, i) =>
    use === "unmeasured" ? [] : [{ name: `p${i}`, milli: typeof use === "number" ? use : 900, since: now - 15_000 }]
  );
  return planScaling({
    spec: { ...bounds, metrics: [cpu], behavior: { scaleUp: atOnce, scaleDown: atOnce }, ...spec },
    namespace: "d",
    replicas: uses.length,
    presentReplicas: uses.length,
    measured: { pods, readings: [samples, ...more] },
    history: undefined,
  }, now);
}

Deno.test("planScaling() scales by the ratio of usage to target, and counts pods without valid metrics conservatively", () => {
  const cases: readonly (readonly [readonly Use[], number | undefined])[] = [
    [[100, 110], 5],
    [[10, 20, 30], 2],
    [[55, 55], undefined],
    [[56, 56], 3],
    [[200, "Failed"], 4],
    [[50, "starting"], undefined],
    [[80, "starting", "Pending"], undefined],
    [[300, "starting", "Pending"], 6],
    [[80, "unmeasured"], undefined],
    [[0, 0, 0, "unmeasured"], 2],
    [[40, "unmeasured"], undefined],
    [[], undefined],
  ];
  for (const [uses, wanted] of cases) assert.equal(plan(uses).rescale?.to, wanted, uses.join());
  const behavior = { scaleUp: { ...atOnce, tolerance: "10m" }, scaleDown: { ...atOnce, tolerance: "0.7" } };
  assert.deepEqual([[52, 52], [20, 20]].map((uses) => plan(uses, { behavior }).rescale?.to), [3, undefined]);
  assert.equal(plan([50], { minReplicas: 3 }).rescale?.why, "Current number of replicas below Spec.MinReplicas");
});

Deno.test("planScaling() follows the metric with the highest replica count, and only scales up while a metric is unreadable", () => {
  const beside = (target: V2MetricTarget) => ({
    metrics: [cpu, { type: "External", external: { metric: { name: "q" }, target } }],
  });
  const series = [30_000, 40_000].map((milli) => ({ name: "", milli, since: 0 }));
  const total = beside({ type: "Value", value: "10" });
  assert.deepEqual(plan([100, 100], total, series).rescale, {
    from: 2,
    to: 14,
    why: "external metric q(nil) above target",
  });
  assert.equal(plan([100, 100], beside({ type: "AverageValue", averageValue: "10" }), series).rescale?.to, 7);
  assert.equal(plan([100, 100], total, { problem: "down" }).rescale?.to, 4);
  const held = plan([1, 1], total, { problem: "down" });
  assert.deepEqual([held.rescale, held.verdicts.at(-1)?.reason], [undefined, "FailedGetExternalMetric"]);
  const memory = plan([1], { metrics: [{ type: "Resource", resource: { name: "memory", target: half } }] });
  assert.equal(
    memory.events[0]?.message,
    "failed to get memory utilization: missing request for memory in container c of Pod p0",
  );
});

Deno.test("applyScalingBehavior() honours stabilization windows and rate policies over successive rounds", () => {
  /** The size after each wish, half a minute apart. */
  function course(current: number, wishes: readonly number[], behavior?: V2HorizontalPodAutoscalerBehavior): number[] {
    let history: ScalingHistory = { recommendations: [{ at: 0, replicas: current }], changes: [] };
    return wishes.map((wanted, i) => {
      const next = applyScalingBehavior(
        { ...bounds, ...(behavior && { behavior }) },
        { current, wanted },
        history,
        i * 30_000,
      );
      history = withScaleEvent(next.history, next.replicas - current, i * 30_000);
      return current = next.replicas;
    });
  }
  assert.deepEqual(course(1, Array(6).fill(500)), [4, 8, 16, 32, 64, 100]);
  assert.deepEqual(course(9, Array(11).fill(0)).slice(-2), [9, 1]);
  const policies = [{ type: "Pods", value: 4, periodSeconds: 60 }, { type: "Percent", value: 10, periodSeconds: 60 }];
  const down = (selectPolicy: string) => course(80, [1, 1, 1], { scaleDown: { ...atOnce, policies, selectPolicy } });
  assert.deepEqual(["Max", "Min", "Disabled"].map(down), [[72, 72, 64], [76, 76, 72], [80, 80, 80]]);
  assert.deepEqual(course(2, [9, 5, 9, 9], { scaleUp: { ...atOnce, stabilizationWindowSeconds: 60 } }), [2, 2, 5, 9]);
});

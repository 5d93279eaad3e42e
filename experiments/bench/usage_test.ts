import { deepStrictEqual as equal } from "node:assert/strict";
import { type Demand, gpuModelLabel, nodeWith } from "../objects/shapes.ts";
import type { Gauge } from "./report/types.ts";
import { ClusterUsage } from "./usage.ts";

const demand = (fields: Partial<Demand>): Demand => ({ cpu: 0, memory: 0, gpuMilli: 0, models: null, ...fields });

function usageOf(sample: readonly Partial<Demand>[], pods = "110"): ClusterUsage {
  const usage = new ClusterUsage(sample.map(demand));
  usage.addNode(
    nodeWith("n", { cpu: 4_000, memory: 400, gpuMilli: 2_000, others: { pods } }, { [gpuModelLabel]: "T4" }),
  );
  return usage;
}

Deno.test("a gauge's mean is over time, and a DaemonSet's pod puts no node in use", () => {
  const usage = usageOf([]);
  const pod = demand({ cpu: 2_000 });
  usage.change(100, "n", demand({ isOverhead: true }), 1);
  usage.arrive(100, pod);
  usage.stopWaiting(110);
  usage.change(110, "n", pod, 1);
  usage.change(109, "n", pod, 1);
  usage.change(120, "n", pod, -1);
  usage.change(130, "n", pod, -1);
  usage.finish(140);
  const gauges: Gauge[] = ["pending", "nodes_in_use", "allocated_cpu", "arrived_cpu"];
  equal(gauges.map((gauge) => usage.summaryOf(gauge)), [
    { mean: 0.25, peak: 1, end: 0 },
    { mean: 0.5, peak: 1, end: 0 },
    { mean: 0.375, peak: 1, end: 0 },
    { mean: 0.5, peak: 0.5, end: 0.5 },
  ]);
  equal(usage.rows.map(([atMs]) => atMs), [100, 110, 120, 130, 140]);
});

Deno.test("free resources are stranded in the proportion of the workload's pods that could not use them", () => {
  // The running pod leaves a quarter of the CPU, half of the memory, one GPU and half of another.
  function strandedFor(sample: Partial<Demand>[], pods?: string): number[] {
    const usage = usageOf(sample, pods);
    usage.change(0, "n", demand({ cpu: 3_000, memory: 200, gpuMilli: 500 }), 1);
    usage.finish(0);
    return (["cpu", "memory", "gpu"] as const).map((name) => usage.summaryOf(`stranded_${name}`).mean);
  }
  equal(strandedFor([{ cpu: 1_000, memory: 200 }, { gpuMilli: 500, models: ["T4"] }]), [0, 0, 0]);
  equal(strandedFor([{ cpu: 1_001 }, { memory: 201 }, {}, {}]), [0.125, 0.25, 0]);
  equal(strandedFor([{ gpuMilli: 501 }, {}]), [0, 0, 0.25]);
  equal(strandedFor([{ gpuMilli: 2_000 }, { gpuMilli: 500, models: ["A100"] }]), [0.25, 0.5, 0.75]);
  equal(strandedFor([{}], "1"), [0.25, 0.5, 0]);
});

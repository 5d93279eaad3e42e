import type { Pod, PodAffinityTerm, PodSpec, Service } from "../../api/gen/types.ts";
import {
  benchmarkPod,
  type BenchWorkload,
  copiesOf,
  type WorkloadOperation,
} from "../../experiments/bench/input/workload.ts";
import { defaultNode } from "../../experiments/objects/shapes.ts";

const host = "kubernetes.io/hostname";
const zone = "topology.kubernetes.io/zone";

function pod(sort: string, spec: Partial<PodSpec>, cpu?: string): Pod {
  const plain = benchmarkPod(cpu);
  return { ...plain, metadata: { labels: { sort } }, spec: { ...plain.spec, ...spec } };
}

/** Returns a pod with one affinity or anti-affinity term that selects pods of its own kind. */
function podWithAffinity(kind: "podAffinity" | "podAntiAffinity", how: "must" | "rather", where: PodAffinityTerm): Pod {
  const sort = `${how}-${kind}`;
  const term = { ...where, labelSelector: { matchLabels: { sort } } };
  const rules = how === "must"
    ? { requiredDuringSchedulingIgnoredDuringExecution: [term] }
    : { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, podAffinityTerm: term }] };
  return pod(sort, { affinity: { [kind]: rules } });
}

function spread(whenUnsatisfiable: string): Pod {
  const labelSelector = { matchLabels: { sort: "spread" } };
  return pod("spread", {
    topologySpreadConstraints: [{ maxSkew: 1, topologyKey: zone, whenUnsatisfiable, labelSelector }],
  });
}

/** Returns workloads like scheduler_perf's, with its thresholds for 5,000 nodes. Pod counts scale with `nodes`. */
export function standardWorkloads(nodes: number): BenchWorkload[] {
  const namespace = "bench-0";
  const before = (share: number, template: Pod, more = {}): WorkloadOperation => ({
    opcode: "createPods",
    namespace,
    pods: copiesOf(template, Math.floor(share * nodes)),
    ...more,
  });
  const measured = (share: number, template: Pod) => before(share, template, { collectMetrics: true });
  const churn = (
    mode: "create" | "recreate",
    number: number,
    intervalMs: number,
    ...templates: object[]
  ): WorkloadOperation => ({ opcode: "churn", mode, number, namespace: "churn", intervalMs, templates });
  const workload = (
    name: string,
    threshold: number | undefined,
    ...operations: WorkloadOperation[]
  ): BenchWorkload => ({
    name,
    threshold,
    operations: [
      { opcode: "createNodes", count: nodes, template: () => defaultNode, labels: { [zone]: ["a", "b", "c"] } },
      ...operations,
    ],
  });
  const plain = benchmarkPod();
  const requiredAffinity = podWithAffinity("podAffinity", "must", { topologyKey: zone });
  const requiredAntiAffinity = podWithAffinity("podAntiAffinity", "must", { topologyKey: host });
  const preferredAffinity = podWithAffinity("podAffinity", "rather", { topologyKey: host });
  const preferredAntiAffinity = podWithAffinity("podAntiAffinity", "rather", { topologyKey: host });
  const labels = { team: "bench" };
  const apartInTeam = podWithAffinity("podAntiAffinity", "must", {
    topologyKey: host,
    namespaceSelector: { matchLabels: labels },
  });
  const tooLarge = pod("large", { priority: 10 }, "9");
  const hugeCapacity = { cpu: "10000", memory: "100Ti", pods: "90000" };
  const hugeNode = {
    ...defaultNode,
    metadata: { name: "bench-vast" },
    status: { ...defaultNode.status, capacity: hugeCapacity, allocatable: hugeCapacity },
  };
  const nodeSelectorTerms = [{
    matchFields: [{ key: "metadata.name", operator: "In", values: [hugeNode.metadata.name] }],
  }];
  const service: Service = {
    apiVersion: "v1",
    kind: "Service",
    spec: { clusterIP: "None", selector: { sort: "none" } },
  };
  return [
    workload("SchedulingBasic", 680, before(1, plain), measured(2, plain)),
    workload("SchedulingPodAffinity", 35, before(1, requiredAffinity), measured(1, requiredAffinity)),
    workload(
      "SchedulingPodAntiAffinity",
      60,
      before(1, plain),
      before(0.2, requiredAntiAffinity),
      measured(0.8, requiredAntiAffinity),
    ),
    workload(
      "SchedulingRequiredPodAntiAffinityWithNSSelector",
      24,
      { opcode: "createNamespaces", count: 2, prefix: "bench", labels },
      before(1, plain),
      before(0.2, apartInTeam, { namespace: "bench-1" }),
      measured(0.8, apartInTeam),
    ),
    workload("SchedulingPreferredPodAffinity", 90, before(1, preferredAffinity), measured(1, preferredAffinity)),
    workload(
      "SchedulingPreferredPodAntiAffinity",
      90,
      before(1, preferredAntiAffinity),
      measured(1, preferredAntiAffinity),
    ),
    workload(
      "MixedSchedulingBasePod",
      140,
      ...[plain, requiredAffinity, requiredAntiAffinity, preferredAffinity, preferredAntiAffinity].map((each) =>
        before(0.4, each)
      ),
      measured(1, plain),
    ),
    workload("TopologySpreading", 460, before(1, plain), measured(1, spread("DoNotSchedule"))),
    workload("PreferredTopologySpreading", 340, before(1, plain), measured(1, spread("ScheduleAnyway"))),
    workload(
      "SchedulingDaemonset",
      1_100,
      before(1, plain),
      { opcode: "createNodes", count: 2 * nodes, template: () => defaultNode },
      { opcode: "createNodes", count: 1, template: () => hugeNode },
      measured(
        2,
        pod("daemon", {
          affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
        }),
      ),
    ),
    workload("Unschedulable", 590, before(1, plain), churn("create", 0, 200, tooLarge), measured(2, plain)),
    workload(
      "SchedulingWithMixedChurn",
      710,
      before(1, plain),
      churn("recreate", 1, 1_000, defaultNode, tooLarge, service),
      measured(2, plain),
    ),
    workload(
      "SchedulingWhileGated",
      910,
      before(2, pod("gated", { schedulingGates: [{ name: "example.com/never" }] }), { skipWaitToCompletion: true }),
      measured(2, plain),
    ),
    workload(
      "PreemptionBasic",
      undefined,
      before(4, pod("weak", { terminationGracePeriodSeconds: 0 }, "900m")),
      measured(1, pod("strong", { priority: 10 }, "3")),
    ),
  ];
}

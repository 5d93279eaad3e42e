import assert from "node:assert/strict";
import type { Node, Pod, PodSpec, Taint } from "../../api/gen/types.ts";
import { getPath, items } from "../../api/json_value.ts";
import { silentLog } from "../../apiserver/testing.ts";
import { createRestClient } from "../../client/mod.ts";
import {
  type AutoscalerInput,
  type AutoscalerPlan,
  planAutoscaling,
  toBeDeletedTaint,
  unneededTaint,
} from "../../controllers/cloud/core/round.ts";
import { savedNodeTemplate, writeStatus } from "../../controllers/cloud/core/status.ts";
import { testRandom, VirtualTime } from "../../platform/testing.ts";
import { startSimulator } from "../../scheduler/mod.ts";

const time = new VirtualTime();
const timers = { scanMs: 1_000, unneededMs: 10_000, patienceMs: 60_000 };
const template = { labels: { "kubernetes.io/os": "linux" }, allocatable: { cpu: "1", memory: "1Gi", pods: "110" } };
const machines = Array.from(
  { length: 200 },
  (_, i) => ({ name: `n${i}`, providerId: "", type: "t", region: "r", zone: `z${i % 2}` }),
);
/** No pod here needs what the API would tell of volumes and the like. */
const client = createRestClient(() => new Promise(() => {}), { encoding: "json", userAgent: "test" });
const trials = startSimulator({ client, clock: time, timers: time, random: testRandom(1), log: silentLog });

function node(name: string, taint?: Taint, sinceSeconds = 0): Node {
  return {
    metadata: { name, labels: { "kubernetes.io/hostname": name } },
    spec: { taints: taint === undefined ? [] : [{ ...taint, value: `${time.now() / 1_000 - sinceSeconds}` }] },
    status: { allocatable: template.allocatable, conditions: [{ type: "Ready", status: "True" }] },
  };
}

function pods(count: number, cpu: string, spec: Partial<PodSpec> = {}, metadata: Pod["metadata"] = {}): Pod[] {
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: "r", uid: cpu, controller: true }];
  return Array.from({ length: count }, (_, i) => ({
    metadata: { name: "p", namespace: "d", uid: `${cpu} ${spec.nodeName} ${i}`, ownerReferences, ...metadata },
    spec: { containers: [{ name: "c", resources: { requests: { cpu } } }], ...spec },
    status: { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] },
  }));
}

function plan(
  view: Partial<AutoscalerInput>,
  { size = view.nodes?.length ?? 0, min = 0, max = 200, fit = trials.begin() } = {},
): AutoscalerPlan {
  const pool = { min, max, template, instances: machines.slice(0, size), vacancies: machines.slice(size) };
  const usual = { pool, nodes: [], pods: [], daemonSets: [], budgetsOf: () => [], missedForMs: () => 0 };
  return planAutoscaling({ ...usual, ...view }, fit, timers, time.now());
}

/** `node taint` for each change of taints. */
function marks({ actions }: AutoscalerPlan): string[] {
  return actions.flatMap((it) =>
    it.kind === "patch"
      ? `${it.object.metadata?.name} ${
        items(getPath(it.patch, "spec", "taints")).map((taint) => getPath(taint, "key"))
      }`
      : []
  );
}

Deno.test("planAutoscaling() packs Pending pods beside DaemonSet pods by the scheduler's filters, and counts upcoming nodes", () => {
  const mixed = [...pods(3, "300m"), ...pods(3, "700m")];
  assert.deepEqual(plan({ pods: mixed }).growth.added, ["n0", "n1", "n2"]);
  assert.deepEqual(plan({ pods: mixed }, { size: 2 }).growth.added, ["n2"]);
  const daemonSets = pods(1, "100m").map((template) => ({ metadata: { uid: "ds" }, spec: { selector: {}, template } }));
  assert.equal(plan({ pods: mixed, daemonSets }).growth.added.length, 4);
  const podAntiAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector: {}, topologyKey: "kubernetes.io/hostname" }],
  };
  const apart = pods(2, "1m", { affinity: { podAntiAffinity }, nodeSelector: { "topology.kubernetes.io/zone": "z1" } });
  assert.deepEqual(plan({ pods: apart }).growth.added, ["n1", "n3"]);
  assert.deepEqual(plan({}, { size: 1, min: 2 }).growth.added, ["n1"]);
  assert.deepEqual(plan({ missedForMs: () => timers.patienceMs }, { size: 1 }).removed, ["n0"]);
});

Deno.test("planAutoscaling() adds nothing for a pod that is too large, expendable or beyond the maximum", () => {
  const { added, refused } =
    plan({ pods: [...pods(1, "2"), ...pods(2, "1"), ...pods(1, "1m", { priority: -11 })] }, { max: 1 }).growth;
  assert.deepEqual([added, [...refused.values()]], [["n0"], ["2 Insufficient cpu", "1 max node group size reached"]]);
});

Deno.test("planAutoscaling() does not try each of 5,000 pods on each of 100 nodes", () => {
  const trial = trials.begin();
  let tries = 0;
  function filterRunner(pod: Readonly<Pod>) {
    const objections = trial.filterRunner(pod);
    return (name: string) => (tries++, objections(name));
  }
  const { helped, refused } = plan({ pods: pods(5_000, "40m") }, { max: 100, fit: { ...trial, filterRunner } }).growth;
  assert.deepEqual([helped.length, refused.size], [2_500, 2_500]);
  assert.ok(tries < 10_000, `${tries} tries`);
});

Deno.test("planAutoscaling() keeps a node for each of upstream's reasons that block scale-down", () => {
  const stateOf = (own: Pod[], more: Partial<AutoscalerInput> = {}) =>
    plan({ nodes: [node("n0"), node("n1")], pods: [...pods(1, "600m", { nodeName: "n0" }), ...own], ...more })
      .states["n1"] ?? "";
  const here = { nodeName: "n1" };
  const scratch = { ...here, volumes: [{ name: "v", emptyDir: {} }] };
  const saying = (key: string, value: string) => ({
    annotations: { [`cluster-autoscaler.kubernetes.io/${key}`]: value },
  });
  assert.equal(stateOf(pods(2, "200m", here)), "unneeded");
  assert.match(stateOf(pods(3, "150m", here)), /fits nowhere else/);
  assert.match(stateOf(pods(1, "500m", here)), /half/);
  assert.match(stateOf(pods(1, "1m", here, { ownerReferences: [] })), /not replicated/);
  assert.match(stateOf(pods(1, "1m", here, saying("safe-to-evict", "false"))), /not safe/);
  assert.match(stateOf(pods(1, "1m", scratch)), /local storage/);
  assert.equal(stateOf(pods(1, "1m", scratch, saying("safe-to-evict", "true"))), "unneeded");
  assert.equal(stateOf(pods(1, "1m", scratch, saying("safe-to-evict-local-volumes", "u,v"))), "unneeded");
  assert.match(stateOf(pods(1, "1m", here), { budgetsOf: () => [{ spec: { selector: {} } }] }), /budget/);
  const pinned = { ...node("n1"), metadata: { name: "n1", ...saying("scale-down-disabled", "true") } };
  assert.match(stateOf([], { nodes: [node("n0"), pinned] }), /disabled/);
});

Deno.test("the cluster autoscaler taints one of two underused nodes for scale-down, waits, then drains it or gives up", () => {
  const both = ["n0", "n1"].flatMap((nodeName) => pods(1, "100m", { nodeName }));
  const after = (taint?: Taint, seconds = 0, left = both) =>
    plan({ nodes: [node("n0"), node("n1", taint, seconds)], pods: left });
  assert.deepEqual(marks(after()), [`n1 ${unneededTaint.key}`]);
  assert.deepEqual(marks(after(unneededTaint, 9)), []);
  assert.deepEqual(marks(after(unneededTaint, 10)), [`n1 ${toBeDeletedTaint.key}`]);
  assert.deepEqual([after(toBeDeletedTaint).evicted, after(toBeDeletedTaint).removed], [both.slice(1), []]);
  assert.deepEqual(after(toBeDeletedTaint, 1, both.slice(0, 1)).removed, ["n1"]);
  assert.deepEqual(marks(after(toBeDeletedTaint, 60)), ["n1 "]);
});

Deno.test("the cluster autoscaler reads its node template back from its status ConfigMap, and ignores corrupted data", () => {
  const [written] = writeStatus(undefined, { min: 0, max: 1, instances: [], vacancies: [], template }, {});
  assert.ok(written?.kind === "create");
  assert.deepEqual(savedNodeTemplate(written.object), template);
  assert.equal(savedNodeTemplate({ data: { allocatable: "pods: many" } }), undefined);
});

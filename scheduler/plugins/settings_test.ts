import assert from "node:assert/strict";
import { explain } from "../core/explanation.ts";
import { podInfo } from "../core/node_info.ts";
import { Snapshot } from "../core/snapshot.ts";
import type { VolumeNeeds } from "../core/volume_needs.ts";
import { node, pod } from "../testing.ts";
import { profileOf, type ProfileSettings } from "./settings.ts";

const zone = "topology.kubernetes.io/zone";

/**
 * Evaluates a pod that takes three quarters of a node's CPU and a quarter of its memory. Node `a` has its image, and
 * `b` a user of its claim.
 */
function verdicts(settings: Omit<ProfileSettings, "schedulerName">, volumes: Partial<VolumeNeeds> = {}) {
  const snapshot = new Snapshot();
  const a = node("a", { labels: { [zone]: "z1" } });
  snapshot.setNode({ ...a, status: { ...a.status, images: [{ names: ["i:latest"], sizeBytes: 500 * 2 ** 20 }] } });
  snapshot.setNode(node("b", { unschedulable: true }));
  snapshot.setPod({ ...podInfo(pod("user")), claims: ["default/data"] }, "b");
  const wanted = {
    ...podInfo(pod("p", { requests: { cpu: "3", memory: "2Gi" } })),
    volumes: { reason: null, bound: [], unbound: [], exclusive: [], ...volumes },
  };
  const { fitting, refusing } = explain(profileOf({ schedulerName: "s", ...settings }), snapshot, wanted);
  return {
    scores: fitting[0]?.scores,
    refused: refusing.map(({ nodes, objections }) => `${nodes} ${objections.map(({ plugin }) => plugin)}`),
  };
}

Deno.test("a scheduler profile's NodeResourcesFit scores follow its configured strategy, resources and weight", () => {
  const resources = [{ name: "cpu", weight: 3 }, { name: "memory", weight: 1 }, { name: "example.com/gpu", weight: 9 }];
  const shape = [{ utilization: 0, score: 10 }, { utilization: 50, score: 4 }];
  const scores = (["LeastAllocated", "MostAllocated", "RequestedToCapacityRatio"] as const)
    .map((type) =>
      verdicts({ weights: { NodeResourcesFit: 10 }, args: { scoringStrategy: { type, resources, shape } } }).scores
        ?.NodeResourcesFit
    );
  assert.deepEqual(scores, [370, 620, 480]);
});

Deno.test("a scheduler profile omits disabled plugins, and adds the profile's node affinity to every pod's", () => {
  assert.deepEqual(verdicts({ off: { filter: ["NodeUnschedulable"] } }).refused, []);
  const nodeSelectorTerms = [{ matchExpressions: [{ key: zone, operator: "DoesNotExist" }] }];
  const addedAffinity = { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
  assert.deepEqual(verdicts({ args: { addedAffinity } }).refused, ["a NodeAffinity", "b NodeUnschedulable"]);
});

Deno.test("the default profile scores ImageLocality by image spread, and applies VolumeZone and VolumeRestrictions", () => {
  assert.equal(verdicts({}).scores?.ImageLocality, 23); // (500 / 2 - 23) / (1000 - 23)
  const inZones = (zones: string) => verdicts({}, { bound: [{ metadata: { labels: { [zone]: zones } } }] }).refused;
  assert.deepEqual([inZones("z2__z1"), inZones("z2")], [["b NodeUnschedulable"], [
    "a VolumeZone",
    "b NodeUnschedulable",
  ]]);
  assert.deepEqual(verdicts({}, { exclusive: ["default/data"] }).refused, [
    "a VolumeRestrictions",
    "b NodeUnschedulable,VolumeRestrictions",
  ]);
});

import assert from "node:assert/strict";
import { zoneLabel } from "../../../cluster/model/mod.ts";
import { deployment, objectOf } from "../../../tests/kit/objects.ts";
import { requestOf } from "../testing.ts";
import { replaceNamesOfStep, withNodePools } from "./node_pools.ts";

const request = await requestOf();
const selecting = (nodeSelector: object) => deployment("web", { nodeSelector });

function volumeOn(...matchExpressions: object[]): object {
  const required = { nodeSelectorTerms: [{ matchExpressions }] };
  return objectOf("v1", "PersistentVolume", "a", { spec: { nodeAffinity: { required } } });
}

Deno.test("withNodePools() joins selectors that agree, and adds workers for one that does not", () => {
  const pooled = withNodePools(request, [{ pool: "a" }, { disk: "ssd" }, { pool: "b" }].map(selecting));
  const first = { pool: "a", disk: "ssd" };
  const second = { pool: "b" };
  assert.deepEqual(pooled.request.nodes?.map(({ labels }) => labels), [first, first, second, second]);
  assert.match(pooled.assumptions[2]?.assumed ?? "", /worker-3 to worker-4 get the labels pool=b/);
});

Deno.test("withNodePools() satisfies each operator, and sets no label that the kubelet owns", () => {
  const terms = ["In", "NotIn", "Gt", "Lt"].map((operator) => ({ key: operator, operator, values: ["5"] }));
  assert.deepEqual(withNodePools(request, [volumeOn(...terms)]).request.nodes?.[0]?.labels, {
    In: "5",
    Gt: "6",
    Lt: "4",
  });
  assert.deepEqual(withNodePools(request, [selecting({ "kubernetes.io/os": "windows" })]), {
    request,
    assumptions: [],
  });
});

Deno.test("withNodePools() replaces foreign nodes and zones, unless a list also has one of this cluster", () => {
  const inZones = (...values: string[]) => volumeOn({ key: zoneLabel, operator: "In", values });
  const objects = [deployment("web", { nodeName: "x" }), inZones("east"), inZones("west"), inZones("east", "zone-b")];
  withNodePools(request, objects);
  assert.deepEqual(objects, [
    deployment("web", { nodeName: "worker-1" }),
    inZones("zone-a"),
    inZones("zone-b"),
    inZones("east", "zone-b"),
  ]);
});

Deno.test("replaceNamesOfStep() replaces only the names that the manifests have", () => {
  const inZone = (zone: string) => selecting({ [zoneLabel]: zone });
  const objects = ["west", "north"].map(inZone);
  replaceNamesOfStep(request, ["east", "west"].map(inZone), objects);
  assert.deepEqual(objects, ["zone-b", "north"].map(inZone));
});

Deno.test("a cluster with hollow nodes gets neither pools nor replaced names", () => {
  const hollow = { ...request, hollowNodes: 1 };
  const objects = [selecting({ pool: "a", [zoneLabel]: "east" })];
  assert.deepEqual(withNodePools(hollow, objects), { request: hollow, assumptions: [] });
  assert.deepEqual(replaceNamesOfStep(hollow, objects, objects), []);
});

Deno.test("a workload in one zone gets its pool, and the first pool stays plain for one that avoids the label", () => {
  const objects = [
    volumeOn({ key: "pool", operator: "DoesNotExist" }),
    selecting({ pool: "a", [zoneLabel]: "zone-b" }),
  ];
  const { nodes } = withNodePools(request, objects).request;
  assert.deepEqual(nodes?.map(({ labels }) => labels["pool"]), [undefined, undefined, "a", "a"]);
  assert.ok(nodes?.every(({ labels }) => !(zoneLabel in labels)));
});

import assert from "node:assert/strict";
import { podsOf, requesting } from "../../tests/kit/objects.ts";
import { demandOf, gpuMilliIn, gpuMilliResource, gpuResource, podWith, totalOf, usableGpuMilli } from "./shapes.ts";

const nothing = { cpu: 0, memory: 0, gpuMilli: 0 };

Deno.test("podWith() requests only what is above 0, and whole GPUs only from one on", () => {
  const requests = (amounts: object) => podWith({ ...nothing, ...amounts }).spec?.containers[0]?.resources?.requests;
  assert.deepEqual(requests({}), {});
  assert.deepEqual(requests({ cpu: 1, memory: 2 }), { cpu: "1m", memory: "2" });
  assert.deepEqual(requests({ gpuMilli: 999 }), { [gpuMilliResource]: "999" });
  assert.deepEqual(requests({ gpuMilli: 1_000 }), { [gpuMilliResource]: "1000", [gpuResource]: "1" });
});

Deno.test("demandOf() reads back the amounts and models of podWith()", () => {
  const amounts = { cpu: 500, memory: 1_024, gpuMilli: 2_000 };
  assert.deepEqual(demandOf(podWith(amounts, { models: ["A"] })), { ...amounts, models: ["A"], isOverhead: false });
  assert.equal(demandOf(podWith(amounts, { models: [] })).models, null);
});

Deno.test("demandOf() takes neither an excluded model nor another label for a model", () => {
  for (const change of [{ operator: "NotIn" }, { key: "zone" }]) {
    const pod = podWith(nothing, { models: ["A"] });
    const required = pod.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
    Object.assign(required?.nodeSelectorTerms[0]?.matchExpressions?.[0] ?? {}, change);
    assert.equal(demandOf(pod).models, null);
  }
});

Deno.test("demandOf() counts the pods of DaemonSets and of nodes as overhead", () => {
  const pods = ["DaemonSet", "Node", "StatefulSet"].flatMap((kind) => podsOf(kind, "a", ["n0"], requesting(1)));
  assert.deepEqual(pods.map((pod) => demandOf(pod).isOverhead), [true, true, false]);
});

Deno.test("gpuMilliIn() takes the larger of the whole GPUs and the thousandths", () => {
  const milliIn = (amounts: Record<string, number>) => gpuMilliIn(new Map(Object.entries(amounts)));
  assert.equal(milliIn({ [gpuResource]: 2, [gpuMilliResource]: 500 }), 2_000);
  assert.equal(milliIn({ [gpuMilliResource]: 2_500, [gpuResource]: 2 }), 2_500);
  assert.equal(milliIn({ "example.com/fpga": 3 }), 0);
});

Deno.test("usableGpuMilli() counts only the devices that could serve a request", () => {
  const free = { whole: 2, shares: [300, 500] };
  assert.equal(totalOf(free), 2_800);
  const usable = [300, 301, 500, 501, 1_000, 2_000, 3_000].map((milli) => usableGpuMilli(free, milli));
  assert.deepEqual(usable, [2_800, 2_500, 2_500, 2_000, 2_000, 2_000, 0]);
});

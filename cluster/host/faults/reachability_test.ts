import assert from "node:assert/strict";
import { impairedComponents } from "./reachability.ts";
import { noFaults } from "./table.ts";

Deno.test("the kubelet of a partitioned zone counts as affected by the fault, although it reaches its own zone's apiserver", () => {
  const zones = [0, 1, 2].map((i) => [`store-${i}`, `apiserver-${i}`, `kubelet-worker-${i + 1}`]);
  const [cutOff = [], ...others] = zones;
  const cut = { owner: "user", cut: true, delayMs: 0, jitterMs: 0, lossRate: 0 };
  const links = cutOff.flatMap((a) =>
    others.flat().flatMap((b) => [{ ...cut, from: a, to: b }, { ...cut, from: b, to: a }])
  );
  const impaired = impairedComponents({ ...noFaults, links }, zones.flat().map((name) => ({ name })));
  assert.deepEqual([...impaired].filter((name) => name.startsWith("kubelet")), ["kubelet-worker-1"]);
});

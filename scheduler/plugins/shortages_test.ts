import assert from "node:assert/strict";
import { podInfo } from "../core/node_info.ts";
import { Snapshot } from "../core/snapshot.ts";
import { node, pod } from "../testing.ts";
import { insufficientResources, shortageBits, shortageBitsWithNominated, shortageReasons } from "./shortages.ts";

Deno.test("every way to find shortages accepts exactly what is free, and names a resource that exceeds it", () => {
  for (const resource of ["cpu", "memory", "ephemeral-storage", "example.com/gpu"]) {
    const snapshot = new Snapshot();
    snapshot.setNode(node("n", { allocatable: { [resource]: "3", pods: "2" } }));
    snapshot.setPod(podInfo(pod("running", { requests: { [resource]: "1" } })), "n");
    const info = snapshot.node("n") ?? assert.fail();
    for (const [amount, expected] of Object.entries({ 2: [], 3: [`Insufficient ${resource}`] })) {
      const asking = podInfo(pod("asking", { requests: { [resource]: amount } }));
      assert.deepEqual(insufficientResources(asking, info.allocatable, info.used, 1), expected);
      assert.deepEqual(shortageReasons(shortageBits(asking, info), asking), expected);
      const bits = shortageBitsWithNominated(asking, snapshot.headroomOf(asking), info.index);
      assert.deepEqual(shortageReasons(bits, asking), resource === "example.com/gpu" ? [] : expected);
    }
  }
});

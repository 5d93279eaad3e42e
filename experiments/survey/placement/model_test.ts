import assert from "node:assert/strict";
import { node } from "../../../tests/kit/objects.ts";
import { unreachable } from "../../model/placement/hung_nodes.ts";
import { app, disk, fixture, withDisk } from "../testing.ts";
import { pendingMax } from "./model.ts";

Deno.test("ClusterModel counts only the pods that are ready now, on ready nodes", async () => {
  const web = await fixture([node("n0"), unreachable(node("n1")), app({ on: ["n0", "n1", "", "n0"], unready: 1 })]);
  assert.deepEqual(web.scene.hostsOf(web.workload), ["n0"]);
  assert.equal(web.model.podsOf(web.workload).length, 4);
});

Deno.test("ClusterModel takes a volume for a disk unless it is shared, or in use on several nodes", async () => {
  const users = async (on: string[], mode?: string) => {
    const { model } = await fixture([app({ ...withDisk, on }), disk(mode)]);
    return [...model.ready].filter((pod) => model.disks.has(pod)).length;
  };
  assert.equal(await users(["n0", "n0"]), 2);
  assert.equal(await users(["n0", "n1"]), 0);
  assert.equal(await users(["n0"], "ReadWriteMany"), 0);
});

Deno.test("ClusterModel keeps the pending pods of the highest priority", async () => {
  const pending = (name: string, count: number, priority: number) =>
    app({ name, on: Array(count).fill(""), cpu: 9, pod: { priority } });
  const { model } = await fixture([pending("low", 1, 0), pending("high", pendingMax, 1)]);
  assert.deepEqual(model.simulation.pods.filter(({ state }) => state === "gone").map(({ pod }) => pod.metadata?.name), [
    "low-0",
  ]);
});

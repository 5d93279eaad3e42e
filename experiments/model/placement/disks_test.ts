import assert from "node:assert/strict";
import { app, budget, disk, fixture, lossOf, type Objects, withDisk } from "../../survey/testing.ts";

/** Drains n0, and returns what keeps pods from starting and why evictions are refused. */
async function drained(...objects: Objects): Promise<string[]> {
  const evidence = Object.values(await (await fixture(objects)).place(lossOf("drain")));
  return [
    ...evidence.flatMap(({ obstacle }) => obstacle?.kind ?? []),
    ...evidence.flatMap(({ refusals }) => refusals).map(({ reason }) => reason),
  ];
}

Deno.test("a budget keeps the pod that holds the disk for which a replacement waits", async () => {
  const web = app({ ...withDisk, on: ["n0", "n0"] });
  assert.deepEqual(await drained(web, budget(), disk()), ["attachment", "awaits replacement"]);
  assert.deepEqual(await drained(web, budget(), disk("ReadWriteMany")), []);
});

Deno.test("two workloads under one budget block a drain only if they share the disk", async () => {
  const shape = { on: ["n0"], labels: { part: "shop" } };
  const common = [
    app({ ...shape, ...withDisk }),
    budget({ minAvailable: 1, selector: { matchLabels: shape.labels } }),
    disk(),
  ];
  const worker = { ...shape, name: "worker" };
  assert.deepEqual(await drained(...common, app({ ...worker, ...withDisk })), ["attachment", "awaits replacement"]);
  assert.deepEqual(await drained(...common, app(worker)), []);
});

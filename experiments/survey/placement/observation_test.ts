import assert from "node:assert/strict";
import { apart, node, zonedNodes } from "../../../tests/kit/objects.ts";
import { hostLabel, zoneLabel } from "../../objects/shapes.ts";
import type { Evidence } from "../evidence.ts";
import {
  app,
  type AppShape,
  disk,
  fixture,
  lossOf,
  type Objects,
  podNameLabel,
  quorum,
  service,
  threeNodes,
  withDisk,
} from "../testing.ts";

async function lose(...objects: Objects): Promise<Record<string, Evidence>> {
  return await (await fixture(objects)).place();
}

Deno.test("Observation names what keeps a pod from returning, while its Node exists and once that is deleted", async () => {
  const endings = async (shape: AppShape, ...more: Objects) =>
    Object.values(await lose(app({ on: ["n0"], ...shape }), ...more)).flatMap((each) => [each, each.ifDeleted]).map((
      each,
    ) => each?.obstacle?.kind ?? each?.after);
  assert.deepEqual(await endings({}), [1, 1]);
  assert.deepEqual(await endings({ cpu: 5, on: threeNodes }), ["room", "room"]);
  assert.deepEqual(await endings({ kind: "StatefulSet" }), ["terminating", 1]);
  assert.deepEqual(await endings({ kind: "DaemonSet" }), ["own node", "own node"]);
  assert.deepEqual(await endings({ kind: "Pod" }), ["no controller", "no controller"]);
  assert.deepEqual(await endings({ pod: { tolerations: [{ operator: "Exists" }] } }), ["toleration", 1]);
  assert.deepEqual(await endings({ pod: { nodeSelector: { [zoneLabel]: "a" } } }), ["no node", "no node"]);
  assert.deepEqual(await endings({ on: threeNodes, pod: apart("web", hostLabel) }), ["exclusion", "exclusion"]);
  assert.deepEqual(await endings(withDisk, disk()), ["attachment", 1]);
  const required = { nodeSelectorTerms: [{ matchExpressions: [{ key: zoneLabel, operator: "In", values: ["a"] }] }] };
  assert.deepEqual(await endings(withDisk, disk("ReadWriteOnce", { nodeAffinity: { required } })), [
    "volume",
    "volume",
  ]);
});

Deno.test("Observation follows the victims of a preemption", async () => {
  const { web } = await lose(
    zonedNodes(2),
    app({ on: ["n1"], cpu: 5 }),
    app({ name: "high", on: ["n0"], cpu: 5, pod: { priority: 9 } }),
  );
  assert.partialDeepStrictEqual(web, {
    spared: 1,
    lowest: 0,
    after: 0,
    isServed: false,
    preemptedBy: { name: "deployment/high" },
  });
});

Deno.test("Observation counts a standby only if that survives", async () => {
  const labels = { tier: "front" };
  for (const host of ["n0", "n1"]) {
    const { web } = await lose(
      app({ on: ["n0"], labels }),
      app({ name: "b", on: [host], labels }),
      service({ selector: labels }),
    );
    assert.partialDeepStrictEqual(web, { lowest: 0, isServed: host === "n1" });
  }
});

Deno.test("Observation sees a Service lose the only pod that it selects", async () => {
  const { web } = await lose(
    app(quorum),
    service(),
    ["web-0", "web-1"].map((name) => service({ selector: { [podNameLabel]: name } }, name)),
  );
  assert.deepEqual(web?.emptied?.map(({ name }) => name), ["service/web-0"]);
});

Deno.test("Observation counts a workload as served while any of its standbys survives", async () => {
  const labels = { tier: "front" };
  const { web } = await lose(
    app({ on: ["n0"], labels }),
    app({ name: "b", on: ["n0"], labels }),
    app({ name: "c", on: ["n1"], labels }),
    service({ selector: labels }),
  );
  assert.equal(web?.isServed, true);
});

Deno.test("Observation names no obstacle if a pod that was pending makes up for the lost one", async () => {
  const oneZone = await fixture([node("n0"), node("n1"), app({ on: ["n0", ""], pod: apart("web", zoneLabel) })]);
  const { web } = await oneZone.place(lossOf("drain"));
  assert.deepEqual([web?.lowest, web?.after, web?.obstacle], [0, 1, null]);
});

Deno.test("a Service is emptied only if it loses all its pods while their workload has others", async () => {
  const labels = { role: "reader" };
  const cases: [on: string[], spared: number, emptied: number][] = [[["n0", "n0", "n1"], 1, 1], [threeNodes, 2, 0], [
    ["n0", "n0", "n0"],
    0,
    0,
  ]];
  for (const [on, ...expected] of cases) {
    const shape = { kind: "Database", on };
    const { web } = await lose(
      app({ ...shape, labels }).slice(0, 2),
      app(shape).slice(2),
      service({ selector: labels }),
    );
    assert.deepEqual([web?.spared, web?.emptied?.length], expected);
    assert.deepEqual(web?.deselectedBy, []);
  }
});

Deno.test("a label that the template lacks is doubted only if its Service has several pods", async () => {
  const labels = { role: "reader" };
  const [deployment = {}, ...plain] = app({ on: threeNodes });
  const [, ...labelled] = app({ on: threeNodes, labels });
  for (const [count, expected] of [[1, []], [2, ["service/web"]]] as const) {
    const { web } = await lose(deployment, labelled.slice(0, count), plain.slice(count), service({ selector: labels }));
    assert.deepEqual(web?.deselectedBy?.map(({ name }) => name), expected);
  }
});

Deno.test("Observation names a lack of room before the obstacle of another pod", async () => {
  const shape = { kind: "Database", on: ["n0", "n0"], cpu: 2 };
  const large = app(shape);
  const pinned = app({ ...shape, pod: { nodeSelector: { [zoneLabel]: "a" } } });
  for (const [first, second] of [[large, pinned], [pinned, large]] as const) {
    const { web } = await lose(node("n0"), node("n1", { cpu: 1, zone: "b" }), first.slice(0, 1), second.slice(1));
    assert.equal(web?.obstacle?.kind, "room");
  }
});

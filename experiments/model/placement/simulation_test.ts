import assert from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { must } from "../../../base/assert.ts";
import { node, objectOf, podsOf, requesting, workload, zonalClaim } from "../../../tests/kit/objects.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { simulationDepsOf } from "../../survey/placement/model.ts";
import { app, budget, type Objects, withDisk } from "../../survey/testing.ts";
import { contentsOf } from "../contents.ts";
import { budgetResultsOf } from "./budgets.ts";
import { reasonUnchecked, Simulation } from "./simulation.ts";

const twoNodes = [node("n0"), node("n1", { zone: "b" })];
const unready = { status: { ...node("").status, conditions: [{ type: "Ready", status: "Unknown" }] } };
const terminating = { deletionTimestamp: "2026-01-01T00:00:00Z" };

/** Loads a dump, removes the node n0, and schedules. */
async function afterLoss(...objects: Objects) {
  const contents = contentsOf(uncheckedInput(objects.flat()));
  const simulation = await Simulation.create(contents, simulationDepsOf(contents, { seed: 1 }));
  for (const each of contents.nodes) simulation.addNode(each);
  for (const each of contents.pods) {
    if (each.from === null) simulation.addWaiting(each);
    else simulation.addBound(each, each.from);
  }
  simulation.removeNodes(new Set(["n0"]), (pods) => [...pods]);
  await simulation.settle();
  const fates = simulation.pods.map((pod) =>
    `${pod.node ?? pod.heldBy ?? pod.state}${simulation.isReady(pod) ? "+" : ""}`
  );
  return { contents, simulation, fates: fates.join(" ") };
}

function changed(objects: readonly KubeObject[], name: string, metadata: object): KubeObject[] {
  return objects.map((each) =>
    each.metadata?.name === name ? { ...each, metadata: { ...each.metadata, ...metadata } } : each
  );
}

Deno.test("reasonUnchecked() names what the scheduler's core cannot judge", () => {
  const reasonOf = (spec: Partial<PodSpec>) =>
    reasonUnchecked({ spec: requesting(1, spec) }, (name) => name === "default-scheduler");
  assert.equal(reasonOf({ schedulingGates: [] }), null);
  assert.match(reasonOf({ schedulingGates: [{ name: "g" }] }) ?? "", /gate g/);
  assert.match(reasonOf({ schedulerName: "other" }) ?? "", /scheduler other/);
  assert.match(reasonOf({ resourceClaims: [] }) ?? "", /devices/);
  assert.match(reasonOf({ schedulingGroup: { podGroupName: "g" } }) ?? "", /PodGroup/);
});

Deno.test("a lost pod is replaced as its owner would do it, and is as ready as before unless its node was unready", async () => {
  const on = ["n0"];
  const cases: [Objects, string][] = [
    [[twoNodes, app({ on })], "n1+"],
    [[twoNodes, app({ on, cpu: 9 })], "waiting"],
    [[twoNodes, app({ on, kind: "Pod" })], "lost"],
    [[twoNodes, app({ on, kind: "DaemonSet" })], "gone"],
    [[twoNodes, changed(app({ on }), "web-0", terminating)], "gone"],
    [[twoNodes, app({ on, unready: 1 })], "n1"],
    [[{ ...node("n0"), ...unready }, node("n1"), app({ on, unready: 1 })], "n1+"],
    [[node("n0"), { ...node("n1"), ...unready }, app({ on: ["n1"] })], "n1"],
    [[twoNodes, app({ on: ["n0", ""], pod: { resourceClaims: [] } })], "unchecked+ unchecked"],
    [[
      twoNodes,
      workload("StatefulSet", "a", 1, requesting(1, { nodeName: "n0" })),
      podsOf("StatefulSet", "a", on, requesting(1)),
    ], "waiting"],
  ];
  for (const [i, [objects, fates]] of cases.entries()) {
    assert.equal((await afterLoss(...objects)).fates, fates, `case ${i}`);
  }
});

Deno.test("an ordered StatefulSet's replacement waits for an earlier pod that has no node, or stays unready", async () => {
  const set = (on: string[], podManagementPolicy = "OrderedReady", cpu = 1) =>
    app({ kind: "StatefulSet", on, cpu, spec: { podManagementPolicy } });
  const firstUnready = (objects: KubeObject[]) =>
    objects.map((each) => each.metadata?.name === "web-0" ? { ...each, status: { phase: "Pending" } } : each);
  const cases: [KubeObject[], string, reason?: RegExp][] = [
    [set(["n0", "n0"]), "n1+ n1+"],
    [set(["n0", "n0"], "OrderedReady", 9), "waiting ordinal", /waits for web-0, which has no node/],
    [set(["n0", "n0"], "Parallel", 9), "waiting waiting"],
    [firstUnready(set(["n1", "n0"])), "n1 ordinal", /waits for web-0, which is not ready/],
    [changed(set(["n1", "n0"]), "web-0", terminating), "n1 n1+"],
    [firstUnready(set(["n1", ""])), "n1 n1+"],
  ];
  for (const [i, [objects, expected, reason = /^/]] of cases.entries()) {
    const { fates, simulation } = await afterLoss(twoNodes, objects);
    assert.equal(fates, expected, `case ${i}`);
    assert.match(simulation.pods[1]?.reason ?? "", reason);
  }
});

Deno.test("a volume is stranded only if no ready and uncordoned node can reach it", async () => {
  const storage = zonalClaim("data", "a").map((each) => ({ ...objectOf("v1", "", ""), ...each }));
  async function explanationWith(...nodes: KubeObject[]): Promise<string> {
    const { simulation } = await afterLoss(twoNodes, nodes, storage, app({ on: ["n0"], cpu: 9, ...withDisk }));
    return simulation.explain(must(simulation.pods[0], "the dump has a pod")) ?? "";
  }
  for (const nodes of [[], [node("n2", { spec: { unschedulable: true } })], [{ ...node("n2"), ...unready }]]) {
    assert.equal(await explanationWith(...nodes), "the volume of its claim data is in a, where no node is left");
  }
  assert.match(await explanationWith(node("n2")), /Insufficient cpu/);
});

Deno.test("a preempted pod counts as a victim, unless it was terminating anyway", async () => {
  const high = app({ on: ["n0"], cpu: 8, pod: { priority: 1 } });
  const low = app({ name: "low", on: ["n1"] });
  const victimsOf = async (objects: KubeObject[]) =>
    (await afterLoss(twoNodes, high, objects)).simulation.victims
      .map(({ victim, node, by }) => [victim.pod.metadata?.name, node, by.pod.metadata?.name]);
  assert.deepEqual(await victimsOf(low), [["low-0", "n1", "web-0"]]);
  assert.deepEqual(await victimsOf(changed(low, "low-0", terminating)), []);
});

Deno.test("budgetResultsOf() says whether a budget lets the evictions pass at once, in steps or never", async () => {
  async function resultOf(minAvailable: number, on: string[], cpu = 1, unready = 0): Promise<string> {
    const { contents, simulation } = await afterLoss(twoNodes, app({ on, cpu, unready }), budget({ minAvailable }));
    return budgetResultsOf(contents, simulation, undefined)
      .map(({ disrupted, allowed, after, drain }) => `${disrupted} of ${allowed}, then ${after}: ${drain}`).join();
  }
  const on = ["n1", "n0", "n0"];
  assert.equal(await resultOf(1, on), "2 of 2, then 3: at once");
  assert.equal(await resultOf(2, on), "2 of 1, then 3: in steps");
  assert.equal(await resultOf(4, on), "2 of 0, then 3: blocked");
  assert.equal(await resultOf(3, on), "2 of 0, then 3: blocked");
  assert.equal(await resultOf(2, on, 4), "2 of 1, then 2: in steps");
  assert.equal(await resultOf(2, on, 5), "2 of 1, then 1: blocked");
  assert.equal(await resultOf(1, ["n1", "n0"], 1, 1), "");
  assert.equal(await resultOf(1, ["n1"]), "");
});

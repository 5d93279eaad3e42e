import assert from "node:assert/strict";
import { examine } from "./examination.ts";
import { casesOf, sightingsOf } from "./findings.ts";
import {
  app,
  autoscaler,
  examined,
  manifestInputOf,
  objectOf,
  type Objects,
  service,
  threeNodes,
  webhook,
} from "./testing.ts";

const urgentClass = objectOf("scheduling.k8s.io/v1", "PriorityClass", "urgent", { value: 10 });
const urgent = { priorityClassName: "urgent", priority: 10 };

async function findingsOf(objects: Objects, only: string): Promise<string[]> {
  const { examination, options } = await examined(objects, [only]);
  return casesOf(sightingsOf(examination, options.selection))
    .map(({ weakness: { severity, blamed, cause } }) => `${severity} ${blamed.name}: ${cause}`);
}

Deno.test("the victim of a scaling is judged", async () => {
  const objects = [urgentClass, app({ cpu: 6, pod: urgent }), autoscaler(3), app({ name: "shop", cpu: 4, on: ["n2"] })];
  assert.deepEqual(await findingsOf(objects, "scale"), ["warning deployment/shop: preempted"]);
});

Deno.test("the victim of a pod that is pending in the dump is judged", async () => {
  const objects = [urgentClass, app({ cpu: 6, pod: urgent, on: [""] }), app({ name: "shop", cpu: 5, on: threeNodes })];
  assert.ok((await findingsOf(objects, "installation")).includes("error deployment/shop: preempted"));
});

Deno.test("manifests get a run only where placement cannot answer, and a loss in a rollout only if it can add damage", async () => {
  const input = await manifestInputOf([
    app(),
    app({ name: "single", on: ["n0"] }),
    app({ name: "pair", kind: "StatefulSet" }),
    service(),
    webhook(),
  ]);
  const { options } = await examined([app()]);
  const runs: string[] = [];
  options.pool.run = async ({ steps }) => {
    runs.push(steps.map(({ kind }) => kind).join(" "));
    return null;
  };
  const examination = await examine(input, { ...options, isTimed: () => false });
  assert.deepEqual(examination?.notTriedInRollouts, ["deployment/single"]);
  assert.deepEqual(runs, [
    "restart restart restart wait wait wait",
    "scale sleep apply sleep scale wait",
    // Only the StatefulSet rolls out without a surge. Its pods are on two nodes in two zones.
    ...Array(4).fill("restart sleep fault sleep"),
    // One lost control plane stands for all.
    "restart restart sleep fault sleep",
    ...Array(2).fill("restart sleep drain sleep"),
  ]);
});

import assert from "node:assert/strict";
import { casesOf, sightingsOf } from "./findings.ts";
import { app, autoscaler, examined, objectOf, type Objects, threeNodes } from "./testing.ts";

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

import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { node, objectOf, zonedNodes } from "../../tests/kit/objects.ts";
import { examine } from "./examination.ts";
import { casesOf, sightingsOf } from "./findings.ts";
import {
  app,
  autoscaler,
  budget,
  examined,
  manifestInputOf,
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

Deno.test("a narrow survey places a loss only if it takes a selected pod, or one that could preempt it", async () => {
  const { examination } = await examined([
    zonedNodes(5),
    urgentClass,
    app({ on: ["n0"] }),
    app({ name: "equal", on: ["n0", "n1"] }),
    budget({ maxUnavailable: 1, selector: { matchLabels: { app: "equal" } } }),
    app({ name: "urgent", on: ["n2"], pod: urgent }),
    app({ name: "agent", kind: "DaemonSet", on: ["n3"], pod: urgent }),
  ], ["drain", "deployment/web"]);
  assert.deepEqual(examination.judged.map(({ name }) => name), ["deployment/web"]);
  assert.deepEqual(examination.trials.filter(({ placed }) => placed).map(({ loss }) => loss.place), ["n0", "n2"]);
});

Deno.test("a whole survey places even the loss of an empty node, unless its outcome is known", async () => {
  const { input, options } = await examined([app()], ["drain"]);
  const examination = await examine(input, { ...options, isKnown: ({ place }) => place === "n0" });
  assert.deepEqual(examination?.trials.map(({ placed }) => placed?.length), [undefined, 1, 0]);
});

Deno.test("an interrupted examination has only the losses that it has tried", async () => {
  const { input, options } = await examined([app()], ["drain"]);
  const controller = new AbortController();
  const examination = await examine(input, {
    ...options,
    signal: controller.signal,
    onProgress: () => controller.abort(),
  });
  assert.deepEqual(examination?.trials.map(({ loss }) => loss.place), ["n0"]);
});

Deno.test("another workload of the cluster is judged only where a budget of the manifests keeps its pod", async () => {
  const budgetOf = (name: string, maxUnavailable: number) =>
    budget({ maxUnavailable, selector: { matchLabels: { app: name } } }, name);
  const { input, options } = await examined([
    app({ on: ["n0"] }),
    app({ name: "kept", on: ["n1"] }),
    budgetOf("kept", 0),
    app({ name: "free", on: ["n0"] }),
    budgetOf("free", 1),
    app({ name: "foreign", on: ["n0"] }),
    budgetOf("foreign", 0),
    app({ name: "bare", kind: "Pod", on: ["n0"] }),
  ], ["drain"]);
  const manifests = await manifestInputOf([app(), budgetOf("kept", 0), budgetOf("free", 1)]);
  const application = { ...input.application, objects: manifests.application.objects };
  const { trials } = must(await examine({ ...input, application, isRunning: false }, options), "nothing interrupts it");
  assert.deepEqual(trials.flatMap(({ evidence }) => evidence).map(({ workload }) => workload.name), [
    "deployment/web",
    "deployment/kept",
  ]);
});

Deno.test("a lost control plane is blamed on its own node", async () => {
  const master = { ...node("n1"), metadata: { name: "n1", labels: { "node-role.kubernetes.io/control-plane": "" } } };
  assert.match((await findingsOf([node("n0"), master, app()], "n1")).join(), /node\/n1: control plane lost/);
});

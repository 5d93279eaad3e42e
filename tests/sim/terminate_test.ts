/** Machines that a cloud terminates, in virtual time. */
import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { deployment } from "../../experiments/engine/input/testing.ts";
import { run, runWith } from "./virtual_experiment.ts";

const cluster = { controlPlanes: 1, workers: 2, timers: "upstream" };
const terminate = { terminate: "node-of/deployment/web" };

/** Returns a function that finds the first event of the run whose name and object begin with some words. */
async function eventsOf(objects: readonly object[], steps: readonly unknown[], fields: object = {}) {
  const { runs: [result] } = await runWith(objects, (file) => ({
    cluster: { ...cluster, ...fields, manifests: [file] },
    traffic: [{ workload: "deployment/web", rate: 1 }],
    steps,
  }));
  assert.deepEqual(result?.problems, []);
  return (words: string) =>
    must(
      result?.timeline.find(({ atMs, event, object }) => atMs >= 0 && `${event} ${object}`.startsWith(words)),
      words,
    );
}

function assertApart(first: { atMs: number }, second: { atMs: number }, fromSeconds: number, toSeconds: number): void {
  const seconds = (second.atMs - first.atMs) / 1_000;
  assert.ok(seconds >= fromSeconds && seconds <= toSeconds, `${seconds} s`);
}

Deno.test("a terminated machine never returns, its Node is deleted, and its pods are collected", async () => {
  const steps = [terminate, "heal", { kill: "node-of/deployment/web", for: "1s" }];
  const event = await eventsOf([deployment("web")], steps);
  assertApart(event("NotReady"), event("deleted node"), 0, 5.1);
  assertApart(event("deleted node"), event("deleted pod"), 40, 60.5);
  assertApart(event("deleted pod"), event("Ready pod"), 0, 5);
  assert.match(event("deleted node").cause, /machine is gone.* 5s/);
  assert.match(event("deleted pod").cause, /missing for 40s, checked every 20s$/);
});

Deno.test("a zone can be terminated with its control plane", async () => {
  const fields = { controlPlanes: 3, workers: 3, zones: 3 };
  const event = await eventsOf([deployment("web")], [{ terminate: "zone-of/deployment/web" }], fields);
  assertApart(event("deleted node"), event("Ready pod"), 40, 65);
});

Deno.test("a machine that was selected by a label of its Node stays off without that Node", async () => {
  const nodes = ["east", "west"].map((zone) => ({ labels: { "topology.kubernetes.io/zone": zone } }));
  const event = await eventsOf([deployment("web")], [{ terminate: "zone-of/deployment/web" }], {
    workers: undefined,
    nodes,
  });
  assertApart(event("deleted node"), event("Ready pod"), 40, 65);
});

Deno.test("the quarantine of a deleted Node's pods does not depend on the node monitor", async () => {
  const timers = { profile: "upstream", nodeMonitorGrace: "20s", nodeMonitorPeriod: "1s" };
  const event = await eventsOf([deployment("web")], [terminate], { timers });
  assertApart(event("deleted node"), event("deleted pod"), 40, 59.9);
});

Deno.test("only machines can be terminated, and not for a time", async () => {
  await assert.rejects(run({ cluster, steps: [{ terminate: "scheduler" }] }), /not a node or a zone/);
  await assert.rejects(run({ cluster, steps: [{ terminate: "worker-1", for: "1s" }] }), /\bfor\b/);
});

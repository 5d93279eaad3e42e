/** Machines that a cloud terminates and adds, in virtual time. */
import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { expectedCluster, problemsOf } from "../../experiments/engine/plan/check.ts";
import { deployment } from "../kit/objects.ts";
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

const withDisk = [
  {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data" },
    spec: { storageClassName: "gp3", accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  },
  deployment("web", { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] }),
];

Deno.test("a disk leaves a terminated machine six minutes after its pod, and a drained one at once", async () => {
  const event = await eventsOf(withDisk, [terminate], { zones: 1 });
  assertApart(event("deleted pod"), event("started pod"), 359, 370);
  assert.match(event("started pod").cause, /detached by force/);
  const drained = await eventsOf(withDisk, [{ drain: terminate.terminate }], { zones: 1 });
  assertApart(drained("deleted pod"), drained("started pod"), 0, 10);
});

Deno.test("a node that returns gives up the disk of a pod that was evicted meanwhile", async () => {
  const event = await eventsOf(withDisk, [{ kill: terminate.terminate, for: "7m" }], { zones: 1 });
  assertApart(event("healed"), event("started pod"), 0, 45);
});

const large = deployment(
  "web",
  { containers: [{ name: "c", image: "a", resources: { requests: { cpu: "1500m" } } }] },
  { replicas: 2 },
);

Deno.test("the autoscaler replaces a terminated machine in a full pool, and adds one beside a hung machine", async () => {
  for (const [step, maxWorkers] of [[terminate, 2], [{ kill: "worker-1" }, 3]] as const) {
    const event = await eventsOf([large], [step], { nodeCpus: 2, maxWorkers });
    assertApart(event("unschedulable"), event("registered node"), 180, 195);
    assertApart(event("registered node"), event("Ready pod"), 0, 15);
  }
});

Deno.test("the autoscaler removes an unneeded machine, and a fault reaches one that it has added", async () => {
  const scale = (replicas: number) => [{ scale: "deployment/web", replicas }, { wait: "deployment/web" }];
  const steps = [...scale(3), { kill: "zone=sauropod-c", for: "10s" }, ...scale(1), { sleep: "1m" }];
  const event = await eventsOf([large], steps, { nodeCpus: 2, maxWorkers: 3, timers: "fast" });
  assert.equal(event("NotReady").object, "node/worker-3");
  assert.match(event("deleted node").cause, /autoscaler/);
});

Deno.test("the full simulation replaces a terminated machine too", async () => {
  // A fault of a disk needs the full simulation.
  const steps = [{ "slow-disk": "store-0", by: "1ms", for: "1s" }, terminate];
  const event = await eventsOf([large], steps, { nodeCpus: 2, maxWorkers: 2, timers: "fast" });
  assertApart(event("unschedulable"), event("registered node"), 2, 4);
});

Deno.test("a file without a cluster of its own cannot terminate a machine", async () => {
  const text = JSON.stringify({ ...experimentFormat, cluster, steps: [{ terminate: "worker-1" }] });
  const variant = must((await readExperiment(text, "a.yaml")).variants[0], "a file has a variant");
  const existing = expectedCluster(must(variant.cluster, "the file has a cluster").request, "live");
  assert.match((await problemsOf({ ...variant, cluster: null }, existing, "live")).join(), /cannot be undone/);
});

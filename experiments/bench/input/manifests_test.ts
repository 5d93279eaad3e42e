import assert from "node:assert/strict";
import { readInput } from "./mod.ts";
import { podListsOf } from "./workload.ts";

/** Returns an object whose pods have the image `uid`. */
function object(kind: string, uid: string, { owner = "", replicas = 1, status = {} } = {}) {
  const pod = { spec: { containers: [{ name: "c", image: uid }] } };
  const metadata = { name: uid, uid, ...owner && { ownerReferences: [{ uid: owner }] } };
  const spec = kind === "Pod" ? pod.spec : kind === "PyTorchJob" ? {} : { replicas, template: pod };
  return { apiVersion: "v1", kind, metadata, spec, status };
}

/** Returns the number of drawn pods of each image, and the notes. */
async function draw(pods: number, objects: readonly object[]) {
  const input = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(input, objects.map((each) => JSON.stringify(each)).join("\n---\n"));
    const { cases, notes } = await readInput({ input, pods });
    const counts: Record<string, number> = {};
    for (const { count, podAt } of cases.flatMap((each) => podListsOf(each.workloadFor(1)))) {
      for (let i = 0; i < count; i++) {
        const image = podAt(i).spec?.containers[0]?.image ?? "";
        counts[image] = (counts[image] ?? 0) + 1;
      }
    }
    return { counts, notes: notes.join() };
  } finally {
    await Deno.remove(input);
  }
}

Deno.test("benchmark pods are sampled from the input Deployments in proportion to their replica counts", async () => {
  const deployments = (...replicas: number[]) =>
    replicas.map((replicas, i) => object("Deployment", `d${i}`, { replicas }));
  assert.deepEqual((await draw(10_000, deployments(9_000, 0, 1_000))).counts, { d0: 9_000, d2: 1_000 });
  const { d1 = 0 } = (await draw(1_000, deployments(1.8e9, 2e8))).counts;
  assert.ok(Math.abs(d1 - 100) <= 2, `${d1}`);
  await assert.rejects(draw(1, deployments(1, -1)), /Deployment d1 has an invalid number of replicas/);
});

Deno.test("a Pod in the benchmark's manifests is skipped only if one of its owners supplies a pod template", async () => {
  const { counts } = await draw(5, [
    object("Pod", "web-a-1", { owner: "web-a" }),
    object("ReplicaSet", "web-a", { owner: "web" }),
    object("Deployment", "web"),
    object("PyTorchJob", "train"),
    object("Pod", "master", { owner: "train" }),
    object("Pod", "worker", { owner: "train" }),
    object("Pod", "driver"),
    object("Pod", "executor", { owner: "driver" }),
  ]);
  assert.deepEqual(counts, { web: 1, master: 1, worker: 1, driver: 1, executor: 1 });
});

Deno.test("a DaemonSet in the benchmark's manifests has one pod on each node, beside the drawn ones", async () => {
  const { counts, notes } = await draw(5, [
    object("DaemonSet", "agent", { status: { desiredNumberScheduled: 50 } }),
    object("Pod", "agent-1", { owner: "agent" }),
    object("DaemonSet", "new"),
    object("Pod", "plain"),
  ]);
  assert.deepEqual(counts, { agent: 100, new: 100, plain: 5 });
  assert.match(notes, /The 5 pods are drawn from .*placed first and not measured: 200/);
});

Deno.test("finished Pods and Jobs of a dump are not drawn", async () => {
  const { counts } = await draw(6, [
    object("Pod", "done", { status: { phase: "Succeeded" } }),
    object("Pod", "evicted", { status: { phase: "Failed" } }),
    object("Job", "complete", { status: { conditions: [{ type: "Complete", status: "True" }] } }),
    object("Pod", "live", { status: { phase: "Running" } }),
  ]);
  assert.deepEqual(counts, { live: 6 });
});

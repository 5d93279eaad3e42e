import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import * as resources from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";
import { Cluster } from "../../mod.ts";

const replicas = 24;

/** Returns the whole seconds until all pods of a new ReplicaSet exist, and until all are bound. */
async function secondsUntilCreatedAndBound(clientRateLimits: unknown, isAbridged: boolean): Promise<number[]> {
  const cluster = { controlPlanes: 1, workers: 1, clientRateLimits };
  const text = JSON.stringify({ ...experimentFormat, cluster, steps: ["heal"] });
  const { request } = must((await readExperiment(text, "a.yaml")).variants[0]?.cluster, "the file has a cluster");
  await using subject = await virtualSubject(request, [], 1, { isAbridged });
  const { client, platform: { clock, timers } } = subject;
  return await subject.drive(async () => {
    await timers.sleep(10_000);
    const startedAt = clock.monotonic();
    async function secondsUntilAll(holds: (pod: Pod) => boolean): Promise<number> {
      const list = () => client.list<Pod>(resources.pods, { namespace: "default" });
      while ((await list()).items.filter(holds).length < replicas) await timers.sleep(250);
      return Math.floor((clock.monotonic() - startedAt) / 1_000);
    }
    const labels = { app: "web" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web" }] } };
    await client.create(resources.replicaSets, {
      metadata: { name: "web", namespace: "default" },
      spec: { replicas, selector: { matchLabels: labels }, template },
    });
    return [await secondsUntilAll(() => true), await secondsUntilAll(({ spec }) => spec?.nodeName !== undefined)];
  });
}

for (const isAbridged of [true, false]) {
  Deno.test(`clientRateLimits paces the scheduler and the controllers separately (abridged: ${isAbridged})`, async () => {
    const secondsWith = (limits: unknown) => secondsUntilCreatedAndBound(limits, isAbridged);
    assert.deepEqual(await secondsWith(undefined), [0, 0]);
    // The 20 binds beyond the burst take half a second each.
    assert.deepEqual(await secondsWith({ schedulerQps: 2, schedulerBurst: 4 }), [0, 10]);
    // So do the creations, and those of their Events that are written in between.
    const [created = 0] = await secondsWith("controllerQps=2,controllerBurst=4");
    assert.ok(created > 10 && created <= 22, `${created} s`);
  });
}

Deno.test("leaders that were paused beyond their terms send none of the requests that waited for the limit", async () => {
  const clientRateLimits = ["schedulerQps=1", "schedulerBurst=4", "controllerQps=4", "controllerBurst=8"];
  await using cluster = await Cluster.sim({ seed: 1, controlPlanes: 1, workers: 1, clientRateLimits });
  const { chaos, client, clock } = cluster;
  const labels = { app: "web" };
  const template = { metadata: { labels }, spec: { containers: [{ name: "web", image: "web" }] } };
  await client.create(resources.replicaSets, {
    metadata: { name: "web", namespace: "default" },
    spec: { replicas, selector: { matchLabels: labels }, template },
  });
  async function countPods(): Promise<{ created: number; bound: number }> {
    const { items } = await client.list<Pod>(resources.pods, { namespace: "default" });
    return { created: items.length, bound: items.filter(({ spec }) => spec?.nodeName !== undefined).length };
  }
  await clock.advance("2s");
  for (const component of ["controller-manager", "scheduler"]) {
    await chaos.pause(`${component}-0`, "10s");
    const spec = { holderIdentity: "successor", leaseDurationSeconds: 3_600 };
    await client.patch(resources.leases, { namespace: "kube-system", name: `kube-${component}` }, "merge", { spec });
  }
  await clock.advance("1s");
  const whilePaused = await countPods();
  assert.ok(whilePaused.bound < whilePaused.created && whilePaused.created < replicas, "both have a backlog");
  await clock.advance("12s");
  assert.deepEqual(await countPods(), whilePaused);
});

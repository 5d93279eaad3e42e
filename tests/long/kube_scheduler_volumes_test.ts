import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { podCondition } from "../../api/pods.ts";
import { pods, resources } from "../../api/resources.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { must } from "../../base/assert.ts";
import { prng } from "../../base/prng.ts";
import { nullIfNotFound, type RestClient } from "../../client/mod.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { node, pod } from "../../scheduler/testing.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { type Change, randomVolumeCase } from "./random_volumes.ts";
import { disabledAdmission, startOurs } from "./scheduling_clusters.ts";
import { startUpstream, upstreamPrograms } from "./upstream.ts";

/**
 * Each generated pod has a node, claims and volumes of its own. Both schedulers must accept the same pods, and refuse the
 * others with the same message. Then objects come and go. Our scheduler must retry by itself each pod that a fresh
 * kube-scheduler accepts, since upstream's own hints leave some pods to the retry after five minutes.
 */

const seed = numberVariable("SCHEDULER_SEED", 1);
/** `deno task soak:kube-scheduler` draws more. Above 100 nodes, kube-scheduler would not look at all of them. */
const seeds = seedsOfVariable("KUBE_SCHEDULER_SEEDS", 1, seed);
const casesPerRound = 80;
const accepted = "accepted";

function infoOf({ kind }: KubeObject) {
  return must(resources.find((each) => each.kind === kind), "the kind is built in");
}

async function create(client: RestClient, object: KubeObject): Promise<void> {
  await client.create(infoOf(object), object);
  if (!object.kind?.startsWith("PersistentVolume") || !("status" in object)) return;
  const { name = "", namespace = "" } = object.metadata ?? {};
  await client.patch(infoOf(object), { name, namespace, subresource: "status" }, "merge", { status: object.status });
}

async function change(client: RestClient, { object, patch }: Change): Promise<void> {
  const { name = "", namespace = "" } = object.metadata ?? {};
  if (patch !== undefined) await client.patch(infoOf(object), { name, namespace }, "merge", patch);
  else if (object.kind === "Pod") await client.delete(pods, name, namespace, { gracePeriodSeconds: 0 });
  else await create(client, object);
}

/** Returns once a scheduler has tried the pods that came before. Its failures are reported apart from its loop. */
async function drain(client: RestClient, name: string): Promise<void> {
  for (const [suffix, nodeSelector] of [["fitting", { spare: "true" }], ["refused", { absent: "true" }]] as const) {
    const { metadata: _metadata, status: _status, ...made } = pod("", { spec: { nodeSelector } });
    await client.create(pods, { ...made, metadata: { namespace: "default", name: `${name}-${suffix}` } });
    await until(async () => podCondition(await client.get<Pod>(pods, `${name}-${suffix}`, "default"), "PodScheduled"), {
      timeoutMs: 120_000,
    });
  }
}

/** Returns once a scheduler has seen the earlier changes of nodes, which its watch of nodes delivers in order. */
async function awaitNodeChanges(client: RestClient): Promise<void> {
  const labels = { changed: "true" };
  await client.patch(infoOf({ kind: "Node" }), { name: "spare" }, "merge", { metadata: { labels } });
  const { status: _status, ...made } = pod("", { spec: { nodeSelector: labels } });
  await client.create(pods, { ...made, metadata: { namespace: "default", name: "after-nodes" } });
  await until(async () => (await client.get<Pod>(pods, "after-nodes", "default")).spec?.nodeName, {
    timeoutMs: 120_000,
  });
}

/** A pod without a refusal is bound, or waits for a volume controller, which does not run. */
async function outcomesIn(client: RestClient, names: readonly string[]): Promise<Record<string, string>> {
  const { items } = await client.list<Pod>(pods);
  const conditions = new Map(items.map((each) => [each.metadata?.name, podCondition(each, "PodScheduled")]));
  return Object.fromEntries(names.map((name) => {
    const { status, message = "" } = conditions.get(name) ?? {};
    // The plug-ins of PostFilter add their own remarks after the first sentence.
    return [
      name,
      status === "False" ? message.replace(/(?<=\.) (not found|no new claims|preemption:).*/, "") : accepted,
    ];
  }));
}

/** Polls until both sides agree, and else fails with their differences. */
async function agree(read: () => Promise<[ours: object, upstream: object]>): Promise<void> {
  const isSame = async () => new Set((await read()).map((each) => JSON.stringify(each))).size === 1;
  await until(isSame, { timeoutMs: 30_000, intervalMs: 200 }).catch(async () => assert.deepEqual(...await read()));
}

for (const round of seeds) {
  const title = `our scheduler filters and retries pods with volumes as kube-scheduler does: seed ${round}`;
  testWith(upstreamPrograms(), title, async () => {
    const random = prng(round);
    const cases = Array.from({ length: casesPerRound }, (_, i) => randomVolumeCase(random, `case${i}`));
    const names = cases.map((each) => each.pod.metadata?.name ?? "");
    const spare = [node("spare", { labels: { spare: "true" } })];
    await using upstream = await startUpstream({
      apiServerFlags: [`--disable-admission-plugins=${disabledAdmission}`],
    });
    const profile = { schedulerName: "default-scheduler" };
    await using ours = await startOurs([], profile, featuresOf({ kubernetesVersion: "1.34" }));
    const clients = [ours.client, upstream.client];
    for (const client of clients) {
      for (const each of [...spare, ...cases.flatMap(({ objects }) => objects)]) await create(client, each);
    }
    // kube-scheduler starts with all objects in its caches.
    await upstream.startScheduler();
    for (const client of clients) {
      await drain(client, "start");
      for (const each of cases) await client.create(pods, each.pod);
      await drain(client, "first");
    }
    await agree(async () => [await outcomesIn(ours.client, names), await outcomesIn(upstream.client, names)]);

    const first = await outcomesIn(upstream.client, names);
    const refused = cases.filter((_, i) => first[names[i] ?? ""] !== accepted);
    const refusedNames = names.filter((name) => first[name] !== accepted);
    for (const name of refusedNames) await upstream.client.delete(pods, name, "default").catch(nullIfNotFound);
    // A new zone may make a pod fit less, and watches of different resources have no order among them.
    const { ofNodes = [], others = [] } = Object.groupBy(
      refused.flatMap(({ changes }) => changes),
      ({ object }) => object.kind === "Node" ? "ofNodes" : "others",
    );
    for (const client of clients) {
      for (const each of ofNodes) await change(client, each);
      await awaitNodeChanges(client);
      for (const each of others) await change(client, each);
    }
    await drain(upstream.client, "changed");
    for (const each of refused) await upstream.client.create(pods, each.pod);
    await drain(upstream.client, "second");
    let retried: string[] = [];
    await agree(async () => {
      const outcomes = await outcomesIn(upstream.client, refusedNames);
      retried = refusedNames.filter((name) => outcomes[name] === accepted);
      const waiting = new Set(
        ours.scheduler.queue().filter(({ place }) => place !== "inFlight").map(({ info }) => info.name),
      );
      return [refusedNames.filter((name) => !waiting.has(name)), retried];
    });
    const seen = {
      accepted: cases.length - refused.length,
      retried: retried.length,
      refused: refused.length - retried.length,
    };
    console.log(JSON.stringify({ seed: round, ...seen }));
    assert.ok(Object.values(seen).every((count) => count > 0), `all outcomes occur: ${JSON.stringify(seen)}`);
  });
}

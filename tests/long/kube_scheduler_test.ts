import assert from "node:assert/strict";
import type { Node, Pod } from "../../api/gen/types.ts";
import { podCondition } from "../../api/pods.ts";
import * as resources from "../../api/resources.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { prng } from "../../base/prng.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { explain } from "../../scheduler/core/explanation.ts";
import { podInfo } from "../../scheduler/core/node_info.ts";
import { Snapshot } from "../../scheduler/core/snapshot.ts";
import { profileWithUserPlugins } from "../../scheduler/plugins/settings.ts";
import { createSources } from "../../scheduler/sources.ts";
import { randomNode } from "../../scheduler/testing.ts";
import { driver, randomClaim, randomDevices, validPod } from "./random_scheduling.ts";
import { startUpstream, upstreamMissing } from "./upstream.ts";

/**
 * The real kube-scheduler places random pods, one by one. Ours is asked before: it must let the same nodes pass, which
 * upstream shows to an extender, and choose the same one.
 */

const missing = upstreamMissing();
const seed = Number(Deno.env.get("SCHEDULER_SEED") ?? 1);
/** We give this plugin the score of 1.36 in every version, and the kube-scheduler that can be installed is 1.34. */
const changedScores = ["DynamicResources"];
/** Upstream's, a thousand times: the extender's scores then only break ties, and a seed always takes the same course. */
const weights = {
  TaintToleration: 3_000,
  NodeAffinity: 2_000,
  NodeResourcesFit: 1_000,
  NodeResourcesBalancedAllocation: 1_000,
  PodTopologySpread: 2_000,
  InterPodAffinity: 2_000,
};
const featureGates = ["DRAConsumableCapacity", "DRADeviceTaints", "DRAPartitionableDevices"] as const;
const features = featuresOf({ kubernetesVersion: "1.34", featureGates });

function eventually<T>(find: () => T | undefined): Promise<T> {
  return until(() => find() || undefined, { description: String(find), timeoutMs: 120_000 });
}

Deno.test(
  `our scheduler filters and scores as kube-scheduler does${missing === null ? "" : ` (skipped: ${missing})`}`,
  { ignore: missing !== null },
  async () => {
    const shown = new Map<string, string[]>();
    await using extender = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
      const { Pod, NodeNames }: { Pod: Pod; NodeNames: string[] } = await request.json();
      shown.set(Pod.metadata?.name ?? "", NodeNames.sort());
      const byName = NodeNames.map((Host, i) => ({ Host, Score: NodeNames.length - i }));
      return Response.json(request.url.endsWith("/filter") ? { NodeNames } : byName);
    });
    await using upstream = await startUpstream({
      featureGates,
      apiServerFlags: [
        "--disable-admission-plugins=ServiceAccount,TaintNodesByCondition",
        "--runtime-config=resource.k8s.io/v1alpha3=true",
      ],
    });
    const { client } = upstream;
    const sources = createSources({ ...cliPlatform(), client }, { features });
    const snapshot = new Snapshot(sources.listers);
    const random = prng(seed);
    await client.create(resources.namespaces, { metadata: { name: "other" } });
    await client.create(resources.deviceClasses, { metadata: { name: "gpu" }, spec: {} });
    for (let i = 0; i < 24; i++) {
      const name = `n${i}`;
      const node = randomNode(random, name);
      const taints = node.spec?.taints?.slice(0, 1) ?? [];
      snapshot.setNode(await client.create<Node>(resources.nodes, { ...node, spec: { ...node.spec, taints } }));
      const sharedCounters = [{ name: "chip", counters: { cores: { value: "4" } } }];
      const pool = { name, generation: 1, resourceSliceCount: 1 };
      await client.create(resources.resourceSlices, {
        metadata: { name },
        spec: { driver, nodeName: name, pool, sharedCounters, devices: randomDevices(random) },
      });
    }
    const pods = Array.from({ length: 300 }, (_, i) => validPod(random, `p${i}`));
    for (const { metadata = {}, spec } of pods.filter(() => random.int(3) === 0)) {
      await client.create(resources.resourceClaims, { metadata, spec: { devices: randomClaim(random) } });
      Object.assign(spec ?? {}, { resourceClaims: [{ name: "c", resourceClaimName: metadata.name }] });
    }
    await upstream.startScheduler({
      profiles: [{
        plugins: {
          score: {
            disabled: [{ name: "*" }],
            enabled: Object.entries(weights).map(([name, weight]) => ({ name, weight })),
          },
        },
      }],
      extenders: [{
        urlPrefix: `http://127.0.0.1:${extender.addr.port}`,
        filterVerb: "filter",
        prioritizeVerb: "score",
        weight: 1,
        nodeCacheCapable: true,
      }],
    });
    using _informers = { [Symbol.dispose]: () => sources.all.forEach((each) => each.stop()) };
    for (const informer of sources.all) informer.start();
    await Promise.all([...sources.all.map(({ synced }) => synced), sources.selectorsLoaded]);

    const profile = profileWithUserPlugins(
      [],
      { schedulerName: "default-scheduler", off: { score: changedScores } },
      features,
    );
    const seen = { placed: 0, refused: 0, allocated: 0 };
    for (const pod of pods) {
      const info = podInfo(pod);
      const { fitting } = explain(profile, snapshot, info);
      await client.create(resources.pods, pod);
      await eventually(() => podCondition(sources.pods.get(info.key) ?? {}, "PodScheduled"));
      const decided = sources.pods.get(info.key) ?? {};
      const claim = () => sources.devices.claims.get(info.key);
      const about = JSON.stringify({ seed, claim: claim()?.spec, pod, fitting });
      assert.deepEqual(fitting.map(({ node }) => node).sort(), shown.get(info.name) ?? [], about);
      const nodeName = decided.spec?.nodeName;
      assert.equal(fitting[0]?.node, nodeName, about);
      if (nodeName === undefined) await client.delete(resources.pods, info.name, info.namespace);
      else snapshot.setPod(podInfo(decided), nodeName);
      if (nodeName !== undefined && claim() !== undefined) await eventually(() => claim()?.status?.allocation);
      seen[nodeName === undefined ? "refused" : claim() === undefined ? "placed" : "allocated"]++;
    }
    assert.ok(Object.values(seen).every((count) => count >= 10), `all outcomes occur: ${JSON.stringify(seen)}`);
  },
);

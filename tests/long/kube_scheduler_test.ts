import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import type { GateName } from "../../api/versions/gates.ts";
import { prng } from "../../base/prng.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { explain } from "../../scheduler/core/explanation.ts";
import { podInfo } from "../../scheduler/core/node_info.ts";
import { Snapshot } from "../../scheduler/core/snapshot.ts";
import type { ScoringStrategy } from "../../scheduler/plugins/scoring_strategy.ts";
import { type ProfileSettings, profileWithUserPlugins } from "../../scheduler/plugins/settings.ts";
import { createSources } from "../../scheduler/sources.ts";
import { randomStrategy } from "../../scheduler/testing.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { clusterWithDevices, clusterWithWorkloads, type RandomCluster } from "./random_scheduling.ts";
import {
  createAll,
  decideVirtually,
  disabledAdmission,
  type Outcome,
  PodSubmitter,
  startOurs,
} from "./scheduling_clusters.ts";
import { startUpstream, upstreamPrograms, type UpstreamVersion } from "./upstream.ts";
import { testWith } from "../../platform/deno/test_tools.ts";

/**
 * Random pods go one by one to our scheduler and to the real kube-scheduler, which must decide the same. An extender
 * gives our node a bonus that is too small to do more than break a tie. So kube-scheduler chooses that node only if it
 * has the best score there too, and both clusters stay in the same state. The extender also sees the feasible nodes.
 */

const firstSeed = numberVariable("SCHEDULER_SEED", 1);
/** `deno task soak:kube-scheduler` runs more. */
const seeds = seedsOfVariable("KUBE_SCHEDULER_SEEDS", 3, firstSeed);

/** These are upstream's weights times 1,000, which is more than the extender's bonus of 10. */
const weights = {
  TaintToleration: 3_000,
  NodeAffinity: 2_000,
  NodeResourcesFit: 1_000,
  NodeResourcesBalancedAllocation: 1_000,
  PodTopologySpread: 2_000,
  InterPodAffinity: 2_000,
  ImageLocality: 1_000,
};

interface Trial {
  readonly seed: number;
  readonly kubernetesVersion: UpstreamVersion;
  readonly featureGates: readonly GateName[];
  readonly scoringStrategy?: ScoringStrategy | undefined;
  readonly cluster: RandomCluster;
}

interface Step {
  /** The pod as kube-apiserver has admitted it. */
  readonly pod: Pod;
  readonly outcome: Outcome;
  readonly isTie: boolean;
}

function settingsOf({ scoringStrategy }: Trial): ProfileSettings {
  // We give DynamicResources the score of 1.36 in every version, and no kube-scheduler that new can be installed.
  const off = { score: ["DynamicResources"] };
  return { schedulerName: "default-scheduler", off, args: scoringStrategy ? { scoringStrategy } : {} };
}

function configurationOf({ scoringStrategy }: Trial, extenderPort: number): object {
  const enabled = Object.entries(weights).map(([name, weight]) => ({ name, weight }));
  const { type, resources, shape } = scoringStrategy ?? {};
  const curve = type === "RequestedToCapacityRatio" ? { requestedToCapacityRatio: { shape } } : {};
  const pluginConfig = [{ name: "NodeResourcesFit", args: { scoringStrategy: { type, resources, ...curve } } }];
  return {
    profiles: [{ plugins: { score: { disabled: [{ name: "*" }], enabled } }, ...scoringStrategy && { pluginConfig } }],
    extenders: [{
      urlPrefix: `http://127.0.0.1:${extenderPort}`,
      filterVerb: "filter",
      prioritizeVerb: "score",
      weight: 1,
      nodeCacheCapable: true,
    }],
  };
}

/**
 * Gives each pod to kube-scheduler, and requires our plug-ins' feasible nodes and our outcome.
 * @param decide returns our outcome. It gets the node that our plug-ins score highest in kube-scheduler's cluster.
 */
async function compareWithUpstream(
  trial: Trial,
  decide: (pod: Pod, best: string | null) => Promise<Outcome>,
): Promise<Step[]> {
  const { seed, kubernetesVersion, featureGates, cluster } = trial;
  const features = featuresOf(trial);
  const shown = new Map<string, string[]>();
  let favored: string | null = null;
  await using extender = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, async (request) => {
    const { Pod, NodeNames }: { Pod: Pod; NodeNames: string[] } = await request.json();
    shown.set(Pod.metadata?.name ?? "", NodeNames.sort());
    const scores = NodeNames.map((Host) => ({ Host, Score: Number(Host === favored) }));
    return Response.json(request.url.endsWith("/filter") ? { NodeNames } : scores);
  });
  await using upstream = await startUpstream({
    kubernetesVersion,
    featureGates,
    apiServerFlags: [
      `--disable-admission-plugins=${disabledAdmission}`,
      "--runtime-config=resource.k8s.io/v1alpha3=true",
    ],
  });
  const { client } = upstream;
  await createAll(client, cluster.objects);
  // kube-scheduler's queueing hints miss some victims' ends, so its preemption is followed only to the nomination.
  const flags = ["--feature-gates=SchedulerAsyncPreemption=false"];
  await upstream.startScheduler(configurationOf(trial, extender.addr.port), flags);
  using submitter = new PodSubmitter(client, "nominated");
  const sources = createSources({ ...cliPlatform(), client }, { features });
  using _informers = { [Symbol.dispose]: () => sources.all.forEach((each) => each.stop()) };
  for (const informer of sources.all) informer.start();
  await Promise.all(sources.all.map(({ synced }) => synced));
  if (sources.devices.claims.list().length > 0) await sources.selectorsLoaded;
  const snapshot = new Snapshot(sources.listers);
  for (const node of sources.nodes.list()) snapshot.setNode(node);
  const profile = profileWithUserPlugins([], settingsOf(trial), features);

  const steps: Step[] = [];
  for (const pod of cluster.pods) {
    const info = podInfo({ ...pod, metadata: { ...pod.metadata, uid: pod.metadata?.name ?? "" } });
    const claim = () => sources.devices.claims.get(info.key);
    const { fitting } = explain(profile, snapshot, info);
    const ours = await decide(pod, fitting[0]?.node ?? null);
    favored = ours.node;
    const { outcome, admitted } = await submitter.submit(pod);
    const about = JSON.stringify({ seed, ours, upstream: outcome, claim: claim()?.spec, pod, fitting });
    assert.deepEqual(ours, outcome, about);
    // The extender may see a preempting pod again while its victims terminate.
    const feasible = outcome.victims.length > 0 ? [] : shown.get(info.name) ?? [];
    assert.deepEqual(fitting.map(({ node }) => node).sort(), feasible, about);
    for (const victim of outcome.victims) snapshot.removePod(victim);
    if (outcome.node !== null) snapshot.setPod(info, outcome.node);
    if (outcome.node !== null && claim() !== undefined) await until(() => claim()?.status?.allocation);
    steps.push({ pod: admitted, outcome, isTie: fitting.length > 1 && fitting[0]?.total === fitting[1]?.total });
  }
  return steps;
}

function testAgainst(version: UpstreamVersion, title: string, body: () => Promise<void>): void {
  testWith(upstreamPrograms(version), title, body);
}

for (const seed of seeds) {
  const kubernetesVersion = seed % 2 === 0 ? "1.33" : "1.34";
  const title =
    `our scheduler, live and in virtual time, decides as kube-scheduler ${kubernetesVersion} does: seed ${seed}`;
  testAgainst(kubernetesVersion, title, async () => {
    const random = prng(seed);
    const cluster = clusterWithWorkloads(random, kubernetesVersion);
    const scoringStrategy = seed % 3 === 0 ? randomStrategy(random) : undefined;
    const trial: Trial = { seed, kubernetesVersion, featureGates: ["PodLevelResources"], scoringStrategy, cluster };
    await using ours = await startOurs(cluster.objects, settingsOf(trial), featuresOf(trial));
    using submitter = new PodSubmitter(ours.client, "bound");
    const steps = await compareWithUpstream(trial, async (pod) => (await submitter.submit(pod)).outcome);

    const arrivals = steps.map(({ pod, outcome }) => ({ pod, isWithdrawn: outcome.node === null }));
    const virtual = await decideVirtually(cluster.objects, arrivals, settingsOf(trial), featuresOf(trial));
    for (const [i, { pod, outcome }] of steps.entries()) {
      assert.deepEqual(virtual[i], outcome, JSON.stringify({ seed, virtual: virtual[i], upstream: outcome, pod }));
    }
    const seen = {
      placed: steps.filter(({ outcome }) => outcome.node !== null).length,
      preempting: steps.filter(({ outcome }) => outcome.victims.length > 0).length,
      refused: steps.filter(({ outcome }) => outcome.node === null).length,
    };
    console.log(JSON.stringify({ seed, ...seen, ties: steps.filter(({ isTie }) => isTie).length }));
    assert.ok(Object.values(seen).every((count) => count > 0), `all outcomes occur: ${JSON.stringify(seen)}`);
  });
}

// Virtual time has no claims, and two schedulers may allocate different devices. So only our plug-ins take part here.
testAgainst("1.34", "our scheduler filters and scores pods that claim devices as kube-scheduler does", async () => {
  const steps = await compareWithUpstream({
    seed: firstSeed,
    kubernetesVersion: "1.34",
    featureGates: ["DRAConsumableCapacity", "DRADeviceTaints", "DRAPartitionableDevices"],
    cluster: clusterWithDevices(prng(firstSeed)),
  }, (_pod, best) => Promise.resolve({ node: best, victims: [] }));
  const placed = steps.filter(({ outcome }) => outcome.node !== null);
  const allocated = placed.filter(({ pod }) => pod.spec?.resourceClaims !== undefined).length;
  const seen = { placed: placed.length - allocated, allocated, refused: steps.length - placed.length };
  assert.ok(Object.values(seen).every((count) => count >= 10), `all outcomes occur: ${JSON.stringify(seen)}`);
});

/** The operations of a live workload, on a fake API in virtual time. The test plays the scheduler. */
import { deepStrictEqual as equal, ok, partialDeepStrictEqual, rejects } from "node:assert/strict";
import type { PersistentVolume, PersistentVolumeClaim, Pod, ResourceV1ResourceClaim } from "../../../api/gen/types.ts";
import { matchesSelector, parseSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import type { ListOptions, RestClient, WatchOptions } from "../../../client/mod.ts";
import { ScriptedCluster } from "../../engine/run/testing.ts";
import { defaultNode } from "../../objects/shapes.ts";
import { copiesOf, type WorkloadOperation } from "../input/workload.ts";
import { stalledMs } from "../limits.ts";
import { ObjectFactory } from "./object_factory.ts";
import { warmUpCluster } from "./warm_up.ts";
import { WorkloadRun } from "./workload_run.ts";

const tickMs = 100;
const namespace = "default";
const plain: Pod = { kind: "Pod", spec: { containers: [{ name: "main", image: "a" }] } };
const twoNodes = {
  opcode: "createNodes",
  count: 2,
  template: (i: number) => ({ ...defaultNode, metadata: { name: `node-${i}` } }),
} as const;

/** Adds the two selectors that a run needs and the fake API lacks: those of labels, and that of bound pods. */
function targetOf({ subject: { client: fake, platform } }: ScriptedCluster) {
  const isBound = ({ spec }: Pod) => spec?.nodeName !== undefined;
  const client: RestClient = {
    ...fake,
    async list<T extends KubeObject>(info: resources.ResourceInfo, options: ListOptions = {}) {
      const { labelSelector = "", fieldSelector, ...rest } = options;
      const selector = parseSelector(labelSelector);
      const { items, metadata } = await fake.list<T>(info, rest);
      const isSelected = (each: T) =>
        matchesSelector(selector, each.metadata?.labels) &&
        (fieldSelector === undefined || isBound(each) === fieldSelector.includes("!="));
      return { items: items.filter(isSelected), metadata };
    },
    async *watch<T extends KubeObject>(info: resources.ResourceInfo, { fieldSelector: _, ...options }: WatchOptions) {
      for await (const change of fake.watch<T>(info, options)) {
        if (change.type === "BOOKMARK" || change.type === "ERROR" || isBound(change.object)) yield change;
      }
    },
  };
  return { client, platform, concurrency: 4, seed: 1 };
}

/** Moves the clock until the work has ended. @param onTick acts every 100 ms */
async function drive<T>({ time }: ScriptedCluster, work: Promise<T>, onTick: () => unknown = () => {}): Promise<T> {
  let isOver = false;
  void work.catch(() => {}).finally(() => isOver = true);
  for (await time.advance(0); !isOver; await time.advance(tickMs)) await onTick();
  return await work;
}

function perform(cluster: ScriptedCluster, operations: readonly WorkloadOperation[], onTick?: () => unknown) {
  const target = targetOf(cluster);
  const run = new WorkloadRun({ ...target, factory: new ObjectFactory(target.client) }, { name: "", operations });
  return drive(cluster, run.perform(), onTick);
}

/** Binds the waiting pods, or some of them, to the first node. @returns their number */
async function bindPods({ api }: ScriptedCluster, limit = Infinity): Promise<number> {
  const waiting = api.objects<Pod>(resources.pods).filter(({ spec }) => !spec?.nodeName).slice(0, limit);
  const node = api.objects<KubeObject>(resources.nodes)[0]?.metadata?.name ?? "";
  for (const { metadata } of waiting) await api.client.bind(metadata?.namespace ?? "", metadata?.name ?? "", "", node);
  return waiting.length;
}

Deno.test("churn creates its number of objects, or creates and deletes them in turn", async () => {
  async function counts(mode: "create" | "recreate", number: number): Promise<number[]> {
    using cluster = await ScriptedCluster.start();
    const seen: number[] = [];
    await perform(cluster, [
      { opcode: "churn", mode, number, namespace, intervalMs: tickMs, templates: [{ kind: "ConfigMap" }] },
      { opcode: "sleep", ms: 550 },
    ], () => seen.push(cluster.api.objects(resources.configMaps).length));
    return seen;
  }
  equal(await counts("create", 2), [1, 2, 2, 2, 2, 2]);
  equal(await counts("create", 0), [1, 2, 3, 4, 5, 6]);
  equal(await counts("recreate", 2), [1, 2, 1, 0, 1, 2]);
  equal(await counts("recreate", 0), [1, 0, 1, 0, 1, 0]);
});

Deno.test("deletePods deletes the pods with its labels at its rate", async () => {
  using cluster = await ScriptedCluster.start();
  const labelled = (app: string, count: number) =>
    ({ opcode: "createPods", namespace, pods: copiesOf({ ...plain, metadata: { labels: { app } } }, count) }) as const;
  const { log, violations } = await perform(cluster, [
    twoNodes,
    labelled("old", 3),
    labelled("kept", 1),
    { opcode: "deletePods", namespace, labels: { app: "old" }, perSecond: 2, skipWaitToCompletion: false },
  ], () => bindPods(cluster));
  const [firstMs = NaN] = log.endedMs;
  equal(log.endedMs.slice(0, 3).map((ms) => ms - firstMs), [0, 500, 1_000]);
  equal([cluster.api.objects(resources.pods).length, violations], [1, []]);
});

Deno.test("a steady state replaces each bound pod until its time is over, and leaves none", async () => {
  using cluster = await ScriptedCluster.start();
  let bound = 0;
  const { log, violations } = await perform(cluster, [
    twoNodes,
    { opcode: "createPods", namespace, pods: copiesOf(plain, 2), collectMetrics: true, steadyMs: 1_000 },
  ], async () => bound += await bindPods(cluster));
  // Each of the two pods is bound every 100 ms.
  ok(bound >= 20 && bound <= 22, `${bound} pods`);
  equal([log.nodes.length, cluster.api.objects(resources.pods), violations], [bound, [], []]);
});

Deno.test("a barrier for attempts waits while the scheduler makes progress, and names the pods that it never tried", async () => {
  async function violationsAfter(triedCount: number): Promise<readonly string[]> {
    using cluster = await ScriptedCluster.start();
    let ticks = 0;
    const { violations } = await perform(cluster, [
      twoNodes,
      { opcode: "createPods", namespace, pods: copiesOf(plain, 4), skipWaitToCompletion: true },
      { opcode: "barrier", namespaces: [], untilAttempted: true },
      // The pauses are shorter than a stall, and together longer.
    ], () => ++ticks % (stalledMs / 2 / tickMs) === 0 && triedCount-- > 0 && bindPods(cluster, 1));
    return violations;
  }
  equal(await violationsAfter(4), []);
  equal(await violationsAfter(1), ["the scheduler never tried 3 pods"]);
});

Deno.test("createVolumes gives each claim a volume with a handle of its own, and binds them if asked", async () => {
  for (const isBound of [true, false]) {
    using cluster = await ScriptedCluster.start();
    const volume = () => ({ kind: "PersistentVolume", spec: { csi: { driver: "disks", volumeHandle: "" } } });
    const claim = () => ({ kind: "PersistentVolumeClaim" });
    await perform(cluster, [{ opcode: "createVolumes", namespace, count: 1, volume, claim, isBound }]);
    const [{ metadata, spec } = {}] = cluster.api.objects<PersistentVolumeClaim>(resources.persistentVolumeClaims);
    const [disk] = cluster.api.objects<PersistentVolume>(resources.persistentVolumes);
    equal(disk?.spec?.csi?.volumeHandle, disk?.metadata?.name);
    equal(
      [spec?.volumeName, disk?.spec?.claimRef?.uid, metadata?.annotations?.["pv.kubernetes.io/bind-completed"]],
      isBound ? [disk?.metadata?.name, metadata?.uid, "yes"] : [undefined, undefined, undefined],
    );
  }
});

Deno.test("allocResourceClaims gives each claim free devices of one node, and no device twice", async () => {
  const claims = (...counts: number[]): WorkloadOperation[] => [{
    opcode: "createAny",
    count: counts.length,
    namespace,
    template: (i) => ({
      kind: "ResourceClaim",
      spec: { devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "a", count: counts[i] } }] } },
    }),
  }, { opcode: "allocResourceClaims", namespace }];
  const setUp = [twoNodes, { opcode: "createResourceDriver", driver: "gpus", nodes: /^node-/, devices: 2 }] as const;
  using cluster = await ScriptedCluster.start();
  await perform(cluster, [...setUp, ...claims(1, 2), ...claims(1)]);
  const results = cluster.api.objects<ResourceV1ResourceClaim>(resources.resourceClaims)
    .map(({ status }) => status?.allocation?.devices?.results ?? []);
  equal(results.map((own) => [own.length, new Set(own.map(({ pool }) => pool)).size]), [[1, 1], [2, 1], [1, 1]]);
  equal(new Set(results.flat().map(({ pool, device }) => `${pool}/${device}`)).size, 4);
  using other = await ScriptedCluster.start();
  await rejects(perform(other, [...setUp, ...claims(3)]), /no node has free devices/);
});

Deno.test("updateAny changes a pod's labels, containers and status, and keeps what the template lacks", async () => {
  using cluster = await ScriptedCluster.start();
  const metadata = { name: "p" };
  const containers = [{ name: "main", image: "a" }, { name: "side", image: "a" }];
  const before = { kind: "Pod", metadata, spec: { containers, schedulingGates: [{ name: "wait" }], hostname: "h" } };
  const after = {
    kind: "Pod",
    metadata: { ...metadata, labels: { step: "2" } },
    spec: { containers: [{ name: "side", image: "b" }] },
    status: { message: "changed" },
  };
  await perform(cluster, [
    { opcode: "createAny", count: 1, namespace, template: () => before },
    { opcode: "updateAny", count: 1, namespace, template: () => after, perSecond: 0, subresource: undefined },
  ]);
  const [pod] = cluster.api.objects<Pod>(resources.pods);
  partialDeepStrictEqual(pod, { metadata: after.metadata, spec: { hostname: "h" }, status: after.status });
  equal([pod?.spec?.containers.map(({ image }) => image), pod?.spec?.schedulingGates], [["a", "b"], undefined]);
});

Deno.test("a warm-up schedules exactly its number of pods and one more, and leaves nothing", async () => {
  for (const warmUp of [0, 7]) {
    using cluster = await ScriptedCluster.start();
    let bound = 0;
    const running = warmUpCluster(targetOf(cluster), () => 0, { warmUp, onStatus() {} });
    equal(await drive(cluster, running, async () => bound += await bindPods(cluster)), {
      pods: warmUp,
      isLevel: false,
    });
    equal([bound, cluster.api.objects(resources.pods), cluster.api.objects(resources.nodes)], [warmUp + 1, [], []]);
  }
});

Deno.test("a warm-up ends after about 25 s with a slow scheduler, and fails without one", async () => {
  using cluster = await ScriptedCluster.start();
  const warmUp = () => warmUpCluster(targetOf(cluster), () => 0, { onStatus() {} });
  let ticks = 0;
  const { pods, isLevel } = await drive(cluster, warmUp(), () => ++ticks % 10 === 0 && bindPods(cluster, 1));
  ok(!isLevel && pods >= 22 && pods <= 26 && ticks <= 270, `${pods} pods in ${ticks} ticks`);
  await rejects(drive(cluster, warmUp()), /does not place a plain pod: does it use \$KUBECONFIG/);
});

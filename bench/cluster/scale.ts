import type { Pod } from "../../api/gen/types.ts";
import { nodes, pathOf, pods } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { prng } from "../../base/prng.ts";
import { table } from "../../cli/output.ts";
import { createBatchingTransport, createRestClient } from "../../client/mod.ts";
import { percentile } from "../../experiments/report/statistics.ts";
import { type LiveCluster, startLiveCluster } from "../live_cluster.ts";
import { describeMachine } from "../machine.ts";
import { inParallel } from "../workers.ts";
import { PodWaiter } from "./arrivals.ts";
import { bareNode, smallPod } from "./objects.ts";
import { formatThreeDigits } from "./run.ts";
import type { Figures } from "./steps.ts";
import { failureCountsOf, memoryByKind } from "./vitals.ts";

export interface ScaleOptions {
  readonly nodes: number;
  readonly pods: number;
  readonly controlPlanes: number;
}

const writers = 256;
const settleMs = 3_000;

/** Measures one cluster at a tenth of the size and then at full size, to show how each figure grows. */
export async function benchScale(input: ScaleOptions, log: (line: string) => void) {
  const machine = await describeMachine();
  await using cluster = await startLiveCluster({ controlPlanes: input.controlPlanes, hollowNodes: 0, log });
  const batches = createBatchingTransport(must(cluster.transports[0], "an apiserver"));
  const client = createRestClient(batches, { encoding: "json", userAgent: "sauropod-bench" });
  const first = await failureCountsOf(cluster);
  const sizes: Figures[] = [];
  let from = { nodes: 0, pods: 0 };
  for (const share of [0.1, 1]) {
    const to = { nodes: Math.ceil(input.nodes * share), pods: Math.ceil(input.pods * share) };
    const more = { nodes: to.nodes - from.nodes, pods: to.pods - from.pods };
    log(`growing to ${to.nodes} nodes and ${to.pods} pods`);
    await inParallel(more.nodes, writers, async (i) => void await client.create(nodes, bareNode(from.nodes + i)));
    const startedAt = performance.now();
    await inParallel(more.pods, writers, async (i) => {
      await client.create(pods, smallPod(from.pods + i, from.nodes + i % more.nodes));
    });
    const fillMs = (performance.now() - startedAt) / more.pods;
    await cluster.platform.timers.sleep(settleMs);
    const memory = Object.entries(await memoryByKind(cluster)).map(([kind, mb]) => [`memory of ${kind}, MB`, mb]);
    sizes.push({
      ...to,
      "filling, ms a pod": fillMs,
      ...await latencies(cluster, to),
      ...Object.fromEntries(memory),
      "elections so far": (await failureCountsOf(cluster)).term - first.term,
    });
    from = to;
  }
  return { benchmark: "scale", input, machine, sizes };
}

async function latencies(cluster: LiveCluster, size: { nodes: number; pods: number }): Promise<Figures> {
  const { direct } = cluster;
  const random = prng(1);
  const figures: Record<string, number> = {};
  async function time(what: string, times: number, call: (index: number) => Promise<unknown>): Promise<void> {
    const samples = [];
    for (let i = 0; i < times; i++) {
      const startedAt = performance.now();
      await call(i);
      samples.push(performance.now() - startedAt);
    }
    figures[`${what}, p50 ms`] = percentile(samples, 50) ?? NaN;
    figures[`${what}, longest ms`] = Math.max(...samples);
  }
  const namespace = "default";
  const anyPod = () => `pod-${random.int(size.pods)}`;
  await time("get a pod", 200, () => direct.get(pods, anyPod(), namespace));
  await time(
    "patch a pod",
    200,
    (i) => direct.patch(pods, { name: anyPod(), namespace }, "merge", { metadata: { annotations: { n: `${i}` } } }),
  );
  using bound = await PodWaiter.of(direct, "spec.nodeName!=", "kube-public");
  await time("create -> bound", 100, (i) => {
    const pod: Pod = { ...smallPod(i), metadata: { name: `probe-${size.pods}-${i}`, namespace: "kube-public" } };
    return bound.create(pod);
  });
  await time("list a page of 500", 20, () => direct.list(pods, { limit: 500 }));
  await time(
    "list a node's pods",
    20,
    () => direct.list(pods, { fieldSelector: `spec.nodeName=node-${random.int(size.nodes)}` }),
  );
  await time("list by a label", 20, (i) => direct.list(pods, { labelSelector: `app=app-${i}` }));
  // Discard the body: buffering it would take this process longer than the apiserver takes to send it.
  await time("list all pods", 3, async () => {
    const transport = must(cluster.transports[0], "an apiserver");
    const { status, body } = await transport(pathOf(pods), { method: "GET", headers: {}, stream: true });
    if (status !== 200 || body === null) throw new Error(`A list of all pods was answered ${status}`);
    await body.pipeTo(new WritableStream());
  });
  return figures;
}

export function tableOf([tenth = {}, whole = {}]: readonly Figures[]): string {
  return table(
    ["", "A TENTH", "ALL", "GROWTH"],
    Object.entries(tenth).map(([row, small]) => {
      const large = whole[row] ?? NaN;
      return [
        row,
        formatThreeDigits(small),
        formatThreeDigits(large),
        small === 0 ? "" : `${(large / small).toFixed(1)}x`,
      ];
    }),
  );
}

import type { ConfigMap } from "../../api/gen/types.ts";
import { configMaps } from "../../api/resources.ts";
import { createInformer } from "../../client/mod.ts";
import { adminClient } from "../../cluster/host/access/api_access.ts";
import { requireRunning } from "../../cluster/operations/control/processes.ts";
import { LatencyHistogram } from "../../experiments/report/histogram.ts";
import { propagationPolicies, type PropagationPolicy } from "../../federation/mod.ts";
import { mapLimit, pollUntil } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { cpuSeconds } from "../machine.ts";
import { type Clusters, secondsSince } from "./clusters.ts";

const namespace = "default";
const labels = { bench: "federation" };
const warmUps = 50;
const samples = 200;
/** The pause between single objects, so that the hub is idle when each is created. */
const pauseMs = 100;
const creationsAtOnce = 32;
const propagationTimeoutMs = 1_200_000;

/** Measures the time from creating ConfigMaps on the hub until the members' watches report them. */
export async function measurePropagation({ hub: spec, members, platform, log }: Clusters, sizes: readonly number[]) {
  const hub = adminClient(spec, platform);
  await hub.create<PropagationPolicy>(propagationPolicies, {
    metadata: { name: "bench", namespace },
    spec: {
      resourceSelectors: [{ apiVersion: "v1", kind: "ConfigMap", labelSelector: { matchLabels: labels } }],
      placement: {},
    },
  });
  let arrivals: number[] = [];
  using informers = new DisposableStack();
  for (const client of members.values()) {
    const informer = createInformer(client, configMaps, { namespace, labelSelector: "bench=federation" }, platform);
    informer.subscribe({ added: () => arrivals.push(performance.now()) });
    informer.start();
    informers.defer(() => informer.stop());
    await informer.synced;
  }
  let created = 0;
  /** Creates `count` objects. Returns the start time and the arrival time of each object in each member. */
  async function send(count: number): Promise<{ startedAt: number; arrivals: number[] }> {
    arrivals = [];
    const startedAt = performance.now();
    await mapLimit(
      Array.from({ length: count }, () => `object-${created++}`),
      creationsAtOnce,
      (name) =>
        hub.create<ConfigMap>(configMaps, { metadata: { name, namespace, labels }, data: { text: "x".repeat(200) } }),
    );
    const description = () => `${count} objects in each member: ${arrivals.length} have arrived in all`;
    await pollUntil(
      platform,
      { description, timeoutMs: propagationTimeoutMs, intervalMs: 20 },
      () => arrivals.length >= count * members.size,
    );
    return { startedAt, arrivals };
  }

  const latency = new LatencyHistogram();
  for (let i = 0; i < warmUps + samples; i++) {
    const { startedAt, arrivals } = await send(1);
    if (i >= warmUps) { for (const at of arrivals) latency.record(at - startedAt); }
    await platform.timers.sleep(pauseMs);
  }
  const cpuOf = () => Promise.all([[spec.name], [...members.keys()]].map((names) => cpuOfClusters(names, platform)));
  const batches = [];
  for (const objects of sizes) {
    const before = await cpuOf();
    const { startedAt, arrivals } = await send(objects);
    const [hubCpuSeconds = 0, membersCpuSeconds = 0] = (await cpuOf()).map((each, i) =>
      Math.round(10 * (each - (before[i] ?? 0))) / 10
    );
    const seconds = secondsSince(startedAt, arrivals.at(-1));
    log(`${objects} objects in ${seconds} s`);
    batches.push({ objects, seconds, hubCpuSeconds, membersCpuSeconds });
  }
  return { latency, batches };
}

async function cpuOfClusters(names: readonly string[], platform: Platform): Promise<number> {
  const statuses = await Promise.all(names.map((name) => requireRunning(name, platform)));
  return statuses.flatMap(({ components }) => components).reduce(
    (sum, { pid }) => sum + (pid ? cpuSeconds(pid) : 0),
    0,
  );
}

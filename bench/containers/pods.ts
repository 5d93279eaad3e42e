import type { Pod } from "../../api/gen/types.ts";
import { pods as podsInfo } from "../../api/resources.ts";
import { createInformer } from "../../client/mod.ts";
import type { LiveCluster } from "../live_cluster.ts";

/** Creates pods as `kubectl run` does and follows their progress with a watch. */

const timeoutMs = 120_000;

export interface PodLoad {
  /** Starts each pod once the previous one runs. Returns each pod's milliseconds from POST to Running. */
  inTurn(count: number): Promise<number[]>;
  /** Starts all pods concurrently. Returns each pod's milliseconds from the first POST to Running, ascending. */
  atOnce(count: number): Promise<number[]>;
  removeAll(): Promise<void>;
  stop(): void;
}

export async function openPodLoad(cluster: LiveCluster, image: string): Promise<PodLoad> {
  const runningAt = new Map<string, number>();
  const existingPods = new Set<string>();
  let changed = Promise.withResolvers<void>();
  const onPod = ({ metadata, status }: Readonly<Pod>) => {
    const name = metadata?.name ?? "";
    existingPods.add(name);
    if (status?.phase === "Running" && !runningAt.has(name)) runningAt.set(name, performance.now());
    changed.resolve();
  };
  const informer = createInformer<Pod>(
    cluster.direct,
    podsInfo,
    { namespace: "default", gatherMs: 0 },
    cluster.platform,
  );
  informer.subscribe({
    added: onPod,
    updated: (_, pod) => onPod(pod),
    deleted({ metadata }) {
      existingPods.delete(metadata?.name ?? "");
      changed.resolve();
    },
  });
  informer.start();
  await informer.synced;

  async function until(what: string, condition: () => boolean): Promise<void> {
    const deadline = Promise.withResolvers<never>();
    const timer = setTimeout(() => deadline.reject(new Error(`Still waiting until ${what}`)), timeoutMs);
    try {
      while (!condition()) {
        changed = Promise.withResolvers();
        await Promise.race([changed.promise, deadline.promise]);
      }
    } finally {
      clearTimeout(timer);
    }
  }

  let createdCount = 0;
  async function create(): Promise<string> {
    const name = `pod-${++createdCount}`;
    await cluster.client.create<Pod>(podsInfo, podObject(name, image));
    return name;
  }

  return {
    async inTurn(count) {
      const durationsMs: number[] = [];
      for (let index = 0; index < count; index++) {
        const startedAt = performance.now();
        const name = await create();
        await until(`${name} runs`, () => runningAt.has(name));
        durationsMs.push((runningAt.get(name) ?? Infinity) - startedAt);
      }
      return durationsMs;
    },
    async atOnce(count) {
      const began = performance.now();
      const names = await Promise.all(Array.from({ length: count }, create));
      await until(`${count} pods run`, () => names.every((name) => runningAt.has(name)));
      return names.map((name) => (runningAt.get(name) ?? Infinity) - began).sort((a, b) => a - b);
    },
    async removeAll() {
      await cluster.client.deleteCollection(podsInfo, { namespace: "default", gracePeriodSeconds: 0 });
      await until("all pods have gone", () => existingPods.size === 0);
    },
    stop: () => informer.stop(),
  };
}

/** Returns the pod that `kubectl run NAME --image=IMAGE -- sleep 1000000` creates. */
function podObject(name: string, image: string): Pod {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", labels: { run: name } },
    spec: { containers: [{ name, image, args: ["sleep", "1000000"], resources: {} }] },
  };
}

import { realTime } from "../workers.ts";
import { pollUntil } from "../../platform/async/mod.ts";
import { configMaps, pathOf } from "../../api/resources.ts";
import { utf8 } from "../../base/bytes.ts";
import { createInformer, createRestClient, createTransport, type Transport } from "../../client/mod.ts";
import { apiServerUrls } from "../../cluster/model/topology.ts";
import type { LiveCluster } from "../live_cluster.ts";
import type { StepResult } from "./steps.ts";

const settleMs = 1_000;
const backTimeoutMs = 30_000;
const askEveryMs = 2;

/**
 * Kills the client's apiserver with SIGKILL `kills` times; the supervisor restarts it. Each sample is the longest time
 * without a response around a kill. An informer must resume its watch without a relist.
 */
export async function killApiServers(cluster: LiveCluster, kills: number): Promise<StepResult> {
  const samplesMs: number[] = [];
  let relists = 0;
  for (let i = 0; i < kills; i++) {
    const name = `apiserver-${i % cluster.spec.controlPlanes}`;
    await using client = startClient(cluster, i % cluster.spec.controlPlanes);
    await client.synced;
    const before = client.lists();
    const pid = (await cluster.pids()).get(name);
    if (pid === undefined) throw new Error(`${name} does not run`);
    client.reset();
    Deno.kill(pid, "SIGKILL");
    await waitForRestart(cluster, name, pid);
    samplesMs.push(client.longestGapMs());
    await client.sees(`gap-${crypto.randomUUID().slice(0, 8)}`);
    relists += client.lists() - before;
  }
  return { samplesMs, figures: { longestGapMs: Math.max(...samplesMs), relists } };
}

interface Client extends AsyncDisposable {
  readonly synced: Promise<void>;
  lists(): number;
  reset(): void;
  longestGapMs(): number;
  sees(name: string): Promise<void>;
}

/** Starts a polling client and an informer. Both connect to apiserver number `first` initially. */
function startClient(cluster: LiveCluster, first: number): Client {
  const { ca, cert, key } = cluster.tls;
  const urls = apiServerUrls(cluster.spec);
  const endpoints = [...urls.slice(first), ...urls.slice(0, first)];
  // Makes the transport pick the first endpoint.
  const random = { ...cluster.platform.random, int: () => 0, next: () => 0.5 };
  const transport = createTransport({ endpoints, tls: { ca, cert, key } }, { ...cluster.platform, random });
  let lists = 0;
  const countingTransport: Transport = (path, init) => {
    if (!/[?&]watch=true/.test(path)) lists++;
    else if (/[?&]sendInitialEvents=true/.test(path)) lists++;
    return transport(path, init);
  };
  const rest = createRestClient(countingTransport, { encoding: "json", userAgent: "sauropod-bench" });
  const informer = createInformer(rest, configMaps, { namespace: "default" }, cluster.platform);
  const waiters = new Map<string, () => void>();
  informer.subscribe({ added: ({ metadata }) => waiters.get(metadata?.name ?? "")?.() });
  informer.start();
  const headers = { accept: "application/json", "content-type": "application/json" };
  const path = pathOf(configMaps, "kube-system", "extension-apiserver-authentication");
  let answeredAt = performance.now();
  let longest = 0;
  let stopped = false;
  const probeLoop = (async () => {
    while (!stopped) {
      const response = await transport(path, { method: "GET", headers }).catch(() => null);
      if (response !== null && response.status < 500) {
        const now = performance.now();
        longest = Math.max(longest, now - answeredAt);
        answeredAt = now;
      }
      await new Promise((resolve) => setTimeout(resolve, askEveryMs));
    }
  })();
  return {
    synced: informer.synced,
    lists: () => lists,
    reset: () => {
      longest = 0;
    },
    longestGapMs: () => longest,
    async sees(name) {
      const seen = new Promise<void>((resolve) => void waiters.set(name, resolve));
      const body = utf8(JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } }));
      const response = await transport(pathOf(configMaps, "default"), { method: "POST", headers, body });
      if (!response.ok) throw new Error(`POST: ${response.status} ${await response.text()}`);
      await seen;
    },
    async [Symbol.asyncDispose]() {
      stopped = true;
      informer.stop();
      await probeLoop;
      transport.close();
    },
  };
}

async function waitForRestart(cluster: LiveCluster, name: string, oldPid: number): Promise<void> {
  await pollUntil(
    realTime,
    { timeoutMs: backTimeoutMs, intervalMs: 50, description: `${name} to restart` },
    async () => {
      const pid = (await cluster.pids()).get(name);
      return pid !== undefined && pid !== oldPid && await cluster.isReady(name);
    },
  );
  await realTime.timers.sleep(settleMs);
}

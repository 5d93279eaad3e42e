import type { Pod, Service } from "../../api/gen/types.ts";
import { pods, services } from "../../api/resources.ts";
import { adminClient, adminTransport } from "../../cluster/host/access/api_access.ts";
import { applyObjects } from "../../cluster/operations/lifecycle/apply_objects.ts";
import { readManifests } from "../../cluster/operations/lifecycle/bootstrap.ts";
import { signalProcess } from "../../cluster/system/processes.ts";
import { readProcessTable } from "../../cluster/operations/control/cleanup.ts";
import { requireRunning } from "../../cluster/operations/control/processes.ts";
import { isReady } from "../../cluster/model/ready.ts";
import { ownProgram } from "../../cluster/directory/program.ts";
import { pollUntil } from "../../platform/async/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { type Clusters, secondsSince } from "./clusters.ts";

const victim = "member2";
const pollOptions = { timeoutMs: 120_000, intervalMs: 100 };
const requestPeriodMs = 50;
const requestTimeoutMs = 1_000;

/** Freezes and then resumes one member while the tutorial's application runs with two replicas per member. */
export async function measureFailovers({ hub, members, platform, log }: Clusters, rounds: number) {
  const objects = await readManifests([{ path: ownProgram.file("examples/federation.yaml") }]);
  await applyObjects(objects, adminTransport(hub, platform), platform);
  const all = [...members.keys()];
  /** Waits until each named member has `each` Ready pods. Returns the lowest total that it observed. */
  async function untilReady(names: readonly string[], each: number): Promise<number> {
    let fewest = Infinity;
    let counts = [0];
    await pollUntil(
      platform,
      { ...pollOptions, description: () => `${each} pods in each, not ${counts}` },
      async () => {
        const lists = await Promise.all(
          names.map((name) => members.get(name)?.list<Pod>(pods, { namespace: "default" })),
        );
        counts = lists.map((list) =>
          list?.items.filter((pod) => isReady(pod) && !pod.metadata?.deletionTimestamp).length ?? 0
        );
        fewest = Math.min(fewest, counts.reduce((sum, count) => sum + count));
        return counts.every((count) => count === each);
      },
    );
    return fewest;
  }
  await untilReady(all, 2);
  const { status } = await adminClient(hub, platform).get<Service>(services, "hello", "default");
  const url = `http://${status?.loadBalancer?.ingress?.[0]?.ip}:8080/healthz`;
  await pollUntil(platform, { ...pollOptions, description: url }, () => succeeds(url));

  const results = [];
  for (let round = 0; round < rounds; round++) {
    await platform.timers.sleep(2_000);
    const pids = await processesOf(victim, platform);
    const frozenAt = performance.now();
    const requests: Promise<number>[] = [];
    const requestTimer = setInterval(() => {
      const sentAt = performance.now();
      requests.push(succeeds(url).then((isOk) => isOk ? frozenAt : sentAt));
    }, requestPeriodMs);
    for (const pid of pids) signalProcess(pid, "SIGSTOP");
    let failoverSeconds: number;
    let lastFailureSeconds: number;
    try {
      await untilReady(all.filter((name) => name !== victim), 3).finally(() => clearInterval(requestTimer));
      failoverSeconds = secondsSince(frozenAt);
      lastFailureSeconds = secondsSince(frozenAt, Math.max(frozenAt, ...await Promise.all(requests)));
    } finally {
      for (const pid of pids) signalProcess(pid, "SIGCONT");
    }
    const resumedAt = performance.now();
    const fewestReady = await untilReady(all, 2);
    const result = { lastFailureSeconds, failoverSeconds, failbackSeconds: secondsSince(resumedAt), fewestReady };
    log(JSON.stringify(result));
    results.push(result);
  }
  return results;
}

/** Returns a cluster's pids, supervisor first, because a running supervisor would restart the others. */
async function processesOf(name: string, platform: Platform): Promise<number[]> {
  const { supervisorPid, components } = await requireRunning(name, platform);
  const { parents, marked } = readProcessTable(name);
  const containers = [...parents].filter(([pid, parent]) => marked.has(pid) || marked.has(parent)).map(([pid]) => pid);
  return [supervisorPid, ...components.flatMap(({ pid }) => pid ?? []), ...containers];
}

/** Returns whether a GET on a new connection responds with "ok". */
async function succeeds(url: string): Promise<boolean> {
  using client = Deno.createHttpClient({});
  const options = { client, signal: AbortSignal.timeout(requestTimeoutMs) };
  return await fetch(url, options).then(async (response) => await response.text() === "ok").catch(() => false);
}

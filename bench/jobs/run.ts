/** Measures the CPU time of pods' whole lives: from the submission of their Jobs until all have succeeded. */
import type { Job } from "../../api/gen/types.ts";
import { jobs } from "../../api/resources.ts";
import { createInformer } from "../../client/mod.ts";
import { cliPlatform } from "../../cluster/mod.ts";
import { startKubernetes } from "../../experiments/bench/live/kubernetes.ts";
import type { MeasuredCluster } from "../../experiments/bench/live/measure.ts";
import { pollUntil } from "../../platform/async/mod.ts";
import { startLiveCluster } from "../live_cluster.ts";
import { profileCluster } from "../profile.ts";
import { measuredSauropod } from "../scheduling/clusters.ts";
import { inParallel } from "../workers.ts";
import { startStandInNodes } from "./stand_in_nodes.ts";

const podsPerJob = 20;
const runMs = 1_000;
const namespace = "default";

export interface JobsOptions {
  readonly jobs: number;
  readonly nodes: number;
  readonly profile: string | undefined;
  readonly log: (line: string) => void;
}

export interface JobsCost {
  readonly pods: number;
  readonly seconds: number;
  /** The CPU seconds of each process. */
  readonly cpu: Readonly<Record<string, number>>;
}

/** @param hasKubelets whether hollow kubelets run the pods. They also record Events, and their own CPU time counts. */
export async function costOnSauropod(
  { jobs, nodes, profile, log }: JobsOptions,
  hasKubelets: boolean,
): Promise<JobsCost> {
  const hollowNodes = hasKubelets ? nodes : 0;
  await using live = await startLiveCluster({ controlPlanes: 1, hollowNodes, ...profile && { profile }, log });
  using standIns = hasKubelets ? null : await startStandInNodes({ count: nodes, runMs }, live.direct, live.platform);
  const stopProfiles = profile === undefined ? null : await profileCluster(live, profile);
  const cost = await measure(await measuredSauropod(live), jobs, standIns?.check);
  await stopProfiles?.();
  return cost;
}

export async function costOnKubernetes({ jobs, nodes }: JobsOptions): Promise<JobsCost> {
  await using cluster = await startKubernetes({ etcdMembers: 1, hasControllers: true }, cliPlatform());
  using standIns = await startStandInNodes({ count: nodes, runMs }, cluster.client, cluster.platform);
  return await measure(cluster, jobs, standIns.check);
}

async function measure(cluster: MeasuredCluster, count: number, check = () => {}): Promise<JobsCost> {
  const { client, platform, cpuSeconds = () => new Map<string, number>() } = cluster;
  const watched = createInformer<Job>(client, jobs, { namespace }, platform);
  const awaitComplete = (total: number) =>
    pollUntil(platform, { timeoutMs: 3_600_000, intervalMs: 100, description: `${total} Jobs to complete` }, () => {
      check();
      return watched.list().filter(({ status }) => status?.completionTime !== undefined).length === total;
    });
  watched.start();
  try {
    // One Job shows that all components have started, so that their start is not measured.
    await client.create(jobs, jobOf("first"));
    await awaitComplete(1);
    const before = cpuSeconds();
    const beganAtMs = platform.clock.monotonic();
    await inParallel(count, 8, (i) => client.create(jobs, jobOf(`job-${i}`)));
    await awaitComplete(1 + count);
    return {
      pods: count * podsPerJob,
      seconds: (platform.clock.monotonic() - beganAtMs) / 1_000,
      cpu: Object.fromEntries(cpuSeconds().entries().map(([name, now]) => [name, now - (before.get(name) ?? 0)])),
    };
  } finally {
    watched.stop();
  }
}

function jobOf(name: string): Job {
  const container = { name: "work", image: "work", resources: { requests: { cpu: "10m", memory: "16Mi" } } };
  return {
    metadata: { name, namespace },
    spec: {
      completions: podsPerJob,
      parallelism: podsPerJob,
      template: {
        metadata: { annotations: { "sauropod.dev/exit-after": `${runMs}ms` } },
        spec: { restartPolicy: "Never", containers: [container] },
      },
    },
  };
}

/** Starts kube-scheduler beside a cluster's own scheduler, and reads the same metrics from both. */
import { must } from "../../base/assert.ts";
import { createTransport, type TransportOptions } from "../../client/mod.ts";
import { dataDirectory } from "../../cluster/directory/home.ts";
import { clusterPaths } from "../../cluster/directory/paths.ts";
import { createAuthority } from "../../cluster/host/authority/mod.ts";
import { instancesOf } from "../../cluster/model/mod.ts";
import { startOwnScheduler } from "../../experiments/bench/live/own_scheduler.ts";
import { sumOf } from "../../experiments/bench/live/scheduler_metrics.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";
import type { LiveCluster } from "../live_cluster.ts";

/** The `schedulerName` of each measured profile. The last two are profiles of one kube-scheduler. */
export const schedulerNames = {
  sauropod: "default-scheduler",
  kubeAllNodes: "kube-all-nodes",
  kubeSampling: "kube-sampling",
} as const;

export type Subject = keyof typeof schedulerNames;

export interface SchedulerReading {
  /** The number of decisions since the process started, and their total time. */
  readonly decisions: number;
  readonly decisionSeconds: number;
  readonly cachedNodes: number;
  readonly cachedPods: number;
}

export interface Schedulers extends AsyncDisposable {
  /** Scrapes the process that runs this profile. */
  read(subject: Subject): Promise<SchedulerReading>;
  /** Aborts if kube-scheduler exits. */
  readonly ended: AbortSignal;
  kubeSchedulerCpuSeconds(): number;
}

export async function startSchedulers({ spec, platform, tls }: LiveCluster): Promise<Schedulers> {
  await using stack = new AsyncDisposableStack();
  // The files go into the cluster's directory, which is removed after Ctrl-C too.
  const directory = dataDirectory(spec.name);
  const authority = await createAuthority("bench-kube-scheduler");
  const { cert, key } = await authority.issue({ commonName: "scheduler", names: ["127.0.0.1"], usage: "server" });
  const configuration = {
    apiVersion: "kubescheduler.config.k8s.io/v1",
    kind: "KubeSchedulerConfiguration",
    clientConnection: { kubeconfig: `${directory}/${clusterPaths.kubeconfig}`, qps: 5_000, burst: 5_000 },
    leaderElection: { leaderElect: false },
    profiles: [
      { schedulerName: schedulerNames.kubeAllNodes, percentageOfNodesToScore: 100 },
      { schedulerName: schedulerNames.kubeSampling },
    ],
  };
  await Deno.writeTextFile(`${directory}/kube-scheduler.json`, JSON.stringify(configuration));
  await Deno.writeTextFile(`${directory}/kube-scheduler.crt`, cert);
  await Deno.writeTextFile(`${directory}/kube-scheduler.key`, key, { mode: 0o600 });
  const [port] = freePorts(1);
  const script = [
    `exec kube-scheduler --config "$FILES.json" --tls-cert-file "$FILES.crt" --tls-private-key-file "$FILES.key"`,
    `--bind-address 127.0.0.1 --secure-port ${port} --authorization-always-allow-paths /metrics`,
  ].join(" ");
  const variables = { FILES: `${directory}/kube-scheduler` };
  const kubeScheduler = stack.use(startOwnScheduler({ name: "kube-scheduler", script, variables }, platform));

  const connect = (options: TransportOptions) =>
    stack.adopt(createTransport(options, platform), ({ close }) => close());
  const ownUrl = must(instancesOf(spec).find(({ name }) => name === "scheduler-0")?.metricsUrl, "a scheduler runs");
  const ours = connect({ endpoints: [new URL(ownUrl).origin], tls });
  const theirs = connect({ endpoints: [`https://127.0.0.1:${port}`], tls: { ca: authority.cert } });
  const running = stack.move();
  return {
    async read(subject) {
      const response = await (subject === "sauropod" ? ours : theirs)("/metrics", { method: "GET", headers: {} });
      const text = await response.text();
      if (response.status !== 200) throw new Error(`/metrics returned ${response.status}: ${text}`);
      return readingOf(text);
    },
    ended: kubeScheduler.ended,
    kubeSchedulerCpuSeconds: kubeScheduler.cpuSeconds,
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

/** A series that has had no observation yet may be absent, and counts as 0. */
function readingOf(text: string): SchedulerReading {
  return {
    decisions: sumOf(text, "scheduler_scheduling_algorithm_duration_seconds_count"),
    decisionSeconds: sumOf(text, "scheduler_scheduling_algorithm_duration_seconds_sum"),
    cachedNodes: sumOf(text, "scheduler_cache_size", /[{,]type="nodes"/),
    cachedPods: sumOf(text, "scheduler_cache_size", /[{,]type="pods"/),
  };
}

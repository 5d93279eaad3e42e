/**
 * Sauropod for programs: a highly available Kubernetes-compatible cluster, of live processes on this machine
 * (`Cluster.up`), or all of it in this isolate on virtual time (`Cluster.sim`).
 */
import { startEnvtest, startLiveCluster, startSimCluster } from "./cluster/mod.ts";

export type { ListOptions, ObjectList, RestClient, WatchChange, WatchOptions } from "./client/types.ts";
export type {
  JobFacts,
  JobQueue,
  QueuedJob,
  QueuePolicy,
  SchedulerNode,
  SchedulerPlugin,
  SchedulerResources,
  SchedulingContext,
} from "./scheduler/mod.ts";
export type * from "./api/gen/types.ts";
export {
  type BenchmarkOptions,
  type BenchReport,
  type ExperimentOptions,
  type ExperimentReport,
  runBenchmark,
  runExperiment,
} from "./experiments/mod.ts";
export * as resources from "./api/resources.ts";
export type {
  ChaosTarget,
  ClusterOptions,
  Duration,
  EnvtestOptions,
  LiveCluster,
  Manifest,
  SimChaos,
  SimClock,
  SimCluster,
  SimMachine,
  SimOptions,
  Within,
} from "./cluster/mod.ts";

/** The three ways to start a cluster. Each cluster is removed at the end of its `await using` block. */
export const Cluster: {
  /**
   * Starts a cluster of live processes on this machine, and resolves when all nodes are Ready. The options are the flags
   * of `sauropod up`, in camel case. Your kubeconfig is not changed.
   *
   * By default the cluster has a unique name, 3 control planes, 3 workers, the `fast` timers, the runtime `auto` and a
   * free port. It has 60 s to become ready.
   * @example
   * ```ts
   * import { Cluster, resources } from "sauropod";
   * await using cluster = await Cluster.up({ workers: 2 });
   * console.log((await cluster.client.list(resources.nodes)).items.length);
   * ```
   */
  readonly up: typeof startLiveCluster;
  /**
   * Starts an apiserver with an in-memory store in a child process, for the tests of a controller.
   *
   * By default `mode` is `api`, which runs nothing but the apiserver. The version of Kubernetes is that of the variable
   * `SAUROPOD_KUBERNETES_VERSION`, or else 1.36, with its default feature gates.
   * @example
   * ```ts
   * import { Cluster, resources } from "sauropod";
   * await using api = await Cluster.envtest({ kubernetesVersion: "1.35" });
   * console.log(api.kubeconfig, (await api.client.list(resources.namespaces)).items.length);
   * ```
   */
  readonly envtest: typeof startEnvtest;
  /**
   * Starts a whole cluster, from Raft to the kubelets, in this isolate on virtual time. The same `seed`, which is
   * required, and the same program give the same run on any machine. It runs on Deno only.
   *
   * By default the cluster has 3 control planes, 3 workers and the `fast` timers. Each node has 4 CPUs, 8 GiB of memory
   * and room for 110 pods.
   * @example
   * ```ts
   * import { Cluster } from "sauropod";
   * await using sim = await Cluster.sim({ seed: 7 });
   * await sim.apply("examples/hello.yaml");
   * await sim.ready("deploy/hello", { within: "30s" });
   * await sim.chaos.kill({ kind: "store", leader: true });
   * await sim.clock.advance("1m");
   * console.log(sim.traceHash());
   * ```
   */
  readonly sim: typeof startSimCluster;
} = { up: startLiveCluster, envtest: startEnvtest, sim: startSimCluster };

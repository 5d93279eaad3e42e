/**
 * Sauropod for programs: a highly available Kubernetes-compatible cluster, of live processes on this machine
 * (`Cluster.up`), or all of it in this isolate on virtual time (`Cluster.sim`).
 */
import { type SimCluster, type SimOptions, startEnvtest, startLiveCluster, startSimCluster } from "./cluster/mod.ts";

export type { ListOptions, ObjectList, RestClient, WatchChange, WatchOptions } from "./client/types.ts";
export type { SchedulerNode, SchedulerPlugin, SchedulerResources } from "./scheduler/mod.ts";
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

/** The whole cluster, Raft to kubelet, in this isolate on virtual time: the same seed does the same, anywhere. */
function sim(options: SimOptions): Promise<SimCluster> {
  return startSimCluster(options);
}

/**
 * Starts a cluster, which is removed at the end of the `await using` block.
 * @example
 * ```ts
 * import { Cluster, resources } from "sauropod";
 * await using cluster = await Cluster.up({ workers: 2 });
 * console.log((await cluster.client.list(resources.nodes)).items.length);
 *
 * await using sim = await Cluster.sim({ seed: 7 });
 * await sim.apply("examples/hello.yaml");
 * await sim.ready("deploy/hello", { within: "30s" });
 * await sim.chaos.kill({ kind: "store", leader: true });
 * await sim.clock.advance("1m");
 * console.log(sim.traceHash());
 * ```
 */
export const Cluster: {
  readonly up: typeof startLiveCluster;
  readonly envtest: typeof startEnvtest;
  readonly sim: typeof sim;
} = { up: startLiveCluster, envtest: startEnvtest, sim };

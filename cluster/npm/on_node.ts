/** The package's entry point on Node. It mirrors `mod.ts`, but runs clusters in a child process. */
import { startClusterInChild, startEnvtest } from "./child_cluster.ts";

export * as resources from "../../api/resources.ts";
export { runBenchmark, runExperiment } from "../../experiments/mod.ts";

export const Cluster: { up: typeof startClusterInChild; envtest: typeof startEnvtest; sim(): Promise<never> } = {
  up: startClusterInChild,
  envtest: startEnvtest,
  sim: (): Promise<never> => Promise.reject(new Error("Cluster.sim runs on Deno only")),
};

/** Decides which test files share a process, and which processes run together. Every list holds path prefixes. */

/** Timing-sensitive test files. Nothing runs concurrently with them. */
const runsAlone: readonly string[] = [
  "tests/long/chaos_test.ts",
  "tests/soak/bench_test.ts",
];

/** Live tests that download from npm. The others get a network namespace with only a loopback, where that is possible. */
const needsRegistry: readonly string[] = [
  "tests/e2e/clients_test.ts",
  "tests/long/client_node_test.ts",
  "tests/long/dashboard_test.ts",
  "tests/soak/dashboard_test.ts",
  "tests/soak/federation_helm_test.ts",
  "tests/long/kubectl_suite_test.ts",
  "tests/long/long_life_test.ts",
  "tests/soak/observing_test.ts",
  "tests/soak/operator_test.ts",
  "tests/long/package_test.ts",
  "tests/soak/package_test.ts",
  "tests/long/readme_test.ts",
  "tests/long/recovery_test.ts",
  "tests/soak/released_clusters_test.ts",
  "tests/soak/released_package_test.ts",
  "tests/long/rewriting_tasks_test.ts",
  "tests/long/site_test.ts",
  "tests/soak/site_test.ts",
  "tests/long/tutorial_test.ts",
  "tests/soak/tutorial_test.ts",
];

/** Tests that download from npm, but start their clusters in network namespaces that they make themselves. */
const makesOwnNetworks: readonly string[] = [
  "tests/long/readme_test.ts",
  "tests/long/tutorial_test.ts",
  "tests/soak/tutorial_test.ts",
];

/** Tests that start clusters. Each file has a process of its own. */
const live: readonly string[] = ["tests/e2e/", "tests/long/", "tests/soak/"];

/** Tests that compute on a simulated clock. They run at a low priority, in the time that the others spend waiting. */
const cpuBound: readonly string[] = [
  "api/",
  "asm/",
  "base/",
  "controllers/",
  "scheduler/",
  "tests/long/bad_objects_test.ts",
  "tests/soak/lasting_faults_test.ts",
  "tests/soak/recorded_test.ts",
  "tests/long/released_test.ts",
  "tests/long/sim/",
  "tests/long/store_seeds_test.ts",
  "tests/recorded/",
  "tests/sim/",
  "tests/soak/sim/",
];

/** These parts of experiments/ are jobs of their own, so that no job is much longer than the others. */
const experimentsJobs: readonly string[] = ["experiments/model/", "experiments/survey/"];

/**
 * Packages whose test files are loaded into one isolate. That halves their CPU time, since each module is compiled and
 * optimised once, but their tests must not depend on a module's state being fresh.
 */
const sharesIsolate: readonly string[] = [
  "addons/",
  "api/",
  "apiserver/",
  "base/",
  "cli/",
  "client/",
  "cluster/",
  "containers/",
  "controllers/",
  "experiments/",
  "federation/",
  "kubelet/",
  "platform/",
  "scheduler/",
  "store/",
  "tests/integration/",
  "tests/long/sim/",
  "tests/sim/",
  "tests/soak/sim/",
];

/** Other tests that listen at a cluster's addresses, or expect them to be free. */
const usesClusterAddresses: readonly string[] = ["bench/", "cli/", "cluster/", "experiments/"];

/** These start first, in this order, so that no long job is left to run by itself at the end. */
const slowest: readonly string[] = [
  "tests/long/package_test.ts",
  "tests/long/long_life_test.ts",
  "tests/long/kubectl_suite_test.ts",
  "tests/soak/observing_test.ts",
  "tests/soak/operator_test.ts",
  "tests/long/storage_test.ts",
  // These two install the tarball that package_test.ts has built by then.
  "tests/long/tutorial_test.ts",
  "tests/long/readme_test.ts",
  "tests/long/etcd_test.ts",
  "tests/long/backup_test.ts",
  "tests/soak/bench_cluster_test.ts",
  "tests/long/recovery_test.ts",
  "tests/long/dashboard_test.ts",
  "tests/long/store_seeds_test.ts",
  "tests/long/sim/",
  "tests/e2e/first_light_test.ts",
  // Two clusters that started together would each build the bundle.
  "tests/integration/",
  "tests/e2e/containers_test.ts",
  "tests/e2e/",
  "tests/sim/",
  // The jobs that use a cluster's addresses run one at a time, so they start while others can run beside them.
  "cluster/",
  "experiments/",
  "bench/",
  "cli/",
  "apiserver/",
  "store/",
  "kubelet/",
  "platform/",
  "containers/",
  "proxy/",
];

/** Exported for the test that checks that every listed path exists. */
export const listedPaths = [
  runsAlone,
  needsRegistry,
  makesOwnNetworks,
  live,
  cpuBound,
  sharesIsolate,
  usesClusterAddresses,
  slowest,
]
  .flat();

/** One `deno test` process, which runs its files one after another. */
export interface Job {
  readonly name: string;
  readonly files: readonly string[];
  readonly kind: "live" | "cpuBound" | "other";
  readonly runsAlone: boolean;
  readonly sharesIsolate: boolean;
  readonly hasOwnNetwork: boolean;
  /** A stopped cluster does not hold its addresses, so the host's network has room for one such job at a time. */
  readonly usesHostAddresses: boolean;
}

function isIn(prefixes: readonly string[], file: string): boolean {
  return prefixes.some((prefix) => file.startsWith(prefix));
}

function jobNameOf(file: string): string {
  if (isIn(["tests/sim/", "tests/long/sim/", "tests/soak/sim/"], file)) return file.replace(/[^/]+$/, "");
  if (isIn(live, file) || isIn(runsAlone, file)) return file;
  return experimentsJobs.find((each) => file.startsWith(each)) ??
    file.split("/").slice(0, file.startsWith("tests/") ? 2 : 1).join("/") + "/";
}

function rankOf({ name, runsAlone }: Job): number {
  if (runsAlone) return slowest.length + 1;
  const index = slowest.findIndex((prefix) => name.startsWith(prefix));
  return index < 0 ? slowest.length : index;
}

/** The jobs that run `files`, in the order in which they should start. */
export function planJobs(files: readonly string[], canUnshareNetwork: boolean): Job[] {
  const jobs = [...Map.groupBy(files, jobNameOf)].map(([name, files]): Job => {
    const kind = isIn(cpuBound, name) ? "cpuBound" : isIn(live, name) ? "live" : "other";
    const hasOwnNetwork = canUnshareNetwork && kind === "live" && !isIn(needsRegistry, name);
    const usesHostAddresses = !hasOwnNetwork && !isIn(makesOwnNetworks, name) &&
      (kind === "live" || isIn(usesClusterAddresses, name));
    return {
      name,
      files,
      kind,
      runsAlone: isIn(runsAlone, name),
      sharesIsolate: isIn(sharesIsolate, name),
      hasOwnNetwork,
      usesHostAddresses,
    };
  });
  return jobs.sort((a, b) => rankOf(a) - rankOf(b));
}

/** Returns whether `job` may start. There is one normal job per core, plus half as many low-priority CPU-bound jobs. */
export function mayStart(job: Job, running: readonly Job[], cores: number): boolean {
  if (running.length === 0) return true;
  if (job.runsAlone || running.some((each) => each.runsAlone)) return false;
  if (job.usesHostAddresses && running.some((each) => each.usesHostAddresses)) return false;
  const isCpuBound = job.kind === "cpuBound";
  const sameKindJobs = running.filter((each) => (each.kind === "cpuBound") === isCpuBound).length;
  const gapFillers = Math.ceil(cores / 2);
  if (!isCpuBound) return sameKindJobs < cores;
  return sameKindJobs < gapFillers || running.length < cores;
}

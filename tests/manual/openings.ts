/** Says for each page of the manual which test runs the commands that it begins with. */

/**
 * tests/long/tutorial_test.ts runs every command of these pages as it is written, with the installed
 * package, and checks the output that they show. tests/long/readme_test.ts does so for the README and getting-started.md.
 */
export const tutorials: readonly string[] = [
  "how-it-works.md",
  "demo-tutorial.md",
  "federation-tutorial.md",
  "control-plane-tutorial.md",
  "failover-tutorial.md",
  "bench-tutorial.md",
  "backfill-tutorial.md",
  "survey-tutorial.md",
  "operator-tutorial.md",
];

/** CI has no time for these tutorials, so tests/soak/tutorial_test.ts runs them instead. */
export const slowTutorials: readonly string[] = [
  "demo-tutorial.md",
  "control-plane-tutorial.md",
  "federation-tutorial.md",
  "backfill-tutorial.md",
  "operator-tutorial.md",
];

/** These tutorials need programs that CI does not have, or minutes of quiet cores, so it runs a smaller form of their command. */
export const tutorialsWithOtherPrograms: readonly string[] = ["job-schedulers-tutorial.md", "latency-tutorial.md"];

/** That test also runs the first block of these pages as it is written, in this order, on the cluster of how-it-works.md. */
export const runOnTutorialCluster: readonly string[] = [
  "api.md",
  "bench.md",
  "capacity.md",
  "commands.md",
  "configuration.md",
  "containers.md",
  "controllers.md",
  "dns.md",
  "metrics.md",
  "network.md",
  "nodes.md",
  "storage.md",
  "store.md",
  "tracing.md",
  "troubleshooting.md",
  "autoscaling.md",
  "security.md",
  "chaos.md",
  "input.md",
  "queues.md",
  "traces.md",
];

/** The first command of these pages is, word for word, a command of a tutorial. */
export const runByTutorial: readonly string[] = [
  "control-plane.md",
  "experiments.md",
  "federation.md",
  "safety.md",
  "survey.md",
  "timers.md",
];

/**
 * The first command of these pages needs a cluster or a program of its own. The named test runs the same command with
 * other arguments, and has the given text where it does. Those in tests/soak are run by `soak:long`, not by CI.
 */
export const runWithOtherArguments: Readonly<Record<string, readonly [test: string, text: string]>> = {
  "addons.md": ["tests/long/addons_test.ts", "addons enable ingress"],
  "backup-and-upgrade.md": ["tests/long/backup_test.ts", '"backup", "save", file, "--with-images"'],
  "dashboard.md": ["tests/long/browser.ts", '"dashboard", "--url"'],
  "databases.md": ["tests/long/own_client_test.ts", '"chaos", "run", file'],
  "demo.md": ["tests/soak/demo_tour_test.ts", '"demo", "--url"'],
  "explore.md": ["tests/soak/operator_test.ts", '"explore"'],
  "getting-started.md": ["tests/long/packed.ts", '"npm pack --quiet"'],
  "job-schedulers.md": ["tests/soak/bench_jobs_test.ts", '"--policy=easy", fileFlag('],
  "job-schedulers-tutorial.md": ["tests/soak/bench_jobs_test.ts", '"--policy=easy", fileFlag('],
  "images.md": ["tests/long/image_build_test.ts", '"image", "build"'],
  "ingress.md": ["tests/long/addons_test.ts", "addons enable ingress"],
  "kind.md": ["tests/long/kind_test.ts", '"kind", "create", "cluster"'],
  "latency-tutorial.md": ["tests/long/bench_verb_test.ts", "--scheduler-file=examples/schedulers/kube-scheduler.yaml"],
  "latency.md": ["tests/long/bench_verb_test.ts", '"--against=kubernetes"'],
  "lessons.md": ["tests/soak/demo_site_test.ts", '"demo", "--export"'],
  "logging.md": ["tests/soak/observing_test.ts", "addons enable logging"],
  "macos.md": ["tests/e2e/portable_test.ts", "so the nodes are simulated"],
  "multi-cluster-services.md": ["tests/soak/multicluster_services_test.ts", '"federation", "kubeconfig", "--path"'],
  "pod-certificates.md": ["tests/long/storage_test.ts", "--feature-gates=ClusterTrustBundle,PodCertificateRequest"],
  "recovery.md": ["tests/long/recovery_test.ts", '"member", "replace", "store-1"'],
  "requirements.md": ["tests/long/displaced_home_test.ts", '"doctor"'],
  "rootless.md": ["tests/long/ordinary_user_test.ts", '"up", "--runtime", "container"'],
  "scheduling.md": ["tests/long/scheduling_test.ts", '"why"'],
  "several-machines.md": ["tests/long/pod_network_test.ts", '"--listen"'],
  "subjects.md": ["tests/long/kubernetes_subject_test.ts", '"--subject", "kubernetes"'],
  "testing.md": ["tests/soak/operator_test.ts", '"envtest", "--"'],
  "typescript.md": ["tests/long/package_test.ts", "await Cluster.up("],
  "unattended.md": ["tests/long/backup_schedule_test.ts", '"schedule"'],
  "versions.md": ["tests/soak/operator_test.ts", '"envtest", "--kubernetes-version", "all"'],
};

/** These pages are lists to look things up in, and begin with no task. */
export const lists: readonly string[] = [
  "codes.md",
  "demo-images.md",
  "demo-terminal.md",
  "differences.md",
  "experiment-checks.md",
  "experiment-clients.md",
  "experiment-faults.md",
  "experiment-reports.md",
  "experiment-traffic.md",
  "faq.md",
  "features.md",
  "glossary.md",
  "performance.md",
  "reference.md",
  "scope.md",
  "store-format.md",
  "upgrading.md",
  "virtual-time.md",
];

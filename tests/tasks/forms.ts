/** The smallest form in which CI starts each task of deno.json that `.ci/run` does not run itself. */

export interface SmallestForm {
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Matches the output, to show that the task has done something. */
  readonly prints: RegExp;
  /** Defaults to 0 alone. */
  readonly exitCodes?: readonly number[];
  readonly needsRoot?: true;
  readonly programs?: readonly string[];
}

const passed = /\b[1-9]\d* passed\W+0 failed/;
/** One process starts in a fifth of the CPU time of a default cluster's 23. */
const allInOne = { SAUROPOD_ALL_IN_ONE: "true" };
const oneSeed: SmallestForm = { args: ["--seeds", "1"], prints: passed };
const onlyLoaded: SmallestForm = { args: ["--filter", "no test has this title"], prints: /[1-9]\d* filtered out/ };

/** These run in a network namespace with only a loopback, where there is one. */
export const smallestForms: Readonly<Record<string, SmallestForm>> = {
  "cluster": { args: ["version"], prints: /sauropod/i },
  "test:unit": { args: ["tests/tasks"], prints: passed },
  // Arguments only add to this task's folders. The runner names the first path without tests, so the others have some.
  "test:pure": { args: ["last"], prints: /no tests in last$/m, exitCodes: [2] },
  "soak:long": { args: ["last"], prints: /no tests in last$/m, exitCodes: [2] },
  // This task rewrites pictures, which differ between runs, so it only loads its samples and refuses another.
  "samples": { args: ["none"], prints: /There is no sample "none".*sacct/s, exitCodes: [2] },
  "sim": oneSeed,
  "soak": { args: ["--seeds", "1", "--processes", "1"], prints: passed },
  "soak:controllers": oneSeed,
  "soak:stories": {
    args: ["--plays", "0", "--answers", "tests/differential/controllers/stories/recorded.json", "1"],
    prints: passed,
  },
  "soak:failover": oneSeed,
  "soak:bystanders": oneSeed,
  // The shortest runs of these two tasks start a whole cluster, so they are only loaded, and refuse an argument.
  "soak:counters": { args: ["--faults", "0"], prints: /Usage: deno task soak:counters/, exitCodes: [2] },
  "soak:bystanders-real": { args: ["--faults", "0"], prints: /Usage: deno task soak:bystanders-real/, exitCodes: [2] },
  "soak:scheduling": oneSeed,
  "soak:pods": oneSeed,
  "soak:pod-life": { args: ["1", "2"], prints: /^0 of 2 lives of pods differ/m },
  // The shortest run of this task takes half a minute, so it is only loaded.
  "soak:pod-life-real": onlyLoaded,
  // tests/long replays the recorded seeds of this task, so it is only loaded, and refuses an argument.
  "soak:kubelet": { args: ["0"], prints: /Usage: deno task soak:kubelet/, exitCodes: [2] },
  "soak:ingresses": {
    args: ["20", "--replay", "tests/ingresses/testdata/answers.json"],
    prints: /^0 of 20 sets of Ingresses differ/m,
  },
  "soak:corefiles": {
    args: ["1", "--answers", "tests/corefiles/testdata/recorded.json"],
    prints: /0 of 1 Corefiles differ/,
  },
  // CI has neither BuildKit nor docker-registry, so these two are only loaded, and refuse an argument.
  "soak:dockerfiles": { args: ["0"], prints: /Usage: deno task soak:dockerfiles/, exitCodes: [2] },
  "soak:registry": { args: ["0"], prints: /Usage: deno task soak:registry/, exitCodes: [2] },
  // One history takes ten seconds, because kube-proxy drops connections.
  "soak:kube-proxy": onlyLoaded,
  "soak:service-flows": { args: ["--filter", "userspace"], env: { SERVICE_SEEDS: "1" }, prints: passed },
  "soak:machine-seeds": oneSeed,
  "soak:federation": oneSeed,
  "soak:federation-users": oneSeed,
  // The shortest run of this task builds a Go program and needs quiet cores.
  "soak:probe-peer": { args: ["--help"], prints: /Usage: deno task soak:probe-peer/, exitCodes: [2] },
  "soak:latency": { args: ["1"], prints: /^1 seeds: 0 with/m },
  "soak:outages": { args: ["1"], prints: /^1 seeds: 0 with/m },
  "soak:oracle": { args: ["2"], prints: /"agrees":1\b/ },
  // The shortest run of this task starts two browsers, so it only loads its jobs and refuses another.
  "soak:browsers": { args: ["none"], prints: /There is no job "none".*survey/s, exitCodes: [2] },
  "soak:released": { args: ["up --all-in-one"], prints: passed, needsRoot: true },
  "recorded": { args: ["update-sound-add"], prints: /^1 cases: 1 the same/m },
  "soak:demo": { args: ["4"], prints: /^1 passed, 0 failed$/m },
  // The shortest run of this task takes two minutes.
  "soak:demo-workloads": onlyLoaded,
  "soak:month": { args: ["1", "1"], prints: /"days":1\b/ },
  "soak:scheduler": { args: ["--filter", "floating-point shortcuts"], env: { SCHEDULER_SEEDS: "1" }, prints: passed },
  // CI runs the first seeds of this task's file with `test:long`.
  "soak:kube-scheduler": onlyLoaded,
  // soak:long runs a few seeds of these three tasks.
  "soak:capacity": onlyLoaded,
  "soak:survey": onlyLoaded,
  "soak:installation": onlyLoaded,
  "soak:node-monitor": { args: ["--virtual", "most-of-a-small-zone"], prints: passed },
  // It runs the suite `decisions`, of which test:long runs three stories.
  "soak:decisions": { args: ["--help"], prints: /Usage: differential/ },
  "soak:kubeconfig": { args: ["--only", "provideClusterInfo without"], prints: passed, programs: ["kubectl", "node"] },
  "mutate": { args: ["base/paths.ts:1:1"], prints: /There is no operator to change|needs Linux/, exitCodes: [2] },
  "soak:protobuf": { env: { PROTOBUF_SAMPLES: "1" }, prints: passed },
  // Both of its files are in soak:long, and too slow for CI.
  "soak:leaks": onlyLoaded,
  "fuzz": { args: ["--filter", "YAML reads back"], env: { FUZZ_RUNS: "10", FUZZ_SEED: "1" }, prints: passed },
  "bench:score": { args: ["--quick"], prints: /^1000 +wasm /m },
  "conformance": { args: ["--only", "FlowSchema"], env: allInOne, prints: passed },
  "soak:commands": { args: ["values", "port list"], prints: passed },
  "soak:busy": {
    env: { BUSY_MINUTES: "0", ...allInOne },
    prints: passed,
    needsRoot: true,
    programs: ["busybox"],
  },
  // The shortest run of this task builds three machines, so it only loads its faults and refuses another.
  "soak:broken": { args: ["--only", "none"], prints: /There is no fault "none".*healthy/s, exitCodes: [2] },
  // The shortest run of this task builds an image of 600 MB, so it only loads its examples and refuses another.
  "soak:databases": { args: ["none"], prints: /There is no example "none".*sentinel/s, exitCodes: [2] },
  // This task needs Volcano and Kueue, so it only loads its checks and refuses another.
  "soak:job-schedulers": { args: ["none"], prints: /There is no check none.*volcano/s, exitCodes: [2] },
  // Each of its tests takes minutes, so they are only loaded. tests/long/machines_test.ts uses the same machines.
  "soak:machines": { ...onlyLoaded, needsRoot: true },
  // Two words always select a row, because every pair is in one.
  "soak:pairs": {
    args: ["--limit", "1", " root ", "all-in-one"],
    prints: passed,
    needsRoot: true,
    programs: ["nft", "curl"],
  },
};

/** These tasks write files. They run in a copy of the repository, which they must leave as it is. */
export const rewritingTasks: readonly string[] = ["gen", "wasm", "golden", "fmt"];

/** These tasks are started by a test that needs their work anyway. */
export const startedByTests: Readonly<Record<string, string>> = {
  bench: "tests/long/bench_controllers_test.ts",
  "soak:faults": "tests/long/fault_probes_test.ts",
  "soak:objects": "tests/long/bad_objects_test.ts",
  site: "tests/long/site_test.ts",
  suite: "tests/long/kubectl_suite_test.ts",
  differential: "tests/long/differential_test.ts",
};

export const needsVirtualMachine: readonly string[] = ["test:vm"];

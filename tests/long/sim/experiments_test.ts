import assert from "node:assert/strict";
import type { ExperimentReport } from "../../../experiments/engine/analysis/report.ts";
import { readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import { survey } from "../../../experiments/survey/of_files.ts";
import { surveyFiles } from "../../../experiments/survey/report/files.ts";
import { examples, run } from "../../sim/virtual_experiment.ts";

const small = { controlPlanes: 1, workers: 3, manifests: ["hello.yaml"] };

function secondsAfterFault({ runs: [run] }: ExperimentReport, name: string): number {
  const at = (wanted: string) => run?.timeline.find(({ event }) => event === wanted)?.atMs ?? NaN;
  return (at(name) - at("fault")) / 1_000;
}

Deno.test("requests to a killed node's pods fail until it is NotReady, and a wait step lasts until the pods are replaced", async () => {
  const fields = {
    cluster: { ...small, timers: { profile: "upstream", podEviction: "30s" } },
    traffic: [{ service: "hello" }],
    steps: [{ kill: "node-of/deploy/hello" }, { wait: "deploy/hello" }],
  };
  const report = await run(fields);
  const [notReady = 0, lastFailure = 0, evicted = 0, ready = 0] = ["NotReady", "last failure", "evicted", "Ready"]
    .map((name) => secondsAfterFault(report, name));
  assert.ok(notReady >= 40 && notReady <= 60, `${notReady}`);
  assert.ok(Math.abs(lastFailure - notReady) < 1 && Math.abs(evicted - notReady - 30) < 6 && ready > evicted);
  assert.match(report.runs[0]?.timeline.find(({ event }) => event === "evicted")?.cause ?? "", /podEviction 30s/);
  assert.equal(report.green, true);
  assert.deepEqual((await run(fields)).runs, report.runs);
});

Deno.test("with Kubernetes's default timers, a paused single node becomes NotReady within one grace period", async () => {
  const cluster = { controlPlanes: 1, workers: 1, timers: "upstream" };
  const report = await run({ cluster, steps: [{ pause: "worker-1", for: "1m" }] });
  assert.ok(secondsAfterFault(report, "NotReady") < 56);
});

Deno.test("requests to a partitioned pod fail until the fault ends, and a wait step that times out fails the experiment", async () => {
  const report = await run({
    cluster: small,
    traffic: [{ service: "hello" }],
    steps: [
      { delay: "worker-2", by: "10ms" },
      { wait: "deploy/hello", timeout: "5s" },
      { partition: "app=hello", for: "3s" },
      { kill: "worker-1" },
      { wait: "node/worker-1", timeout: "2s" },
    ],
  });
  assert.ok(Math.abs((report.runs[0]?.traffic[0]?.gapMs ?? 0) - 3_000) < 200);
  assert.match(report.runs[0]?.problems.join() ?? "", /wait node\/worker-1: node\/worker-1 is not ready after 2s/);
  assert.equal(report.green, false);
});

Deno.test("with Kubernetes's default timers, failover waits for the scheduler's Lease expiry and the Raft election timeout", async () => {
  const { runs: [result], green } = await run({
    cluster: { workers: 1, timers: "upstream" },
    traffic: [{ lease: "kube-scheduler", namespace: "kube-system" }, { api: "10rps", timeout: "5s" }],
    steps: [{ kill: "leader", for: "5s" }, { kill: "scheduler", leader: true, for: "20s" }],
  });
  const [lease, api] = result?.traffic ?? [];
  assert.ok(lease && lease.outageMs > 13_000 && lease.outageMs < 20_000, `${lease?.outageMs}`);
  assert.ok(api && api.gapMs > 900 && api.gapMs < 4_000, `${api?.gapMs}`);
  assert.deepEqual([api.history?.conclusion, green], ["green", true]);
  assert.equal(result?.timeline.filter(({ event }) => event === "leader elected").length, 2);
});

/** Returns the findings of a survey on a small cluster, as `object: cause`. */
async function findingsIn(path: string, fullSimulation: boolean): Promise<string[]> {
  const report = await survey({
    paths: [path],
    controlPlanes: 1,
    workers: 4,
    zones: 2,
    timers: "fast",
    seed: 1,
    out: examples,
    fullSimulation,
    only: ["rollout", "loss of worker-1", "loss of zone-b", "drain of worker-2", "drain of worker-4"],
    signal: new AbortController().signal,
    onProgress: () => {},
  });
  const { findings } = report;
  const errors = findings.filter(({ severity }) => severity === "error");
  const junit = surveyFiles(report, examples)["junit.xml"] ?? "";
  assert.match(junit, RegExp(`<testsuite name="survey ${RegExp.escape(path)} .* failures="${errors.length}"`));
  // A weakness that is absent, or has been mended, is a case that passes.
  assert.match(junit, /deployment\/no-hook" name="no readiness probe"\/>/);
  for (const { experiment } of findings) await readExperiment(experiment.text, examples + experiment.name);
  assert.match(
    findings.find(({ cause }) => cause === "no readiness probe")?.experiment.text ?? "",
    /restart: [^]*failed: 0%/,
  );
  return findings.map(({ object, cause }) => `${object}: ${cause}`).sort();
}

Deno.test("a workload resilience check reports each planted weakness, such as a missing probe, and none for a sound workload", async () => {
  const path = new URL("../../sim/testdata/weak_application.yaml", import.meta.url).pathname;
  const findings = await findingsIn(path, false);
  assert.deepEqual(findings, await findingsIn(path, true), "the full simulation of the whole application agrees");
  assert.deepEqual(findings, [
    "deployment/no-hook: no preStop",
    "deployment/no-probe: no readiness probe",
    "deployment/one-node: replicas on one node",
    "deployment/one-zone: replicas in one zone",
    "poddisruptionbudget/strict: budget blocks",
    "statefulset/volume: single replica",
    "statefulset/volume: volume blocks",
  ]);
});

Deno.test("simulated keep-alive traffic and Ingress traffic are spread over all of a Service's pods", async () => {
  const { runs: [result], green } = await run({
    cluster: { ...small, manifests: ["hello.yaml", "../tests/sim/testdata/hello_ingress.yaml"] },
    traffic: [{ service: "hello", keepAlive: true }, { ingress: "hello" }],
    steps: [{ kill: "worker-1", for: "1s" }, { kill: "worker-2", for: "1s" }, { kill: "worker-3", for: "1s" }],
  });
  assert.ok(green);
  // One connection would fail once for each loss, and sixteen fail about five times.
  assert.ok(result?.traffic.every(({ failed }) => failed > 6), JSON.stringify(result?.traffic));
});

Deno.test("an experiment that rolls a Deployment back straight after a restart succeeds, even with a slow controller-manager", async () => {
  const { runs: [result], green } = await run({
    cluster: { ...small, workers: 1 },
    steps: [{ delay: "controller-manager", by: "300ms" }, { restart: "deploy/hello" }, { rollback: "deploy/hello" }],
  });
  assert.deepEqual([result?.problems, green], [[], true]);
});

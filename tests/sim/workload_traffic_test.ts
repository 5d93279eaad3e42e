import assert from "node:assert/strict";
import { deployment } from "../kit/objects.ts";
import { runWith } from "./virtual_experiment.ts";

const cluster = { controlPlanes: 1, workers: 3, timers: "upstream" };

Deno.test("a workload that is placed on one node has no ready pod from that node's loss until its pods are evicted", async () => {
  const gapOf = async (place: object) => {
    const report = await runWith([deployment("worker", {}, { replicas: 2 })], (file) => ({
      cluster: { ...cluster, manifests: [file], place },
      traffic: [{ workload: "deployment/worker", ready: 1, rate: 10 }],
      steps: [{ kill: "node-of/deployment/worker" }],
    }));
    assert.deepEqual(report.runs[0]?.problems, []);
    return report.runs[0]?.traffic[0]?.gapMs ?? NaN;
  };
  const together = await gapOf({ "deployment/worker": "worker-2" });
  assert.ok(together > 340_000 && together < 370_000, `${together}`);
  assert.ok(await gapOf({}) < 200);
});

Deno.test("a liveness probe restarts a simulated container that starts too slowly, unless a startup probe waits", async () => {
  const probe = { tcpSocket: { port: 80 }, periodSeconds: 5 };
  const problemsWith = async (probes: object) => {
    const slow = deployment("slow", { containers: [{ name: "c", image: "a", livenessProbe: probe, ...probes }] });
    const report = await runWith([slow], (file) => ({
      cluster: { ...cluster, manifests: [file] },
      containers: { start: "40s" },
      traffic: [{ workload: "deployment/slow" }],
      steps: [{ sleep: "1s" }],
    }));
    return report.runs[0]?.problems.join() ?? "no run";
  };
  assert.match(await problemsWith({}), /deployment\/slow cannot start: .*restarting failed container/);
  assert.equal(await problemsWith({ startupProbe: { ...probe, failureThreshold: 10 } }), "");
});

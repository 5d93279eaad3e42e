import assert from "node:assert/strict";
import { commonKubeletSettings, reservationProblem } from "./worker_options.ts";

Deno.test("commonKubeletSettings() returns the settings that all workers share, without their sizes and mounts", () => {
  const shared = { seccompDefault: true, podPidsLimit: 50 };
  const own = { cpuMillis: 500, mounts: [{ hostPath: "/a", nodePath: "/a", readOnly: true }] };
  const workerOptions = { 1: { ...shared, ...own, maxPods: 12 }, 3: { ...shared, ...own, maxPods: 20 } };
  assert.deepEqual(commonKubeletSettings({ workerOptions }, [1, 3]), shared);
  assert.deepEqual(commonKubeletSettings({ workerOptions }, [1, 2, 3]), {});
  assert.deepEqual(commonKubeletSettings({ workerOptions }, []), {});
});

Deno.test("reservationProblem() reports a CPU or memory reservation that leaves a node nothing for pods", () => {
  assert.match(reservationProblem({ memoryBytes: 2 ** 30, reservedMemoryBytes: 2 ** 31 }) ?? "", /memory/);
  assert.match(reservationProblem({ cpuMillis: 500, reservedCpuMillis: 500 }) ?? "", /CPU/);
  assert.equal(reservationProblem({ cpuMillis: 500, reservedCpuMillis: 100, reservedMemoryBytes: 2 ** 31 }), null);
});

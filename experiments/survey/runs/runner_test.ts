import assert from "node:assert/strict";
import type { ServiceSpec } from "../../../api/gen/types.ts";
import { VirtualPool } from "../../engine/run/virtual_pool.ts";
import type { Loss } from "../losses.ts";
import { app, fixture, lossOf, type Objects, service, threeNodes } from "../testing.ts";
import { batchesOf, Runner } from "./runner.ts";
import { variantOf } from "./variant.ts";

const requests = { service: "web", port: 80, rate: 20 };
const samples = { workload: "deployment/web", ready: 2, rate: 10 };

/** Checks the traffic that a runner asks its pool for, against items as an experiment's file has them. */
async function assertTraffic(loss: Loss, objects: Objects, expected: Record<string, unknown>[]): Promise<void> {
  const { scene, workload, input } = await fixture(objects);
  const pool = new VirtualPool();
  const asked: unknown[] = [];
  pool.run = async ({ traffic }) => {
    asked.push(...traffic);
    return null;
  };
  const runner = new Runner(scene, { pool, seed: 1, signal: new AbortController().signal });
  await runner.run({ loss, workloads: [workload], cluster: input.plain, steps: [] });
  assert.deepEqual(asked, variantOf(expected, []).traffic);
}

Deno.test("a planned step gets more requests, and only a run that follows the recovery waits for all pods", async () => {
  const cases = [[lossOf("node"), 20, 2], [lossOf("drain"), 60, 2], [lossOf("rollout"), 60, 1], [
    lossOf("drain", { isInRollout: true }),
    20,
    1,
  ]] as const;
  for (const [loss, rate, ready] of cases) {
    await assertTraffic(loss, [app(), service()], [{ ...requests, rate }, { ...samples, ready }]);
  }
});

Deno.test("requests come from the clients that a Service tells apart, unless they would fail without a loss", async () => {
  const cases: [ServiceSpec, on: string[], sender: object][] = [
    [{ internalTrafficPolicy: "Local" }, threeNodes, { via: "nodes" }],
    [{ internalTrafficPolicy: "Local" }, ["n0"], {}],
    [{ externalTrafficPolicy: "Local", type: "LoadBalancer" }, ["n0"], { via: "load-balancer" }],
    [{ trafficDistribution: "PreferClose" }, ["n0"], { via: "nodes" }],
    [{ publishNotReadyAddresses: true }, ["n0"], {}],
  ];
  for (const [spec, on, sender] of cases) {
    await assertTraffic(lossOf("node"), [app({ on }), service(spec)], [{ ...requests, ...sender }, {
      ...samples,
      ready: on.length,
    }]);
  }
  await assertTraffic(lossOf("node"), [app({ unready: 1 }), service({ publishNotReadyAddresses: true })], [{
    ...samples,
    ready: 1,
  }]);
});

Deno.test("batchesOf() fills a run with whole sets, and splits only a set that is far too large", async () => {
  const { workload } = await fixture([app(), service()]);
  const sizesFor = (...sizes: number[]) =>
    batchesOf(sizes.map((length) => Array.from({ length })), () => workload).map(({ length }) => length);
  assert.deepEqual(sizesFor(20, 5, 1, 100), [25, 1, 100]);
  assert.deepEqual(sizesFor(101), [25, 25, 25, 25, 1]);
});

Deno.test("a run has several control planes only if it loses one, and applies webhooks only if it has some", async () => {
  const { scene, workload, input: { plain } } = await fixture();
  const cluster = { ...plain, request: { ...plain.request, controlPlanes: 3 } };
  const pool = new VirtualPool();
  const asked: string[] = [];
  pool.run = async ({ cluster, steps }) => {
    asked.push(`${cluster?.request.controlPlanes} ${steps.map(({ kind }) => kind)}`);
    return null;
  };
  const runner = new Runner(scene, { pool, seed: 1, signal: new AbortController().signal });
  for (const kind of ["node", "zone", "control-plane", "webhook"] as const) {
    await runner.run({
      loss: lossOf(kind),
      workloads: [workload],
      cluster,
      steps: [{ sleep: "1s" }],
      ...kind === "webhook" && { webhooks: [] },
    });
  }
  assert.deepEqual(asked, ["1 sleep", "3 sleep", "3 sleep", "1 sleep,apply,sleep"]);
});

Deno.test("a Service that publishes unready pods gets no requests if any of its workloads has one", async () => {
  const labels = { tier: "front" };
  await assertTraffic(lossOf("node"), [
    app({ labels }),
    app({ name: "web2", labels, unready: 1 }),
    service({ selector: labels, publishNotReadyAddresses: true }),
  ], [samples]);
});

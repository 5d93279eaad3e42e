import { deepStrictEqual as equal, ok } from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { prng } from "../../../base/prng.ts";
import { endpointLagMs } from "../limits.ts";
import { requestErrors } from "../recording/rows.ts";
import { ScriptedCluster } from "../run/testing.ts";
import { networkLatencyMs, ServiceModel } from "./service_model.ts";

Deno.test("a change of endpoints reaches clients after a lag, and an earlier lookup keeps its answer", async () => {
  using cluster = await ScriptedCluster.start();
  const model = new ServiceModel(cluster.view, cluster.subject.platform);
  const podsAt = (atMs?: number) => model.frontend("default", "web", undefined, atMs)?.backends.map(({ pod }) => pod);
  await cluster.putService("web");
  await cluster.putEndpoints("web", [await cluster.putServer("a", "10.64.1.2")]);
  equal(podsAt(), ["a"]);
  await cluster.putEndpoints("web", [await cluster.putServer("b", "10.64.1.3")]);
  await cluster.time.advance(endpointLagMs - 1);
  equal(podsAt(), ["a"]);
  await cluster.time.advance(1);
  equal([podsAt(endpointLagMs - 1), podsAt(endpointLagMs)], [["a"], ["b"]]);
});

Deno.test("a proxy falls back on terminating pods, and the DNS of a headless Service does not", async () => {
  for (const [clusterIP, readiness] of [["10.96.0.9", [false]], ["None", []]] as const) {
    using cluster = await ScriptedCluster.start();
    const conditions = { ready: false, serving: true, terminating: true };
    await cluster.putService("web", { clusterIP });
    await cluster.putEndpoints("web", [{ ...await cluster.putServer("a", "10.64.1.2"), conditions }]);
    const frontend = new ServiceModel(cluster.view, cluster.subject.platform).frontend("default", "web", "http");
    equal(frontend?.backends.map(({ isReady }) => isReady), readiness);
  }
});

Deno.test("a port is chosen by its name or number, and is by default the first TCP port", async () => {
  using cluster = await ScriptedCluster.start();
  const ports = [{ name: "dns", port: 53, protocol: "UDP" }, { name: "http", port: 80, protocol: "TCP" }];
  await cluster.putService("web", { ports });
  const model = new ServiceModel(cluster.view, cluster.subject.platform);
  const chosen = [undefined, "dns", "53", "54"].map((port) => model.frontend("default", "web", port)?.port);
  equal(chosen, [80, 53, 53, undefined]);
});

Deno.test("a request has two round trips, and repeats a lost SYN after 1 s and lost data after 200 ms, doubling each", () => {
  const latencyOf = (condition: object, timeoutMs: number, ...draws: number[]) =>
    networkLatencyMs({ cut: false, delayMs: 0, jitterMs: 0, lossRate: 0, ...condition }, timeoutMs, {
      ...prng(1),
      next: () => draws.shift() ?? 0,
    });
  equal(latencyOf({ delayMs: 10, jitterMs: 8 }, 9_000, 0.5, 0.25), 1 + 14 + 12);
  equal(latencyOf({ lossRate: 0.5 }, 9_000, 0, 0, 0.5, 0, 0.5), 1 + 1_000 + 2_000 + 200);
  ok(latencyOf({ lossRate: 1 }, 1_001) > 1_001);
});

Deno.test("a modelled request succeeds from the instant at which its container serves, within its timeout", async () => {
  using cluster = await ScriptedCluster.start();
  await cluster.time.advance(500);
  await cluster.putService("web");
  await cluster.putEndpoints("web", [await cluster.putServer("a", "10.64.1.2")]);
  const model = new ServiceModel(cluster.view, cluster.subject.platform);
  const backend = must(model.frontend("default", "web", undefined)?.backends[0], "it has an endpoint");
  const errorOf = (atMs: number, timeoutMs: number) => model.outcome(backend, { atMs, timeoutMs }, prng(1)).error;
  equal([errorOf(499, 1), errorOf(500, 1), errorOf(500, 0.5)], [requestErrors.starting, "", requestErrors.timeout]);
});

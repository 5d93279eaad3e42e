import assert from "node:assert/strict";
import { silentLog, start, testRandom, type TestServer, type VirtualTime } from "../../apiserver/testing.ts";
import { createRestClient } from "../../client/mod.ts";
import { startControllerManager } from "../../controllers/mod.ts";
import { createMetrics } from "../../platform/metrics.ts";
import { postHttps } from "../../platform/deno/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { inProcess } from "../integration/in_process.ts";
import { apiOver } from "./api.ts";
import { containerChecks, nodeChecks } from "./checks.ts";
import { kubectlChecks } from "./checks/kubectl.ts";
import { timedWebhookChecks } from "./checks/webhooks.ts";
import type { Environment } from "./helpers.ts";
import { report, runCatalogue, selectChecks } from "./run.ts";
import { runningClock } from "./running_clock.ts";

/** These checks need nodes, kubectl or the wall clock, so only `deno task conformance` runs them. */
const live: ReadonlySet<string> = new Set([
  "two nodes",
  ...Object.keys(nodeChecks),
  ...Object.keys(containerChecks),
  ...Object.keys(kubectlChecks),
  ...Object.keys(timedWebhookChecks),
]);

Deno.test("the conformance catalogue passes against an in-process apiserver and controller manager", async () => {
  await using clock = runningClock();
  const { time } = clock;
  await using server = await start({ time, postHttps });
  const manager = startControllers(server, time);
  await manager.ready;
  try {
    const keys = selectChecks("1.36").filter((key) => !live.has(key));
    const outcomes = await runCatalogue(apiOver(inProcess(server)), around(server), keys);
    const lines: string[] = [];
    report("1.36", outcomes, (line) => lines.push(line));
    assert.deepEqual(outcomes.filter((it) => it.state === "failed"), [], lines.at(-1) ?? "");
    assert.ok(outcomes.filter((it) => it.state === "passed").length > 170, lines.at(-1) ?? "");
  } finally {
    await manager.stop();
  }
});

function startControllers(server: TestServer, time: VirtualTime): Component {
  const client = createRestClient(inProcess(server), { encoding: "json", userAgent: "controllers" });
  return startControllerManager({
    identity: "controllers",
    timers: {
      leaseDurationMs: 2_000,
      renewDeadlineMs: 1_500,
      retryPeriodMs: 250,
      nodeMonitorPeriodMs: 250,
      nodeMonitorGraceMs: 4_000,
      podEvictionMs: 2_000,
    },
    nodeLifecycle: false,
    clusterCaPem: "CA",
  }, {
    client,
    platform: { clock: time, timers: time, random: testRandom(7), log: silentLog, metrics: createMetrics() },
  });
}

function around({ store }: TestServer): Environment {
  const refuse = () => Promise.reject(new Error("kubectl has nobody to dial"));
  return {
    kubectl: { run: refuse, start: refuse },
    compact: async () => await store.compact((await store.status()).revision),
  };
}

import { resolve } from "node:path";
import { nodes as nodeResource, pods as podResource } from "../api/resources.ts";
import { prng } from "../base/prng.ts";
import { createBatchingTransport, createRestClient } from "../client/mod.ts";
import { CliError, exitCode } from "../cluster/system/errors.ts";
import { residentBytes } from "../cluster/system/processes.ts";
import { chromium, inBrowser, noChromium, serveDashboard } from "../tests/long/browser.ts";
import { bareNode, smallPod } from "./cluster/objects.ts";
import { startLiveCluster } from "./live_cluster.ts";
import { describeMachine } from "./machine.ts";
import { inParallel } from "./workers.ts";

export interface DashboardBenchOptions {
  readonly nodes: number;
  readonly pods: number;
  /** Pods created or deleted per second. */
  readonly rate: number;
  readonly rounds: number;
  readonly seconds: number;
  readonly picture: string | undefined;
}

const writers = 256;
const stepMs = 100;

/** Measures the live map of a large cluster in Chromium. See bench/METHOD.md. */
export async function benchDashboard(input: DashboardBenchOptions, log: (line: string) => void) {
  if (chromium === null) throw new CliError(exitCode.failed, `Cannot measure: ${noChromium}`);
  const machine = await describeMachine();
  await using cluster = await startLiveCluster({ controlPlanes: 1, hollowNodes: 0, log });
  const { timers } = cluster.platform;
  const transport = createBatchingTransport(cluster.transports[0] ?? cluster.balanced);
  const client = createRestClient(transport, { encoding: "json", userAgent: "sauropod-bench" });
  const random = prng(1);
  const makePod = async (i: number) => void await client.create(podResource, smallPod(i, random.int(input.nodes)));
  log(`making ${input.nodes} nodes and ${input.pods} pods`);
  await inParallel(input.nodes, writers, async (i) => void await client.create(nodeResource, bareNode(i)));
  await inParallel(input.pods, writers, makePod);

  let isStopped = false;
  /** Replaces the oldest pods by new ones on other nodes. */
  async function churn(): Promise<void> {
    const count = Math.min(input.pods, Math.ceil(input.rate / 2 * stepMs / 1000));
    for (let oldest = 0, due = performance.now(); !isStopped; oldest += count) {
      await Promise.all(
        Array.from({ length: count }, (_, i) => [
          client.delete(podResource, `pod-${oldest + i}`, "default", { gracePeriodSeconds: 0 }),
          makePod(input.pods + oldest + i),
        ]).flat(),
      );
      await timers.sleep(Math.max(0, (due += stepMs) - performance.now()));
    }
  }
  let churnPromise: Promise<unknown> | undefined;
  await using trigger = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, () => {
    churnPromise ??= churn().catch((error) => error);
    return new Response(null, { status: 204 });
  });

  await using dashboard = await serveDashboard(["--name", cluster.spec.name], {});
  const serverMb = () => [Math.round(residentBytes(dashboard.pid) / 2 ** 20)];
  const serverBeforeMb = serverMb();
  log("measuring in Chromium");
  const browserResult = await inBrowser(["measure.ts"], {
    LINK: dashboard.link,
    LOAD: `http://127.0.0.1:${trigger.addr.port}`,
    ROUNDS: String(input.rounds),
    SECONDS: String(input.seconds),
    PODS: String(input.pods),
    PICTURE: input.picture === undefined ? "" : resolve(input.picture),
  });
  isStopped = true;
  const failure = await churnPromise ?? (browserResult.code === 0 ? null : browserResult.stderr);
  if (failure !== null) throw new CliError(exitCode.failed, `The run failed: ${failure}`);
  const figures: Record<string, number[]> = {
    ...JSON.parse(browserResult.stdout),
    serverBeforeMb,
    serverAfterMb: serverMb(),
  };
  return { benchmark: "dashboard", input, machine, figures };
}

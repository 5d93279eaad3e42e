import type { ConfigMap } from "../api/gen/types.ts";
import { configMaps } from "../api/resources.ts";
import { must } from "../base/assert.ts";
import { liveFaultableCluster } from "../cluster/operations/control/mod.ts";
import { apiRegisters } from "../experiments/engine/clients/api_registers.ts";
import { isAckedWrite } from "../experiments/engine/clients/load.ts";
import { awaitRecovery, exitDetectionMs } from "../experiments/engine/observers/recovery.ts";
import { LatencyHistogram, type LatencySummary } from "../experiments/report/histogram.ts";
import { startLiveCluster } from "./live_cluster.ts";
import { describeMachine, type Machine } from "./machine.ts";
import { measureWriteGaps } from "./write_gaps.ts";

/** METHOD.md describes what this benchmark measures, what it leaves out, and the units. */
export interface FailoverOptions {
  readonly kills: number;
  /** The number of concurrent loops, each of which writes ConfigMaps sequentially. */
  readonly writers: number;
  readonly controlPlanes: number;
  readonly log: (line: string) => void;
}

export interface FailoverResult {
  readonly benchmark: "failover";
  readonly input: { readonly writers: number; readonly controlPlanes: number; readonly timers: string };
  readonly machine: Machine;
  readonly kills: number;
  /** From the SIGKILL to the first acknowledgement of a write that began after it. */
  readonly gapMs: LatencySummary;
  /** The latency of all acknowledged writes, including those that waited for a new leader. */
  readonly writeMs: LatencySummary;
  readonly acknowledgedWrites: number;
  /** Writes with no response or an ambiguous one. They may be kept or lost without counting as a failure. */
  readonly unknownWrites: number;
  readonly lostAcknowledgedWrites: number;
}

export interface FailoverRun {
  readonly result: FailoverResult;
  readonly latencies: Readonly<Record<string, LatencyHistogram>>;
}

/** The pause between a full recovery and the next kill. */
const pauseMs = 500;

/** Starts a cluster, repeatedly kills the store's leader under write load, and removes the cluster. */
export async function benchFailover(options: FailoverOptions): Promise<FailoverRun> {
  const { kills, writers, controlPlanes, log } = options;
  const machine = await describeMachine();
  log(`load average before the run: ${machine.loadAverage.join(" ")}`);
  await using cluster = await startLiveCluster({ controlPlanes, hollowNodes: 0, log });
  const { platform } = cluster;
  const components = liveFaultableCluster(cluster.spec, platform);
  const namespace = "default";
  let writeCount = 0;
  let victim = "";
  const gap = new LatencyHistogram();
  const { operations } = await measureWriteGaps({
    client: apiRegisters(cluster.client, namespace),
    async failAndRecover() {
      const { name, pid } = must(await awaitRecovery(components, platform), "the store has a leader");
      victim = name;
      const killedAt = platform.clock.monotonic();
      Deno.kill(must(pid, "a leader runs"), "SIGKILL");
      await platform.timers.sleep(exitDetectionMs);
      await awaitRecovery(components, platform);
      return killedAt;
    },
    repeat: kills,
    pace: { loops: writers },
    // Each write uses a new name, so a write with an unknown outcome is never overwritten.
    nextKey: () => `write-${writeCount++}`,
    seed: 1,
    settleMs: pauseMs,
    onGap(gapMs) {
      gap.record(gapMs);
      log(`kill ${gap.count} of ${kills}: ${victim}, writes again after ${Math.round(gapMs)} ms`);
    },
  }, platform);
  const write = new LatencyHistogram();
  const acknowledged = operations.filter(isAckedWrite).map((each) => each.operation);
  for (const { calledAt, returnedAt } of acknowledged) write.record(returnedAt - calledAt);
  const storedNames = new Set(
    (await cluster.client.list<ConfigMap>(configMaps, { namespace })).items.map(({ metadata }) => metadata?.name),
  );
  const result: FailoverResult = {
    benchmark: "failover",
    input: { writers, controlPlanes, timers: cluster.spec.timers },
    machine,
    kills,
    gapMs: gap.summary("ms"),
    writeMs: write.summary("ms"),
    acknowledgedWrites: acknowledged.length,
    unknownWrites: operations.length - acknowledged.length,
    lostAcknowledgedWrites: acknowledged.filter(({ key }) => !storedNames.has(key)).length,
  };
  return { result, latencies: { gap, write } };
}

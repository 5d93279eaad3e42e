import type { Lease } from "../../api/gen/types.ts";
import { configMaps, leases, pathOf } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import { utf8 } from "../../base/bytes.ts";
import { table } from "../../cli/output.ts";
import { LatencyHistogram, type LatencySummary } from "../../experiments/report/histogram.ts";
import { type LiveCluster, startLiveCluster } from "../live_cluster.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { profileCluster } from "../profile.ts";
import { fillCluster, requireCapacity, runPodLoad } from "../scheduling/pod_load.ts";
import type { costBreakdownSteps } from "../step_names.ts";
import { inParallel } from "../workers.ts";
import { counterNames, type Counts, measureCountersDuring } from "./counters.ts";
import { countFloor, measureWakeUp, runAtRate, type WakeUpCost } from "./floor.ts";

type Step = typeof costBreakdownSteps[number];

/** The options for measuring each process's cost of one write and one pod under a steady load (METHOD.md). */
export interface CostBreakdownOptions {
  readonly only: readonly Step[];
  readonly rate: number;
  readonly seconds: number;
  readonly nodes: number;
  /** The number of writes, and of pods, before counting begins. */
  readonly warmUp: number;
  readonly controlPlanes: number;
  readonly profile: string | undefined;
  readonly log: (line: string) => void;
}

interface Account {
  readonly step: Step;
  /** The time until the response to a write, or until a watch shows the pod bound. */
  readonly latencyMs?: LatencySummary;
  readonly processes: Readonly<Record<string, Counts>>;
  readonly total: Counts;
}

export interface CostBreakdownResult {
  readonly benchmark: "account";
  readonly input: Omit<CostBreakdownOptions, "log" | "profile" | "only">;
  readonly machine: Machine;
  readonly accounts: readonly Account[];
  /** Set only if a `floor-*` step ran. */
  readonly wakeUp?: WakeUpCost;
}

const concurrency = 32;

export async function benchCostBreakdown(options: CostBreakdownOptions): Promise<CostBreakdownResult> {
  const { only, rate, seconds, nodes, warmUp, controlPlanes } = options;
  if (only.includes("pod")) requireCapacity(warmUp + rate * seconds, nodes);
  const machine = await describeMachine();
  const accounts = only.every((step) => step.startsWith("floor")) ? [] : await onCluster(options);
  for (const unit of ["write", "pod"] as const) {
    if (only.includes(`floor-${unit}`)) accounts.push(accountOf(`floor-${unit}`, await countFloor(unit, options)));
  }
  const wakeUp = only.some((step) => step.startsWith("floor")) && { wakeUp: await measureWakeUp(rate) };
  const input = { rate, seconds, nodes, warmUp, controlPlanes };
  return { benchmark: "account", input, machine, accounts, ...wakeUp };
}

async function onCluster(options: CostBreakdownOptions): Promise<Account[]> {
  const { only, rate, seconds, warmUp, controlPlanes, profile, log } = options;
  await using cluster = await startLiveCluster({ controlPlanes, hollowNodes: 0, log, ...profile && { profile } });
  const units = rate * seconds;
  const accounts: Account[] = [];
  async function count(step: Step, work: () => Promise<LatencyHistogram>): Promise<void> {
    log(`counting: ${step}`);
    let latency = new LatencyHistogram();
    const stopProfiles = profile === undefined ? null : await profileCluster(cluster, profile);
    const processes = await measureCountersDuring(await pidsByRole(cluster), units, async () => {
      latency = await work();
    });
    await stopProfiles?.();
    accounts.push({ ...accountOf(step, processes), ...latency.count > 0 && { latencyMs: latency.summary("ms") } });
  }
  if (only.includes("write")) {
    const data = { value: "x".repeat(512) };
    const write = (index: number) =>
      post(cluster, index, pathOf(configMaps, "default"), { metadata: { name: `write-${index}` }, data });
    await inParallel(warmUp, concurrency, (i) => write(units + i));
    await count("write", async () => {
      const latency = new LatencyHistogram();
      await runAtRate(units, rate, (i, dueAt) => write(i).then(() => latency.record(performance.now() - dueAt)));
      return latency;
    });
  }
  if (only.includes("pod")) {
    // No scheduler is asked for its timings, because that work would be counted too.
    const target = { client: cluster.direct, platform: cluster.platform };
    await fillCluster(target, options.nodes, { pods: warmUp, concurrency });
    await count(
      "pod",
      async () => (await runPodLoad(target, { pods: units, rate, concurrency })).latencies.createToBound,
    );
  }
  if (only.includes("rest")) {
    await count("rest", () => cluster.platform.timers.sleep(seconds * 1_000).then(() => new LatencyHistogram()));
  }
  return accounts;
}

/** Sends the n-th request to the n-th apiserver, so that all share the load. */
async function post({ transports }: LiveCluster, index: number, path: string, object: unknown): Promise<void> {
  const transport = must(transports[index % transports.length], "a cluster has an apiserver");
  const headers = { "content-type": "application/json", accept: "application/json", "user-agent": "sauropod-bench" };
  const response = await transport(path, { method: "POST", headers, body: utf8(JSON.stringify(object)) });
  if (response.ok) await response.body?.cancel();
  else throw new Error(`POST ${path}: ${response.status} ${await response.text()}`);
}

/** Returns pids by component name, with " (leads)" appended for the leading scheduler and controller manager. */
async function pidsByRole(cluster: LiveCluster): Promise<Map<string, number>> {
  const { items } = await cluster.direct.list<Lease>(leases, { namespace: "kube-system" });
  const leading = items.filter(({ metadata }) => metadata?.name?.startsWith("kube-"));
  const leaders = new Set(leading.map(({ spec }) => spec?.holderIdentity));
  return new Map([...await cluster.pids()].map(([name, pid]) => [leaders.has(name) ? `${name} (leads)` : name, pid]));
}

function accountOf(step: Step, processes: Record<string, Counts>): Account {
  const total: Counts = {};
  for (const counts of Object.values(processes)) {
    for (const name of counterNames) if (counts[name] !== undefined) total[name] = (total[name] ?? 0) + counts[name];
  }
  return { step, processes, total };
}

const head = ["CPU MS", "MAIN MS", "WAKE-UPS", "HAND-OVERS", "SYSCALLS", "SENDS", "POLLS", "FUTEXES", "SYNCS"];

export function costBreakdownText({ accounts, machine, wakeUp }: CostBreakdownResult): string {
  const tables = accounts.map(({ step, processes, total, latencyMs }) => {
    const rows = Object.entries({ ...processes, total })
      .map(([name, counts]) => [name, ...counterNames.map((each) => counts[each]?.toFixed(2) ?? "-")]);
    const latency = latencyMs === undefined ? "" : `\nlatency: p50 ${latencyMs.p50}, p99 ${latencyMs.p99} ms`;
    return table([step.toUpperCase(), ...head], rows) + latency;
  });
  if (wakeUp !== undefined) {
    const [warm, cold] = [wakeUp.backToBackUs, wakeUp.afterSleepUs].map((us) => us.toFixed(1));
    tables.push(`the same work takes ${warm} us in a loop, and ${cold} us after a sleep`);
  }
  return [...tables, `load average before: ${machine.loadAverage.join(" ")}, commit ${machine.commit}`].join("\n\n");
}

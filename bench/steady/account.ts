import type { Lease } from "../../api/gen/types.ts";
import { configMaps, leases, pathOf } from "../../api/resources.ts";
import { table } from "../../cli/output.ts";
import { Latency, type Summary } from "../histograms.ts";
import { type LiveCluster, startLiveCluster } from "../live_cluster.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { profileCluster } from "../profile.ts";
import type { accountSteps } from "../step_names.ts";
import { inParallel } from "../workers.ts";
import { countDuring, counterNames, type Counts } from "./counters.ts";
import { countFloor } from "./floor.ts";
import { createNodes, loadPods, openLoop, post, requireCapacity, watchBound } from "./pod_load.ts";
import { measureWakeUp, type WakeUpCost } from "./wake_up.ts";

type Step = typeof accountSteps[number];

/** The options for measuring each process's cost of one write and one pod under a steady load (METHOD.md). */
export interface AccountOptions {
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
  readonly latencyMs?: Summary;
  readonly processes: Readonly<Record<string, Counts>>;
  readonly total: Counts;
}

export interface AccountResult {
  readonly benchmark: "account";
  readonly input: Omit<AccountOptions, "log" | "profile" | "only">;
  readonly machine: Machine;
  readonly accounts: readonly Account[];
  /** Set only if a `floor-*` step ran. */
  readonly wakeUp?: WakeUpCost;
}

const concurrency = 32;

export async function benchAccount(options: AccountOptions): Promise<AccountResult> {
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

async function onCluster(options: AccountOptions): Promise<Account[]> {
  const { only, rate, seconds, warmUp, controlPlanes, profile, log } = options;
  await using cluster = await startLiveCluster({ controlPlanes, hollowNodes: 0, log, ...profile && { profile } });
  const units = rate * seconds;
  const accounts: Account[] = [];
  async function count(step: Step, work: () => Promise<readonly number[]>): Promise<void> {
    log(`counting: ${step}`);
    const latency = new Latency();
    const stopProfiles = profile === undefined ? null : await profileCluster(cluster, profile);
    const processes = await countDuring(await pidsByRole(cluster), units, async () => {
      for (const tookMs of await work()) latency.record(tookMs);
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
      const tookMs: number[] = [];
      await openLoop(units, rate, (i, dueAt) => write(i).then(() => void tookMs.push(performance.now() - dueAt)));
      return tookMs;
    });
  }
  if (only.includes("pod")) {
    await createNodes(cluster, options.nodes, concurrency);
    const watch = await watchBound(cluster);
    using _stopping = { [Symbol.dispose]: watch.stop };
    await loadPods(cluster, watch, { pods: warmUp, rate: null, concurrency }, "init");
    const load = { pods: units, rate, concurrency };
    await count("pod", async () => (await loadPods(cluster, watch, load, "pod")).createToBoundMs);
  }
  if (only.includes("rest")) await count("rest", () => cluster.platform.timers.sleep(seconds * 1_000).then(() => []));
  return accounts;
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

export function accountText({ accounts, machine, wakeUp }: AccountResult): string {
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

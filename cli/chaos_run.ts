import { exitCode, toAbsolutePath, usageError } from "../cluster/system/mod.ts";
import { analyse, type Recording } from "../experiments/engine/consistency/analysis.ts";
import { apiSubject } from "../experiments/engine/consistency/api_subject.ts";
import { compareReports, comparisonText } from "../experiments/engine/consistency/comparison.ts";
import { etcdSubject, etcdVersion } from "../experiments/engine/consistency/etcd_subject.ts";
import { runExperiment } from "../experiments/engine/consistency/experiment.ts";
import { machineSubject } from "../experiments/engine/subjects/machine_subject.ts";
import { isStoreScenario, type Scenario } from "../experiments/engine/consistency/scenarios.ts";
import { reportHtml } from "../experiments/engine/consistency/report_html.ts";
import { reportText } from "../experiments/engine/consistency/report_text.ts";
import { storeSubject } from "../experiments/engine/consistency/store_subject.ts";
import type { SystemUnderTest } from "../experiments/engine/consistency/subject.ts";
import type { Platform } from "../platform/mod.ts";
import { createCluster, removeCluster } from "../cluster/operations/lifecycle/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { checkClusterName, readSpec } from "../cluster/directory/mod.ts";
import { type ClusterSpec, type InjectedStoreBug, type TimerProfile, timersOf } from "../cluster/model/mod.ts";
import { reexecInOwnNetwork, withMachineNetwork } from "./chaos_machines.ts";
import { runInterruptible } from "./interruptible.ts";
import { ok, print, printNote } from "./output.ts";

export interface ChaosRunOptions {
  readonly scenario: Scenario;
  readonly name: string;
  readonly repeat: number;
  readonly rate: number;
  readonly seed: number | undefined;
  /** The timer profile of the temporary cluster that is created if the named one does not exist. */
  readonly timers: TimerProfile;
  /** Selects whether the workload uses the Kubernetes API or the store's own protocol. */
  readonly on: "api" | "store";
  /** A deliberate bug to enable in the store. For tests only. */
  readonly bug: InjectedStoreBug | undefined;
  readonly output: "text" | "json";
  readonly report: string | undefined;
  readonly json: string | undefined;
  /** Another store to run the same experiment against, for comparison. */
  readonly against: "etcd" | undefined;
}

const upWaitMs = 90_000;

/** Injects faults into a cluster and checks the history that its clients observed. @return the exit code */
export async function chaosRun(options: ChaosRunOptions): Promise<number> {
  checkOptions(options);
  const code = options.scenario === "machine-loss" ? await reexecInOwnNetwork() : null;
  if (code !== null) return code;
  const platform = cliPlatform();
  // The paths are resolved first, because store experiments change the working directory.
  const paths = { html: toAbsolutePath(options.report), json: toAbsolutePath(options.json) };
  return await runInterruptible(async (signal) => {
    const seed = options.seed ?? platform.random.int(2 ** 31);
    const sauropodRecording = await runOnSauropod(options, seed, signal);
    const etcdRuns = options.against === undefined ? [] : await runOnEtcd(options, seed, signal);
    const report = analyse(sauropodRecording);
    const comparison = compareReports([report, ...etcdRuns.map((recording) => analyse(recording))]);
    const result = etcdRuns.length === 0 ? report : comparison;
    const json = JSON.stringify(result, null, 2);
    if (paths.json !== undefined) await Deno.writeTextFile(paths.json, json + "\n");
    if (paths.html !== undefined) {
      await Deno.writeTextFile(
        paths.html,
        reportHtml(report, sauropodRecording, etcdRuns.length === 0 ? null : comparison),
      );
      printNote(`report: ${paths.html}`);
    }
    print(options.output === "json" ? json : reportText(report));
    if (options.output === "text" && etcdRuns.length > 0) print(comparisonText(comparison));
    return report.green ? exitCode.ok : exitCode.violated;
  });
}

async function runOnSauropod(options: ChaosRunOptions, seed: number, signal: AbortSignal): Promise<Recording> {
  const platform = cliPlatform();
  if (options.scenario === "machine-loss") {
    return await withMachineNetwork(signal, async (network) => {
      const subject = await machineSubject(network, options.timers, platform);
      return await experimentOn(subject, options, seed, signal, platform);
    });
  }
  await using testCluster = await acquireCluster(options, platform.random.uuid().slice(0, 8));
  const { spec } = testCluster;
  if (spec.bug !== undefined) printNote(`TEST-ONLY cluster: its store is wrong on purpose (${spec.bug})`);
  const subject = options.on === "store" ? storeSubject(spec, platform) : apiSubject(spec, platform);
  return await experimentOn(subject, options, seed, signal, platform);
}

/** Runs the experiment on etcd, with its default timers and with ours. Prints a note if etcd is not installed. */
async function runOnEtcd(options: ChaosRunOptions, seed: number, signal: AbortSignal): Promise<Recording[]> {
  const platform = cliPlatform();
  const version = await etcdVersion();
  if (version === null) {
    printNote("no etcd beside it: there is no program of that name (Debian: apt-get install etcd-server)");
    return [];
  }
  const { tickMs, heartbeatTicks, electionTicks } = timersOf(options.timers).store;
  const ours = { heartbeatMs: tickMs * heartbeatTicks, electionMs: tickMs * electionTicks };
  const recordings: Recording[] = [];
  for (
    const [words, timers] of [["default", { heartbeatMs: 100, electionMs: 1_000 }], ["tuned", ours]] as const
  ) {
    const subject = await etcdSubject(`etcd ${version}, ${words} timers`, timers, platform);
    recordings.push(await experimentOn(subject, options, seed, signal, platform));
  }
  return recordings;
}

async function experimentOn(
  subject: SystemUnderTest,
  options: ChaosRunOptions,
  seed: number,
  signal: AbortSignal,
  platform: Platform,
): Promise<Recording> {
  printNote(
    `${options.scenario} x${options.repeat} on ${subject.title} under ${options.rate} operations/s, seed ${seed}`,
  );
  return await runExperiment(subject, {
    ...options,
    seed,
    signal,
    onRun: (run, { target, newLeader, at }) => {
      const leader = newLeader === null ? "" : `, ${newLeader.name} leads after ${Math.round(newLeader.at - at)} ms`;
      ok(`${run + 1}/${options.repeat} hit ${target}${leader}`);
    },
  }, platform);
}

function checkOptions({ scenario, on, bug, against }: ChaosRunOptions): void {
  if (against !== undefined && (on !== "store" || (scenario !== "leader-kill" && scenario !== "pause-leader"))) {
    throw usageError("--against etcd compares leader-kill and pause-leader, on the store itself");
  }
  if (scenario === "machine-loss" && (on === "store" || bug !== undefined)) {
    throw usageError("machine-loss is judged through the API: leave out --on store and --bug");
  }
  if (on === "store" && !isStoreScenario(scenario)) {
    throw usageError(`${scenario} hits no member of the store: use --on api`);
  }
  if (bug !== undefined && on !== "store") throw usageError("--bug is judged on the store itself: use --on store");
}

/** Returns the named cluster, or a temporary one that disposal removes. @throws CliError if it is unsuitable */
export async function acquireCluster(
  options: Pick<ChaosRunOptions, "name" | "on" | "bug" | "timers"> & { readonly scenario: string },
  suffix: string,
): Promise<AsyncDisposable & { readonly spec: ClusterSpec }> {
  const existing = await readSpec(checkClusterName(options.name));
  if (existing !== null) {
    checkSupportsExperiment(existing, options);
    return { spec: existing, [Symbol.asyncDispose]: async () => {} };
  }
  const name = `chaos-${suffix}`;
  printNote(`no cluster of that name: making ${name} for this run`);
  const platform = cliPlatform();
  const spec = await createCluster(
    {
      name,
      controlPlanes: 3,
      workers: 0,
      runtime: "hollow",
      hollowNodes: options.on === "store" ? 0 : 1,
      timers: options.timers,
      port: undefined,
      bug: options.bug,
      losesPageCache: options.scenario === "power-loss",
      storeOnly: options.on === "store",
    },
    { waitMs: upWaitMs, onProgress: () => {}, retain: false, mergeKubeconfig: false },
    platform,
  );
  return { spec, [Symbol.asyncDispose]: async () => void await removeCluster(name, platform) };
}

/** @throws CliError (exit code 2) if the cluster does not support the experiment */
export function checkSupportsExperiment(
  spec: ClusterSpec,
  { on, bug, scenario }: Pick<ChaosRunOptions, "on" | "bug"> & { readonly scenario: string },
): void {
  const refuse = (what: string) => {
    throw usageError(`Cluster "${spec.name}" ${what}`, {
      hint: "name no existing cluster, and one is made for the run and removed again",
    });
  };
  if (spec.allInOne === true) refuse("runs in one process: nothing of it can be broken by itself");
  if (bug !== spec.bug) {
    refuse(bug === undefined ? `is wrong on purpose: ${spec.bug}` : `was not made with --bug ${bug}`);
  }
  if (scenario === "power-loss" && spec.losesPageCache !== true) refuse("keeps its page cache: it cannot lose power");
  if (on === "api" && spec.storeOnly === true) refuse("has no apiservers: use --on store");
  const targetsStore = on === "store" || isStoreScenario(scenario);
  if (spec.store !== undefined && targetsStore) {
    refuse("keeps its objects in a real etcd: it has no store members to break");
  }
}

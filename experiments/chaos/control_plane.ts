/** The scenario `control-plane`: an experiment file with a variant for each failure of the control plane. */
import { must } from "../../base/assert.ts";
import {
  type ClusterSpec,
  type ClusterTimers,
  hasOtherMachines,
  instancesOf,
  longestElectionMs,
  type TimerProfile,
  timersOf,
} from "../../cluster/model/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { readExperiment } from "../engine/experiment_file/read.ts";
import type { Experiment, FailureCase } from "../engine/experiment_file/types.ts";
import { caseName, type failureCases } from "./failure_cases.ts";
import { type ScenarioFields, scenarioText } from "./scenario_text.ts";

export interface ControlPlaneSettings {
  readonly cases: readonly typeof failureCases[number][];
  /** The file that describes the user's controller. */
  readonly controller?: string | undefined;
  /** The runs of each case. */
  readonly repeat: number;
  readonly seed: number;
  /** The operations per second of the load beside the probes. */
  readonly rate: number;
  /** How long each fault lasts. By default that follows from the timers. */
  readonly forMs: number | undefined;
  /** The timers of the cluster that is created. */
  readonly timers: TimerProfile;
  readonly timerOverrides?: readonly string[] | undefined;
}

/** The user's controller has timers of its own. With client-go's defaults, a standby takes over within this time. */
const controllerFaultMs = 25_000;

/** @param existing the cluster to use, or null for a temporary one @throws CliError if it is not fit for this */
export async function controlPlaneExperiment(
  settings: ControlPlaneSettings,
  existing: ClusterSpec | null,
): Promise<Experiment> {
  if (existing !== null) requireRedundancy(existing);
  const experiment = await readExperiment(controlPlaneFile(settings, existing), "control-plane");
  const variants = experiment.variants.map((variant, i) => {
    const failure: FailureCase = must(settings.cases[i], "each variant has a case");
    return { ...variant, name: caseName(failure), case: failure };
  });
  // New processes are slow until their code is compiled, which on a small machine would show as outages.
  return { ...experiment, variants, reusesCluster: true };
}

function controlPlaneFile(
  { cases, timers, timerOverrides = [], rate, controller, ...settings }: ControlPlaneSettings,
  existing: ClusterSpec | null,
): string {
  const forMs = settings.forMs ?? faultMsOf(
    existing === null ? timersOf(timers, timerOverrides) : timersOf(existing.timers, existing.timerOverrides),
  );
  const planes = existing === null ? [0, 1, 2] : controlPlaneNumbers(existing);
  const vary = cases.map((each) => ({
    name: caseName(each),
    step: {
      [each.fault]: targetOf(each, planes),
      ...each.fault === "slow-disk" && { stall: true },
      for: `${(each.target === "controller" ? settings.forMs ?? controllerFaultMs : forMs) / 1_000}s`,
    },
  }));
  const cluster = {
    controlPlanes: 3,
    workers: 3,
    runtime: "hollow",
    timers: timersField(timers, timerOverrides),
    ...timers === "upstream" && { clientRateLimits: "upstream" },
    wait: "90s",
  };
  return scenarioText(`Each failure of the control plane, against the ${controller ? "six" : "five"} probes.`, {
    ...existing === null && { cluster },
    traffic: [
      { controlPlane: true, rate: `${rate}rps`, timeout: "5s" },
      ...controller === undefined ? [] : [{ controller }],
    ],
    steps: [must(vary[0], "there is a case").step, { settle: "1s" }],
    vary,
    repeat: settings.repeat,
    seed: settings.seed,
  });
}

function timersField(profile: TimerProfile, overrides: readonly string[]): string | ScenarioFields {
  // The flag may name a timer twice, and then its last value counts.
  return overrides.length === 0
    ? profile
    : { profile, ...Object.fromEntries(overrides.map((each) => each.split("="))) };
}

/** A fault must outlast every timer that can end an outage, and a node's grace period, so that harm can show. */
export function faultMsOf(timers: ClusterTimers): number {
  const { leaderElection: lease, node, balancer } = timers;
  // A candidate that polls may be late for the last renewal and for the expiry, each by up to 2.2 periods.
  const takeoverMs = lease.leaseDurationMs + (lease.waitsForExpiry ? 5 : 1.5) * lease.retryPeriodMs;
  const electionMs = longestElectionMs(timers);
  // A live balancer's timers are late on a busy machine.
  const disconnectionMs = 2 * (balancer.healthTimeoutMs + balancer.healthPeriodMs) + 1_000;
  return Math.max(takeoverMs, electionMs, disconnectionMs, node.monitorGraceMs + 2 * node.monitorPeriodMs);
}

function targetOf({ target, fault }: typeof failureCases[number], planes: readonly number[]): string | string[] {
  switch (target) {
    case "store-leader":
      return "leader";
    case "store-follower":
      return "follower-of/store";
    case "apiserver":
      return "one-of/apiserver";
    case "scheduler":
    case "controller-manager":
      return `leader-of/${target}`;
    case "controller":
      return target;
    case "control-plane":
      return "machine-of/leader";
    case "quorum": {
      // Each item of a partition is a side. Two control planes that were cut off together would keep their quorum.
      const hit = fault === "partition" ? planes : planes.slice(0, Math.ceil(planes.length / 2));
      return hit.map((number) => `control-plane-${number}`);
    }
  }
}

function controlPlaneNumbers(spec: ClusterSpec): number[] {
  return instancesOf(spec).filter(({ kind }) => kind === "store").map(({ number }) => number);
}

function requireRedundancy(spec: ClusterSpec): void {
  const count = (kind: string) => instancesOf(spec).filter((each) => each.kind === kind).length;
  const problem = spec.allInOne === true
    ? "runs in one process: nothing of it can be broken by itself"
    : spec.store !== undefined
    ? "keeps its objects in a real etcd: it has no store members to break"
    : hasOtherMachines(spec)
    ? "spans several machines, whose faults cannot be injected from one"
    : ["store", "apiserver", "scheduler", "controller-manager"].some((kind) => count(kind) < 3)
    ? "has fewer than three whole control planes, so nothing could take over"
    : null;
  if (problem === null) return;
  throw usageError(`Cluster "${spec.name}" ${problem}`, {
    hint: "leave out --name, and a cluster is made for the runs and removed again",
  });
}

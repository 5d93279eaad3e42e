/** A timeline may cite a timer only if that timer has an effect. Each case varies one, and sees its event move. */
import assert from "node:assert/strict";
import { type CitedTimer, citedTimers } from "../../experiments/engine/analysis/causes.ts";
import type { EventName, TimelineEvent } from "../../experiments/engine/recording/rows.ts";
import { run } from "./virtual_experiment.ts";

interface Scenario {
  readonly cluster: object;
  readonly timers: object;
  readonly traffic?: readonly object[];
  readonly steps: readonly object[];
}

/** Two nodes of one zone are lost, so that one has to wait for its taint. */
const lostNodes: Scenario = {
  cluster: { controlPlanes: 1, workers: 5, manifests: ["hello.yaml"] },
  timers: {
    nodeHeartbeat: "2s",
    nodeMonitorGrace: "8s",
    nodeMonitorPeriod: "1s",
    nodeEvictionInterval: "5s",
    podEviction: "2s",
  },
  steps: [{ kill: "node-of/deploy/hello,worker-4" }, { sleep: "30s" }],
};
const lostScheduler: Scenario = {
  cluster: { workers: 1 },
  timers: { leaseDuration: "8s", renewDeadline: "7s", retryPeriod: "500ms" },
  steps: [{ kill: "scheduler", leader: true, for: "25s" }],
};
const pausedLeader: Scenario = { cluster: { workers: 1 }, timers: {}, steps: [{ pause: "leader", for: "8s" }] };
/** The balancer's events are on the timeline only with the probes, which use it. */
const pausedApiServer: Scenario = {
  cluster: { workers: 1 },
  timers: { balancerHealthPeriod: "500ms", balancerHealthTimeout: "500ms" },
  traffic: [{ controlPlane: 1 }],
  steps: [{ pause: "apiserver-1", for: "5s" }, { settle: "1s" }],
};

interface Case {
  readonly scenario: Scenario;
  readonly value: string;
  /** The wait from the first event of one kind to the event that cites the timer. */
  readonly from: EventName;
  readonly to: EventName;
  /** The least and the greatest change of that wait, in seconds. */
  readonly change: readonly [least: number, most: number];
}

const cases: Readonly<Record<CitedTimer, Case>> = {
  nodeHeartbeat: { scenario: lostNodes, value: "4s", from: "fault", to: "last heartbeat", change: [-4, -0.5] },
  nodeMonitorGrace: { scenario: lostNodes, value: "16s", from: "last heartbeat", to: "NotReady", change: [7, 9] },
  nodeMonitorPeriod: { scenario: lostNodes, value: "7s", from: "last heartbeat", to: "NotReady", change: [1, 14] },
  nodeEvictionInterval: { scenario: lostNodes, value: "12s", from: "tainted", to: "tainted", change: [6, 8] },
  podEviction: { scenario: lostNodes, value: "8s", from: "tainted", to: "evicted", change: [5, 7] },
  leaseDuration: { scenario: lostScheduler, value: "16s", from: "last renewal", to: "leader elected", change: [6, 10] },
  retryPeriod: { scenario: lostScheduler, value: "5s", from: "last renewal", to: "leader elected", change: [1, 22] },
  storeElection: { scenario: pausedLeader, value: "4s", from: "fault", to: "leader elected", change: [2, 6] },
  balancerHealthPeriod: { scenario: pausedApiServer, value: "4s", from: "fault", to: "excluded", change: [0.5, 4] },
  balancerHealthTimeout: {
    scenario: pausedApiServer,
    value: "2s",
    from: "fault",
    to: "disconnected",
    change: [2.5, 3.5],
  },
};

async function timelineOf(scenario: Scenario, seed: number, changed = {}): Promise<readonly TimelineEvent[]> {
  const { cluster, timers, traffic = [], steps } = scenario;
  const all = { profile: "upstream", ...timers, ...changed };
  return (await run({ cluster: { ...cluster, timers: all }, traffic, steps, seed })).runs[0]?.timeline ?? [];
}

const baselines = new Map<string, Promise<readonly TimelineEvent[]>>();
/** A longer period delays nothing if its next turn happens to be near, so a case may take several seeds. */
const seeds = [1, 2, 3, 4, 5];

for (const timer of citedTimers) {
  Deno.test(`the event that cites ${timer} moves when that timer is changed`, async () => {
    const { scenario, value, from, to, change: [least, most] } = cases[timer] ?? assert.fail(`${timer} has no case`);
    const waitSeconds = (timeline: readonly TimelineEvent[], citation: string) => {
      const end = timeline.find(({ event, cause }) => event === to && cause.includes(citation));
      assert.ok(end, `no ${to} cites ${citation}: ${JSON.stringify(timeline)}`);
      return (end.atMs - (timeline.find(({ event }) => event === from)?.atMs ?? NaN)) / 1_000;
    };
    const changes: number[] = [];
    for (const seed of seeds) {
      const baseline = baselines.getOrInsertComputed(
        JSON.stringify([scenario, seed]),
        () => timelineOf(scenario, seed),
      );
      const before = waitSeconds(await baseline, timer);
      const change = waitSeconds(await timelineOf(scenario, seed, { [timer]: value }), `${timer} ${value}`) - before;
      if (change >= least && change <= most) return;
      changes.push(change);
    }
    assert.fail(`the wait changed by ${changes.join(", ")} s, and never by ${least} to ${most} s`);
  });
}

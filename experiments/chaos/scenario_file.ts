/** Writes the experiment file for which the name and the flags of a built-in scenario stand. */
import { type ClusterSpec, type InjectedStoreBug, instancesOf, type TimerProfile } from "../../cluster/model/mod.ts";
import { type ScenarioDocument, type ScenarioFields, scenarioText } from "./scenario_text.ts";
import type { Scenario } from "./scenarios.ts";

export interface ScenarioSettings {
  readonly scenario: Scenario;
  /** The number of faults, and for the nemesis its duration. */
  readonly repeat: number;
  readonly forMs: number;
  /** Operations per second. */
  readonly rate: number;
  readonly seed: number;
  readonly on: "api" | "store";
  /** These two are of the cluster that the run creates. */
  readonly timers: TimerProfile;
  readonly bug: InjectedStoreBug | undefined;
}

/** Where a scenario runs: on a cluster that exists, on one that is made for it, in the simulator, or on etcd. */
export type ScenarioPlace = ClusterSpec | "temporary" | "virtual" | "etcd";

const summaries: Readonly<Record<Scenario, string>> = {
  "leader-kill": "The store's leader is killed.",
  "pause-leader": "The store's leader hangs for 2 s.",
  "partition-leader": "The store's leader is cut off from the other members for 2 s. Clients reach both sides.",
  "power-loss": "All members of the store lose power at once, and with it what they had not synced.",
  "apiserver-kill": "One apiserver is killed.",
  "scheduler-kill": "The leading scheduler is killed.",
  "controller-kill": "The leading controller manager is killed.",
  "machine-loss": "The machine of the store's leader loses power for 13 s, and closes no connection.",
  nemesis: "Random faults hit the members of the store.",
};

export function scenarioFile(settings: ScenarioSettings, place: ScenarioPlace): string {
  const { scenario, repeat, seed } = settings;
  return scenarioText(summaries[scenario], {
    ...clusterOf(settings, place),
    traffic: [trafficOf(settings)],
    steps: [faultOf(settings, place), { settle: "1.5s" }],
    ...scenario !== "nemesis" && { rounds: repeat },
    seed,
    expect: { gap: "1m" },
  });
}

function clusterOf(
  { scenario, on, timers, bug }: ScenarioSettings,
  place: ScenarioPlace,
): Pick<ScenarioDocument, "subject" | "cluster"> {
  if (typeof place === "object") return {};
  if (place === "virtual") {
    // Real machines never have the profile `fast`, which does not tolerate a silent loss.
    const profile = scenario === "machine-loss" && timers === "fast" ? "network" : timers;
    return { cluster: { controlPlanes: 3, workers: 1, runtime: "hollow", timers: profile } };
  }
  if (scenario === "machine-loss") return { subject: { kind: "machines" }, cluster: { timers } };
  return {
    subject: {
      kind: place === "etcd" ? "etcd" : on === "store" ? "store" : "cluster",
      ...scenario === "power-loss" && { losesPageCache: true },
      ...bug !== undefined && { bug },
    },
    cluster: {
      controlPlanes: 3,
      ...on !== "store" && { workers: 0, hollowNodes: 1, runtime: "hollow" },
      timers,
      ...place !== "etcd" && { wait: "90s" },
    },
  };
}

function trafficOf({ scenario, on, rate }: ScenarioSettings): ScenarioFields {
  const more: Partial<Record<Scenario, ScenarioFields>> = {
    "scheduler-kill": { probe: "bind" },
    "controller-kill": { probe: "reconcile" },
    nemesis: { window: "10s" },
  };
  return { [on]: `${rate}rps`, timeout: "5s", ...more[scenario] };
}

function faultOf({ scenario, forMs }: ScenarioSettings, place: ScenarioPlace): ScenarioFields {
  switch (scenario) {
    case "leader-kill":
      return { kill: "leader" };
    case "pause-leader":
      return { pause: "leader", for: "2s" };
    case "partition-leader":
      return { partition: ["leader", "store"], for: "2s" };
    case "power-loss":
      // A simulated disk loses what was not synced when its machine goes off, and not when a process dies.
      if (place === "virtual") return { kill: ["control-plane-0", "control-plane-1", "control-plane-2"], for: "1s" };
      return { kill: membersOf(place) };
    case "apiserver-kill":
      return { kill: "one-of/apiserver" };
    case "scheduler-kill":
      return { kill: "scheduler", leader: true };
    case "controller-kill":
      return { kill: "controller-manager", leader: true };
    case "machine-loss":
      // The time exceeds the timeouts of clients, of Leases and of the machine's Node.
      return { kill: "machine-of/leader", for: "13s" };
    case "nemesis":
      return { nemesis: `${forMs / 1_000}s` };
  }
}

function membersOf(place: ScenarioPlace): string[] {
  if (typeof place !== "object") return ["store-0", "store-1", "store-2"];
  return instancesOf(place).filter(({ kind }) => kind === "store").map(({ name }) => name);
}

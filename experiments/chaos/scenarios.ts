/** The scenario names. They are in their own module so that the CLI can list them without loading the scenarios. */
export const scenarios = [
  "leader-kill",
  "pause-leader",
  "partition-leader",
  "power-loss",
  "apiserver-kill",
  "scheduler-kill",
  "controller-kill",
] as const;
/** The list leaves out `machine-loss`, which makes its own machines, and `nemesis`, which has no single fault. */
export type Scenario = typeof scenarios[number] | "machine-loss" | "nemesis";

/** Whether a scenario hits only the store's members, so that it can run on any store. */
export function isStoreScenario(scenario: string): boolean {
  return scenario === "leader-kill" || scenario === "pause-leader" || scenario === "partition-leader" ||
    scenario === "power-loss";
}

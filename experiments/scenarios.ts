/**
 * The names of the scenarios. They are apart from their implementation, so that the CLI can list them without loading
 * that.
 */
export const scenarios = [
  "leader-kill",
  "pause-leader",
  "partition-leader",
  "power-loss",
  "apiserver-kill",
  "scheduler-kill",
  "controller-kill",
] as const;
/** `machine-loss` is not among those that a running cluster can be put through: it makes machines of its own. */
export type Scenario = typeof scenarios[number] | "machine-loss";

/** Whether a scenario hits only the store's members, so that it can run on any store. */
export function isStoreScenario(scenario: string): boolean {
  return scenario === "leader-kill" || scenario === "pause-leader" || scenario === "partition-leader" ||
    scenario === "power-loss";
}

/** What an experiment breaks. Apart from how it does: the CLI names them without loading that. */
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

/** Those that hit the store's members alone: any store can be put through them. */
export function isStoreScenario(scenario: string): boolean {
  return scenario === "leader-kill" || scenario === "pause-leader" || scenario === "partition-leader" ||
    scenario === "power-loss";
}

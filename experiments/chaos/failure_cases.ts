/** The cases of the scenario `control-plane`. The CLI lists them without loading the scenario. */
import { parseChoice, ValueError } from "../../base/values/mod.ts";
import type { FailureCase } from "../engine/experiment_file/types.ts";

const faults = ["kill", "pause", "partition"] as const;
const components = ["store-leader", "store-follower", "apiserver", "scheduler", "controller-manager"] as const;
const machines = ["control-plane", "quorum"] as const;

export const failureCases = [
  ...components.flatMap((target) => faults.map((fault) => ({ target, fault }))),
  ...machines.flatMap((target) => (["kill", "partition"] as const).map((fault) => ({ target, fault }))),
];

export function caseName({ target, fault }: FailureCase): string {
  return `${target} ${fault}`;
}

/** Parses a list such as `apiserver,pause,quorum/kill`, and returns the cases that any item names. @throws ValueError */
export function parseCases(text: string): typeof failureCases {
  const named = text.split(",").flatMap((item) => {
    const words = item.trim().split(/[/\s]+/).map((word) => parseChoice([...components, ...machines, ...faults], word));
    const own = failureCases.filter(({ target, fault }) => words.every((word) => word === target || word === fault));
    if (own.length === 0) throw new ValueError(`There is no case ${words.join(" ")}.`);
    return own;
  });
  return failureCases.filter((each) => named.includes(each));
}

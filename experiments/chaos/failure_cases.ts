/** The cases of the scenario `control-plane`. The CLI lists them without loading the scenario. */
import { parseChoice, ValueError } from "../../base/values/mod.ts";
import type { FailureCase } from "../engine/experiment_file/types.ts";

const failures = ["kill", "pause", "partition"] as const;
const faultsByTarget = {
  "store-leader": [...failures, "shutdown", "slow-disk"],
  "store-follower": [...failures, "slow-disk"],
  apiserver: [...failures, "shutdown"],
  scheduler: [...failures, "shutdown"],
  "controller-manager": [...failures, "shutdown"],
  "control-plane": ["kill", "partition", "shutdown"],
  quorum: ["kill", "partition"],
  controller: [...failures, "shutdown"],
} as const;

type CaseTarget = keyof typeof faultsByTarget;

/** The cast only restores the names that `Object.keys` forgets. */
const targets = Object.keys(faultsByTarget) as CaseTarget[];

export const casesWithController = targets.flatMap((target) =>
  faultsByTarget[target].map((fault) => ({ target, fault }))
);

/** The cases that need no `--controller`. */
export const failureCases = casesWithController.filter(({ target }) => target !== "controller");

const caseWords = [...targets, ...new Set(failureCases.map(({ fault }) => fault))];

export function caseName({ target, fault }: FailureCase): string {
  return `${target} ${fault}`;
}

/** Parses a list such as `apiserver,pause,quorum/kill`, and returns the cases that any item names. @throws ValueError */
export function parseCases(text: string): typeof failureCases {
  const named = text.split(",").flatMap((item) => {
    const words = item.trim().split(/[/\s]+/).map((word) => parseChoice(caseWords, word));
    const own = casesWithController.filter(({ target, fault }) =>
      words.every((word) => word === target || word === fault)
    );
    if (own.length === 0) throw new ValueError(`There is no case ${words.join(" ")}.`);
    return own;
  });
  return casesWithController.filter((each) => named.includes(each));
}

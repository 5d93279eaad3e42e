/** Stores the answers of Kubernetes's kubelet, and compares ours with them. */
import type { Answers } from "./batch.ts";
import type { Outcome } from "./pod_player.ts";

export const recordedPath = new URL("testdata/recorded.json", import.meta.url).pathname;

export async function readAnswers(path: string): Promise<Answers> {
  return JSON.parse(await Deno.readTextFile(path)) as Answers;
}

/** Kubernetes removes the instances of init containers in a new sandbox, and may then count their restarts from zero. */
function withoutInitRestarts(outcome: Outcome = {}): Outcome {
  const facts = outcome["power loss"]?.filter((fact) => !/^. init-\d+ is Completed 0 after/.test(fact));
  return { ...outcome, ...facts && { "power loss": facts } };
}

/** Returns the first step in which two outcomes differ, with the facts that only one has, or null. */
function firstDifference(theirs: Outcome, ours: Outcome): string | null {
  // A step that failed under both kubelets has shown nothing.
  const differs = (step: string) => step === "failure" || theirs[step]?.join("\n") !== ours[step]?.join("\n");
  const step = Object.keys({ start: [], ...theirs, ...ours }).find(differs);
  if (step === undefined) return theirs.start === undefined ? "there is no outcome" : null;
  const onlyIn = (one: Outcome, other: Outcome) =>
    one[step] === undefined || step === "failure"
      ? one.failure ?? ["has no such step"]
      : one[step].filter((fact) => !other[step]?.includes(fact));
  return [
    `in the step "${step}"`,
    ...onlyIn(theirs, ours).map((fact) => `  Kubernetes: ${fact}`),
    ...onlyIn(ours, theirs).map((fact) => `  Sauropod:   ${fact}`),
  ].join("\n");
}

export function differencesOf(seeds: readonly number[], theirs: Answers, ours: Answers): string[] {
  return seeds.flatMap((seed) => {
    const difference = firstDifference(withoutInitRestarts(theirs[seed]), withoutInitRestarts(ours[seed]));
    return difference === null ? [] : [`seed ${seed} differs ${difference}`];
  });
}

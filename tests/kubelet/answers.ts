/** Stores the answers of Kubernetes's kubelet, and compares ours with them. */
import type { Answers } from "./batch.ts";
import type { Outcome } from "./pod_player.ts";

export const recordedPath = new URL("testdata/recorded.json", import.meta.url).pathname;

export async function readAnswers(path: string): Promise<Answers> {
  return JSON.parse(await Deno.readTextFile(path)) as Answers;
}

/** Leaves out of an outcome what Kubernetes has forgotten by a race in its own, because it had removed an instance. */
function withoutForgotten(outcome: Outcome = {}, theirs: Outcome = {}): Outcome {
  // In a new sandbox, it may count the restarts of init containers and sidecars from zero.
  const isCount = (fact: string) => /^. (init-\d+ is Completed 0|sidecar-\d+ is running) after/.test(fact);
  // It may remove an evicted pod's container before it has reported the exit.
  const lost = (theirs.eviction ?? []).flatMap((fact) => /^\+ (\S+) is ContainerStatusUnknown/.exec(fact)?.[1] ?? []);
  const isLost = (fact: string) => lost.some((name) => fact.startsWith(`+ ${name} is `));
  const { "power loss": afterPowerLoss, eviction } = outcome;
  return {
    ...outcome,
    ...afterPowerLoss && { "power loss": afterPowerLoss.filter((fact) => !isCount(fact)) },
    ...eviction && { eviction: eviction.filter((fact) => !isLost(fact)) },
  };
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
    const difference = firstDifference(
      withoutForgotten(theirs[seed], theirs[seed]),
      withoutForgotten(ours[seed], theirs[seed]),
    );
    return difference === null ? [] : [`seed ${seed} differs ${difference}`];
  });
}

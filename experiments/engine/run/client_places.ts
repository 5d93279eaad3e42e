/** Finds the nodes for client pods: those that `from` selects, and those that the steps are going to hit. */
import { CliError, notReadyError } from "../../../cluster/system/portable.ts";
import type { ClientPodContext } from "../client_pods/client_pod.ts";
import { randomTarget } from "../experiment_file/references.ts";
import { namespaceOfRequest, nemesisFaults } from "../experiment_file/steps.ts";
import type { Step } from "../experiment_file/types.ts";
import type { FoundTargets } from "../steps/found_targets.ts";
import { type GroupScene, membersOf } from "../steps/group_members.ts";
import { nodeNamesOf, StepTargets } from "../steps/step_targets.ts";

/** A client does not outlive these faults of its node, or prints nothing during them. */
const stopping: readonly string[] = ["kill", "pause", "shutdown"];

/** The risks are those of the targets as they are now, so a later step may still hit a node that seemed safe. */
export async function clientPlacesOf(
  steps: readonly Step[],
  scene: GroupScene,
  found: FoundTargets,
): Promise<Pick<ClientPodContext, "nodesOf" | "riskOf">> {
  const targets = new StepTargets(scene.view, scene.subject.cluster);
  const known = new Map<string, string>();
  const resolve = async (words: string) => await targets.resolve(await found.inWords(words, known));
  const risks = new Map<string, number>();
  function noteRisk(nodes: readonly string[], verbs: readonly string[]): void {
    const risk = verbs.some((verb) => stopping.includes(verb)) ? 2 : 1;
    for (const node of nodes) risks.set(node, Math.max(risk, risks.get(node) ?? 0));
  }
  const nodesAmong = async (group: string, namespace: string) =>
    (await membersOf(group, namespace, scene)).flatMap(({ node, pod }) => pod ? [] : node);
  for (const step of new Set(steps)) {
    if (step.kind === "nemesis" && step.aim !== undefined) {
      noteRisk(await nodesAmong(step.aim.on, step.aim.namespace), step.aim.faults ?? nemesisFaults);
    }
    if (step.kind !== "fault") continue;
    // The first side is the one that a fault is aimed at, and the others are usually the rest of the cluster.
    const [side = ""] = step.request.targets.flatMap((each) => each.split("|"));
    // The step itself reports a target that selects nothing.
    const hit = await resolve(side).catch((error) => error instanceof CliError ? [] : Promise.reject(error));
    noteRisk(nodeNamesOf(hit), [step.request.verb]);
    for (
      const [, group = ""] of side.replace(/node-of\/one-of\/(node-of\/)?/g, "one-of/node-of/").matchAll(randomTarget)
    ) {
      noteRisk(await nodesAmong(group, namespaceOfRequest(step.request)), [step.request.verb]);
    }
  }
  return {
    riskOf: (node) => risks.get(node) ?? 0,
    async nodesOf(words) {
      const selected = await resolve(words);
      const names = [...nodeNamesOf(selected), ...selected.flatMap(({ pods }) => pods.map(({ node }) => node.name))];
      if (names.length === 0) throw notReadyError(`from: ${words} is not a node or a zone`);
      return names;
    },
  };
}

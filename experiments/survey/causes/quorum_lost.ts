import type { Evidence } from "../evidence.ts";
import { zonesOf } from "../input/nodes.ts";
import { quorumAnnotation, whyQuorum } from "../input/workloads.ts";
import { advice, rollOneByOne, spread } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause, Suggestion } from "../weakness.ts";
import { leftText, withUnknownKey } from "./_placement.ts";

export const quorumLost: Cause = {
  name: "quorum lost",
  meaning: "One loss leaves a quorum without its majority.",
  checks: { node: "workload" },
  explains: {
    "too few"({ workload, evidence, needs }, scene) {
      const why = whyQuorum(workload);
      if (why === undefined || evidence.preemptedBy !== undefined && evidence.spared >= needs) return undefined;
      const explanation = `${leftText(evidence)}, which is no majority. It counts as a quorum because of ${why}.`;
      return withUnknownKey({ severity: "error", explanation, remedy: remedyFor(evidence, scene) }, workload, scene);
    },
  },
};

function remedyFor({ loss, workload, before, lowest }: Evidence, scene: Scene): Suggestion {
  if (workload.replicas === 2) return advice("Run three replicas. Of two, a majority needs both.");
  if (before < (workload.replicas ?? 0) && before - lowest === 1) {
    return advice("Find out why its other pods are not ready.");
  }
  if (loss.kind === "rollout") return rollOneByOne(workload);
  const domain = loss.kind === "zone" ? "zone" : "node";
  if (scene.nodes.length === 1) return advice("Use three nodes, so that a majority is left without one.");
  if ((domain === "zone" ? zonesOf(scene.nodes) : scene.nodes).length === 2) {
    return advice(`Use a third ${domain}. Of two ${domain}s, one always holds the majority.`);
  }
  const { advice: text, patches } = spread(workload, scene);
  return { advice: `${text} If it needs no majority, annotate it with ${quorumAnnotation}: "false".`, patches };
}

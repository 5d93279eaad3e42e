/** Chooses between the abridged simulation, which starts sooner, and the full one (ADR 61). */
import type { Script } from "../../../addons/dashboard/demo_types.ts";
import { faultKinds } from "../../../cluster/host/faults/mod.ts";
import type { Step } from "../../engine/experiment_file/types.ts";
import { pictureOf, type SitePlan, stepOf } from "../plan.ts";

/** These targets cannot stand for a part of the control plane. */
const workerTarget = /^(worker-\d+|((one|node)-of\/)*(pod|deployment|statefulset|daemonset|service)\/[\w./-]+)$/;

function sparesControlPlane(targets: string): boolean {
  return targets.split(",").every((each) => workerTarget.test(each));
}

function isAbridgeableStep(step: Step): boolean {
  if (step.kind !== "fault") return step.kind !== "nemesis";
  return !faultKinds[step.request.verb].needsFaultyDisks && step.request.targets.every(sparesControlPlane);
}

/** Judges a shell script by its text. A target that is not written out counts as one of the control plane. */
function isAbridgeableText(text: string, lostZone: string | undefined): boolean {
  return text.matchAll(/\bchaos\b([^;&|\n]*)/g).every(([, rest = ""]) => {
    const [verb = "", ...words] = rest.replace(/ (-n|--(for|by|share|namespace))[ =]\S+/g, "").trim().split(/\s+/);
    return /^(status|help|--help|heal|resume)$/.test(verb) || text.trim() === "chaos" ||
      words.length > 0 && words.every((each) => sparesControlPlane(each) || verb === "kill" && each === lostZone);
  });
}

/** The script alone decides this, so that its replay is the same run. */
export function isAbridgeable(plan: SitePlan, script: Script): boolean {
  const step = stepOf(plan, script);
  const texts = script.actions.flatMap((each) =>
    each.kind === "command" ? each.line : each.kind === "file" ? each.text : []
  );
  // The store keeps its quorum without one zone, which the abridged simulation can show.
  const lostZone = /\bchaos kill (zone=[\w-]+)/.exec(texts.join("\n"))?.[1];
  return !["raft", "zones"].includes(pictureOf(step)) && (step?.steps ?? []).every(isAbridgeableStep) &&
    [...plan.traffic, ...step?.traffic ?? []].every(({ kind }) => kind !== "api" && kind !== "store") &&
    texts.every((text) => isAbridgeableText(text, lostZone));
}

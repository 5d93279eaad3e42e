/** A patch of a template starts a rollout, which no loss of a running cluster tries. */
import type { Deployment } from "../../api/gen/types.ts";
import { getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { Rollouts } from "../bench/capacity/rollouts.ts";
import { ephemeralClaimsOf } from "../bench/capacity/new_pods.ts";
import { maxRolloutReplicas } from "../bench/limits.ts";
import { nameOf } from "../engine/input/objects.ts";
import type { Workload } from "./application.ts";
import { patchedContents } from "./patched_subject.ts";
import type { ClusterModel } from "./placement/model.ts";
import { hasRollout, selectorsMissingTemplateOf } from "./workloads.ts";

/** Returns why such a rollout would not finish or would do harm, by the names of the patched workloads. */
export async function unsafeRolloutsOf(
  model: ClusterModel,
  patches: readonly KubeObject[],
): Promise<Map<string, string>> {
  const names = new Set(patches.filter((each) => getPath(each, "spec", "template") !== undefined).map(nameOf));
  const reasons = new Map<string, string>();
  const played = new Set<string>();
  for (const workload of model.workloads.filter(({ name }) => names.has(name))) {
    const reason = whyUnsafe(workload);
    const canPlay = (workload.replicas ?? 0) <= maxRolloutReplicas && ephemeralClaimsOf(workload.template).length === 0;
    if (reason !== undefined) reasons.set(workload.name, reason);
    else if (canPlay) played.add(workload.name);
  }
  if (played.size === 0) return reasons;
  const { simulation, contents: earlier } = model;
  const { contents, successors } = patchedContents(earlier, patches.filter((each) => played.has(nameOf(each))));
  const workloads = new Map(
    contents.objects.filter((each) => played.has(nameOf(each))).map((each) => [nameOf(each), each]),
  );
  const rollouts = new Rollouts(
    simulation,
    contents,
    { workloads, earlier: earlier.objects, successors },
    defaultFeatures,
  );
  for (const name of await simulation.trial(() => rollouts.run(new Set()))) {
    reasons.set(name, "a step of its rollout finds no free node or quota");
  }
  return reasons;
}

function whyUnsafe(workload: Workload): string | undefined {
  // The cast is safe, because the other kinds have these fields too or lack them.
  const { spec, status: { replicas = 0, updatedReplicas = replicas } = {} } = workload.object as Deployment;
  if (!hasRollout(workload)) return "the workload is paused, partitioned or updated by hand";
  if (updatedReplicas < replicas) return "the workload's last rollout has not finished";
  if (spec?.strategy?.type === "Recreate") return "its rollout stops all pods at once";
  const [selector] = selectorsMissingTemplateOf(workload);
  return selector && `its new pods may lack a label by which ${selector.name} selects the present ones`;
}

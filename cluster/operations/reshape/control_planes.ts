import { failedError } from "../../system/mod.ts";
import { restartComponent } from "../control/mod.ts";
import { addMember, finishMemberChanges, removeMember, requireOneMachine } from "./members.ts";
import { initialMemberNumbers, trailingNumber } from "../../model/mod.ts";
import { checkNodeCounts } from "../lifecycle/mod.ts";
import { applySpecChange, type ReconfigureContext, requireReconfigurable } from "./reshaping.ts";

/** Scales a running cluster's store members, apiservers, schedulers and controller managers. */
export async function scaleControlPlanes(reshaping: ReconfigureContext, controlPlanes: number): Promise<void> {
  const { spec, waitMs, report } = reshaping;
  requireOneMachine(spec);
  checkNodeCounts({ ...spec, controlPlanes });
  if (spec.allInOne === true) {
    const message =
      `Cluster "${spec.name}" is all-in-one: more control planes would fail together with its one process`;
    throw failedError(message, {
      hint: `snapshot save --name ${spec.name}, then snapshot restore --name NEW --control-planes 3, ` +
        "makes a cluster of processes with its objects",
    });
  }
  await requireReconfigurable(reshaping);
  if (spec.store === undefined) await scaleMembers(reshaping, controlPlanes);
  await applySpecChange(reshaping, { controlPlanes, firstControlPlanes: initialMemberNumbers(spec).length });
  const balancer = (await reshaping.status()).components.find(({ kind }) => kind === "balancer");
  if (controlPlanes > spec.controlPlanes && balancer?.inherited) {
    await restartComponent(reshaping, "balancer", waitMs);
    report("replaced the balancer, which was from before the last upgrade and might not have found new apiservers");
  }
  report(`apiservers, schedulers and controller managers: ${controlPlanes} of each`);
}

/** Adds or removes members one at a time, so that the quorum is never lost. */
async function scaleMembers(reshaping: ReconfigureContext, wanted: number): Promise<void> {
  const { waitMs, report } = reshaping;
  for (;;) {
    const voters = await finishMemberChanges(reshaping);
    if (voters.length === wanted) return;
    if (voters.length < wanted) {
      report(`added ${(await addMember(reshaping, { learner: false, waitMs })).name}`);
      continue;
    }
    // Remove an unready member first, or else the newest, because every client knows the oldest ones.
    const { components } = await reshaping.status();
    const ready = new Set(components.filter((each) => each.ready).map((each) => each.name));
    const [leaving = ""] = voters
      .sort((a, b) => Number(ready.has(a)) - Number(ready.has(b)) || trailingNumber(b) - trailingNumber(a));
    await removeMember(reshaping, leaving);
    report(`removed ${leaving}`);
  }
}

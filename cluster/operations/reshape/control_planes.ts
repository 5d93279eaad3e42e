import { failedError } from "../../system/mod.ts";
import { replaceComponent } from "../control/mod.ts";
import { addMember, removeMember, requireOneMachine, settleMembers } from "./members.ts";
import { firstStoreMembers, numberInName } from "../../model/mod.ts";
import { checkCounts } from "../lifecycle/mod.ts";
import { applySpecChange, requireReshapable, type ReshapeContext } from "./reshaping.ts";

/** Scales a running cluster's store members, apiservers, schedulers and controller managers. */
export async function scaleControlPlanes(reshaping: ReshapeContext, controlPlanes: number): Promise<void> {
  const { spec, waitMs, report } = reshaping;
  requireOneMachine(spec);
  checkCounts({ ...spec, controlPlanes });
  if (spec.allInOne === true) {
    const message =
      `Cluster "${spec.name}" is all-in-one: more control planes would fail together with its one process`;
    throw failedError(message, {
      hint: "snapshot save, then snapshot restore --control-planes 3, makes a cluster of processes with its objects",
    });
  }
  await requireReshapable(reshaping);
  if (spec.store === undefined) await scaleMembers(reshaping, controlPlanes);
  await applySpecChange(reshaping, { controlPlanes, firstControlPlanes: firstStoreMembers(spec).length });
  const balancer = (await reshaping.status()).components.find(({ kind }) => kind === "balancer");
  if (controlPlanes > spec.controlPlanes && balancer?.inherited) {
    await replaceComponent(reshaping, "balancer", waitMs);
    report("replaced the balancer, which was from before the last upgrade and might not have found new apiservers");
  }
  report(`apiservers, schedulers and controller managers: ${controlPlanes} of each`);
}

/** Adds or removes members one at a time, so that the quorum is never lost. */
async function scaleMembers(reshaping: ReshapeContext, wanted: number): Promise<void> {
  const { waitMs, report } = reshaping;
  for (;;) {
    const voters = await settleMembers(reshaping);
    if (voters.length === wanted) return;
    if (voters.length < wanted) {
      report(`added ${(await addMember(reshaping, { learner: false, waitMs })).name}`);
      continue;
    }
    // Remove an unready member first, or else the newest, because every client knows the oldest ones.
    const { components } = await reshaping.status();
    const ready = new Set(components.filter((each) => each.ready).map((each) => each.name));
    const [leaving = ""] = voters
      .sort((a, b) => Number(ready.has(a)) - Number(ready.has(b)) || numberInName(b) - numberInName(a));
    await removeMember(reshaping, leaving);
    report(`removed ${leaving}`);
  }
}

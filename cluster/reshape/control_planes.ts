import { CliError, exitCode } from "../errors.ts";
import { askReplace, requireRunning } from "../lifecycle/lifecycle.ts";
import { addMember, listMembers, removeMember } from "./members.ts";
import { firstStoreMembers, numberInName, storeMembers, storeName } from "../model/addresses.ts";
import { checkCounts } from "../lifecycle/provision.ts";
import { requireSpec } from "../spec_file.ts";
import { applySpecChange, requireReshapable, type Reshaping } from "./reshaping.ts";

/** Gives a running cluster so many members, apiservers, schedulers and controller managers. */
export async function scaleControlPlanes(reshaping: Reshaping, controlPlanes: number): Promise<void> {
  const { spec, platform, waitMs, tell } = reshaping;
  checkCounts({ ...spec, controlPlanes });
  if (spec.allInOne === true) {
    throw new CliError(
      exitCode.failed,
      `Cluster "${spec.name}" is all-in-one: more control planes would fail together with its one process`,
      {
        hint:
          "snapshot save, then snapshot restore --control-planes 3, makes a cluster of processes with the same objects",
      },
    );
  }
  await requireReshapable(reshaping);
  if (spec.store === undefined) await scaleMembers(reshaping, controlPlanes);
  await applySpecChange(reshaping, { controlPlanes, firstControlPlanes: firstStoreMembers(spec).length });
  const { components } = await requireRunning(spec.name, platform);
  if (
    controlPlanes > spec.controlPlanes && components.some(({ kind, inherited }) => kind === "balancer" && inherited)
  ) {
    await askReplace(spec.name, "balancer", waitMs, platform);
    tell("replaced the balancer, which was from before the last upgrade and might not have found new apiservers");
  }
  tell(`apiservers, schedulers and controller managers: ${controlPlanes} of each`);
}

/** One at a time, so that there is a majority at every moment. */
async function scaleMembers({ spec: { name }, platform, waitMs, tell }: Reshaping, wanted: number): Promise<void> {
  for (;;) {
    const spec = await requireSpec(name);
    const members = await listMembers(spec, platform);
    // An interrupted call may have removed one from the store and not from the spec.
    const former = storeMembers(spec).map(storeName).find((each) => !members.some(({ id }) => id === each));
    if (former !== undefined) {
      await removeMember(spec, former, platform);
      continue;
    }
    const voters = members.filter(({ isLearner }) => !isLearner);
    if (voters.length === wanted) return;
    if (voters.length < wanted) {
      tell(`added ${(await addMember(spec, { learner: false, waitMs }, platform)).name}`);
      continue;
    }
    // First one that is of no use anyway, else the youngest: the oldest are those that every client knows.
    const { components } = await requireRunning(name, platform);
    const ready = new Set(components.filter((each) => each.ready).map((each) => each.name));
    const [leaving = ""] = voters.map(({ id }) => id)
      .sort((a, b) => Number(ready.has(a)) - Number(ready.has(b)) || numberInName(b) - numberInName(a));
    await removeMember(spec, leaving, platform);
    tell(`removed ${leaving}`);
  }
}

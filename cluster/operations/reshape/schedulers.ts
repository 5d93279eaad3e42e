import type { ProfileSettings } from "../../../scheduler/mod.ts";
import { replaceComponent } from "../control/mod.ts";
import { otherMachines, processesOf } from "../../model/mod.ts";
import { applySpecChange, requireReshapable, type ReshapeContext } from "./reshaping.ts";

/** Restarts the schedulers with new profiles, one at a time so that a standby can take over. */
export async function configureSchedulers(
  reshaping: ReshapeContext,
  schedulerProfiles: readonly ProfileSettings[],
): Promise<void> {
  const { spec, waitMs, report } = reshaping;
  await requireReshapable(reshaping);
  await applySpecChange(reshaping, { schedulerProfiles });
  for (const { name, kind } of processesOf(spec)) {
    if (kind === "scheduler") await replaceComponent(reshaping, name, waitMs);
  }
  report(`profiles: ${schedulerProfiles.map(({ schedulerName }) => schedulerName).join(", ")}`);
  const others = otherMachines(spec).map(({ name }) => name);
  if (others.length > 0) report(`only on this machine: run the same command on ${others.join(", ")}`);
}

import type { ProfileSettings } from "../../../scheduler/mod.ts";
import { restartComponent } from "../control/mod.ts";
import { otherMachines, processesOf } from "../../model/mod.ts";
import { requireScheduler } from "../../options/mod.ts";
import { applySpecChange, type ReconfigureContext, requireReconfigurable } from "./reshaping.ts";

/** Restarts the schedulers with new profiles, one at a time so that a standby can take over. */
export async function configureSchedulers(
  reshaping: ReconfigureContext,
  schedulerProfiles: readonly ProfileSettings[],
): Promise<void> {
  const { spec, waitMs, report } = reshaping;
  requireScheduler(spec);
  await requireReconfigurable(reshaping);
  await applySpecChange(reshaping, { schedulerProfiles });
  for (const { name, kind } of processesOf(spec)) {
    if (kind === "scheduler") await restartComponent(reshaping, name, waitMs);
  }
  report(`profiles: ${schedulerProfiles.map(({ schedulerName }) => schedulerName).join(", ")}`);
  const others = otherMachines(spec).map(({ name }) => name);
  if (others.length > 0) report(`only on this machine: run the same command on ${others.join(", ")}`);
}

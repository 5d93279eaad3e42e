import type { ProfileSettings } from "../../../scheduler/mod.ts";
import { otherMachines, processesOf } from "../../model/mod.ts";
import { requireScheduler } from "../../options/mod.ts";
import { applySpecChange, type ReconfigureContext, requireReconfigurable } from "./reshaping.ts";

/** Restarts the schedulers with new profiles, one at a time so that a standby can take over. */
export async function configureSchedulers(
  reshaping: ReconfigureContext,
  schedulerProfiles: readonly ProfileSettings[],
): Promise<void> {
  const { spec, report } = reshaping;
  requireScheduler(spec);
  await requireReconfigurable(reshaping);
  const schedulers = processesOf(spec).filter(({ kind }) => kind === "scheduler").map(({ name }) => name);
  await applySpecChange(reshaping, { schedulerProfiles }, schedulers);
  report(`profiles: ${schedulerProfiles.map(({ schedulerName }) => schedulerName).join(", ")}`);
  const others = otherMachines(spec).map(({ name }) => name);
  if (others.length > 0) report(`only on this machine: run the same command on ${others.join(", ")}`);
}

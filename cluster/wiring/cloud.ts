import { featuresOf } from "../../api/versions/mod.ts";
import type { RestClient } from "../../client/mod.ts";
import { type CloudProvider, type ScalingTimers, startCloudManager } from "../../controllers/cloud/mod.ts";
import type { Component } from "../../platform/mod.ts";
import { startSimulator } from "../../scheduler/mod.ts";
import type { TimerProfile } from "../model/mod.ts";
import type { InstanceContext } from "./context.ts";

const scalingTimers: Readonly<Record<TimerProfile, ScalingTimers>> = {
  fast: { scanMs: 500, unneededMs: 15_000, patienceMs: 120_000 },
  network: { scanMs: 1_000, unneededMs: 30_000, patienceMs: 120_000 },
  upstream: { scanMs: 10_000, unneededMs: 600_000, patienceMs: 900_000 },
};

/** Starts the cloud node controller and, if the provider has a pool, the cluster autoscaler. */
export function startCloudInstance(
  { spec, currentSpec, platform }: InstanceContext,
  provider: CloudProvider,
  client: RestClient,
): Component {
  const deps = { ...platform, client };
  const trials = provider.pool && startSimulator(deps, featuresOf(spec));
  const scaling = trials &&
    {
      timers: scalingTimers[spec.timers],
      ready: trials.ready,
      fit: () => trials.begin(currentSpec().schedulerProfiles),
    };
  const manager = startCloudManager({ provider, ...(scaling && { scaling }) }, deps);
  const stop = async () => void await Promise.all([manager.stop(), trials?.stop()]);
  return { ready: manager.ready, stop };
}

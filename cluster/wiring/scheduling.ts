import { featuresOf } from "../../api/versions/mod.ts";
import type { ClusterSpec } from "../model/mod.ts";

/**
 * Returns the settings that all schedulers of a cluster, and a replay, must agree on. One seed suffices, because pods'
 * UIDs supply the randomness.
 */
export function schedulerSettingsOf(spec: ClusterSpec) {
  return {
    profiles: spec.schedulerProfiles ?? [{ schedulerName: "default-scheduler" }],
    features: featuresOf(spec),
    seed: 1,
  };
}

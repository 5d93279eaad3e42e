/** The mode selects the components that run beside the test apiserver. */
export const envtestModes = ["api", "cleanup", "full"] as const;

export type EnvtestMode = typeof envtestModes[number];

/** Chooses the mode when a stand-in starts, in place of the one that it was written with. */
export const modeVariable = "SAUROPOD_ENVTEST";

/** The controllers of each mode but `api`, which has none. */
export const controllersOfMode: Readonly<Record<Exclude<EnvtestMode, "api">, readonly string[]>> = {
  // Admission gives PVCs and PVs a finalizer. Without the two controllers that remove it, their namespace would stay.
  cleanup: ["garbagecollector", "namespace", "pvc-protection", "pv-protection"],
  full: ["*"],
};

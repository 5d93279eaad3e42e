/** The mode selects the components that run beside the test apiserver. */
export const envtestModes = ["api", "cleanup", "full"] as const;

export type EnvtestMode = typeof envtestModes[number];

/** The environment variable that overrides the mode a stand-in script was generated with. */
export const envtestModeEnvVar = "SAUROPOD_ENVTEST";

/** The controllers of each mode but `api`, which has none. */
export const controllersOfMode: Readonly<Record<Exclude<EnvtestMode, "api">, readonly string[]>> = {
  // Admission adds a finalizer to PVCs and PVs. Without the protection controllers, namespace deletion would hang.
  cleanup: ["garbagecollector", "namespace", "pvc-protection", "pv-protection"],
  full: ["*"],
};

/** The variable that tells the stand-ins, and the suite, which version of Kubernetes to run. */
export const envtestVersionEnvVar = "SAUROPOD_KUBERNETES_VERSION";

import { storeOptionNames } from "../options/portable.ts";

const ownOptions = [
  "kubernetesVersion",
  "featureGates",
  "controlPlanes",
  "workers",
  "zones",
  "timers",
  "timerOverrides",
  "clientRateLimits",
  "controllers",
  "scheduler",
  "schedulerConfig",
  "leaseCheckpoints",
] as const;

export type SimulatedOption = typeof ownOptions[number] | typeof storeOptionNames[number];

/** The options of `up` that have an effect in the simulator. */
export const simulatedOptions: readonly SimulatedOption[] = [...ownOptions, ...storeOptionNames];

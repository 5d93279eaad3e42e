/** Says what a version of Kubernetes does. Code outside this folder asks for a feature by name, and compares no versions. */
import { type ChangeName, ungatedChanges } from "./changes.ts";
import { gateHistories, type GateName } from "./gates.ts";
import { type KubernetesVersion, minorOf, unnamedKubernetesVersion } from "./releases.ts";
import { implementedGates } from "./implemented.ts";

export * from "./releases.ts";

export type Feature = GateName | ChangeName;

/** A gate that the user has switched on, or with `=false` off. */
export type GateSetting = GateName | `${GateName}=false`;

/** The behaviour of one cluster. It is passed as an argument, because one process may serve several versions. */
export interface Features {
  readonly version: KubernetesVersion;
  /** The version as `/version` and nodes report it, such as `v1.36.0`. */
  readonly gitVersion: string;
  has(feature: Feature): boolean;
  /** Returns whether the user has switched a gate on, whatever its default. */
  isRequested(gate: GateName): boolean;
}

/** The settings of a cluster that decide its features. */
export interface VersionSettings {
  readonly kubernetesVersion?: KubernetesVersion | undefined;
  readonly featureGates?: readonly GateSetting[] | undefined;
}

/** The state of a feature gate in one version. */
export interface GateState {
  readonly stage: string;
  readonly isOnByDefault: boolean;
  readonly isLocked: boolean;
}

/** Returns the state of a gate in a version, or null if the gate came later. */
export function gateState(gate: GateName, version: KubernetesVersion): GateState | null {
  const steps = gateHistories[gate].split(", ").map((step) => step.split(" "))
    .filter(([since = ""]) => minorOf(since) <= minorOf(version));
  const [, stage, ...flags] = steps.at(-1) ?? [];
  if (stage === undefined) return null;
  if (stage === "removed") return { stage, isOnByDefault: steps.at(-2)?.includes("on") ?? false, isLocked: true };
  return { stage, isOnByDefault: flags.includes("on"), isLocked: flags.includes("locked") };
}

/** Maps a gate to one that switches it on too. Stored clusters rely on that, even where the other gate is gone. */
const impliedBy: Partial<Record<GateName, GateName>> = {
  ClusterTrustBundle: "ClusterTrustBundleProjection",
  ClusterTrustBundleProjection: "ClusterTrustBundle",
  GenericWorkload: "GangScheduling",
};

export function featuresOf({ kubernetesVersion, featureGates = [] }: VersionSettings = {}): Features {
  const version = kubernetesVersion ?? unnamedKubernetesVersion;
  // Answers are worked out on first use, because a cluster asks for few of the gates and must start quickly.
  const answers = new Map<Feature, boolean>();
  function decide(feature: Feature): boolean {
    if (isChange(feature)) return minorOf(ungatedChanges[feature].since) <= minorOf(version);
    const state = gateState(feature, version);
    if (state === null || state.isLocked) return state?.isOnByDefault ?? false;
    // An upgrade can turn on the default of a gate that the user had set to false, and components rely on that default.
    if (state.isOnByDefault && !implementedGates.has(feature)) return true;
    return !featureGates.includes(`${feature}=false`) && (state.isOnByDefault || isRequested(feature));
  }
  function isRequested(gate: GateName): boolean {
    return featureGates.some((each) => each === gate || each === impliedBy[gate]);
  }
  function has(feature: Feature): boolean {
    let answer = answers.get(feature);
    if (answer === undefined) answers.set(feature, answer = decide(feature));
    return answer;
  }
  return { version, gitVersion: `v${version}.0`, has, isRequested };
}

/** The features of a component whose configuration names none. */
export const defaultFeatures: Features = featuresOf();

function isChange(feature: Feature): feature is ChangeName {
  return Object.hasOwn(ungatedChanges, feature);
}

import type { NodeAffinity, TopologySpreadConstraint } from "../../api/gen/types.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { noReasons, type Plugin } from "../core/plugin.ts";
import { Profile } from "../core/profile.ts";
import { defaultPreemption, type DefaultPreemptionArgs } from "./default_preemption.ts";
import { interPodAffinity, type InterPodAffinityArgs } from "./inter_pod_affinity.ts";
import { plugins } from "./mod.ts";
import { withAddedAffinity } from "./node_affinity.ts";
import { nodeResourcesFit } from "./node_resources_fit.ts";
import { podTopologySpread } from "./pod_topology_spread.ts";
import { scoreForStrategy, type ScoringStrategy } from "./scoring_strategy.ts";
import { absoluteBalance } from "./node_resources_balanced_allocation.ts";
import { taintNamingToleration } from "./taint_toleration.ts";
import { earlierVolumeRestrictions } from "./volume_restrictions.ts";

/** Applies the extenders' results as a regular plugin. `extension/call_extenders.ts` makes the HTTP calls. */
const extenders = {
  name: "Extenders",
  filter: {
    prepare: ({ advice }) =>
      advice &&
      (({ name }) =>
        advice.scores.has(name) ? noReasons : [advice.refused.get(name) ?? "node(s) were not approved by extenders"]),
  },
  postFilter: ({ filterRunner: { pod: { advice } } }) =>
    advice?.preemption ? { kind: "preempt", ...advice.preemption } : null,
  score: {
    weight: 1,
    prepare: ({ advice }) => advice && ((nodes) => nodes.map(({ name }) => advice.scores.get(name) ?? 0)),
  },
} satisfies Plugin;

/** The extension points at which a plugin can be disabled. Doing so also disables the matching pre-step. */
export const extensionPoints = ["preEnqueue", "filter", "postFilter", "score"] as const;
export type ExtensionPoint = typeof extensionPoints[number];

/** A profile's differences from the default, as parsed from a KubeSchedulerConfiguration. */
export interface ProfileSettings {
  readonly schedulerName: string;
  readonly off?: Readonly<Partial<Record<ExtensionPoint, readonly string[]>>>;
  readonly weights?: Readonly<Record<string, number>>;
  readonly args?: PluginArgs;
  readonly userPlugins?: readonly UserPluginSettings[];
  readonly extenders?: readonly ExtenderSettings[];
}

export interface UserPluginSettings {
  readonly name: string;
  /** An absolute path. */
  readonly module: string;
  readonly args: Readonly<Record<string, string>>;
}

/** An extender's settings, under upstream's names. */
export interface ExtenderSettings {
  readonly urlPrefix: string;
  readonly filterVerb?: string;
  readonly prioritizeVerb?: string;
  readonly preemptVerb?: string;
  readonly bindVerb?: string;
  readonly weight?: number;
  /** Milliseconds. */
  readonly httpTimeout?: number;
  readonly nodeCacheCapable?: boolean;
  readonly ignorable?: boolean;
  readonly managedResources?: readonly { readonly name: string; readonly ignoredByScheduler?: boolean }[];
  /** PEM-encoded certificates and key. */
  readonly tlsConfig?: { readonly ca?: string; readonly cert?: string; readonly key?: string };
}

export interface PluginArgs extends InterPodAffinityArgs, DefaultPreemptionArgs {
  readonly scoringStrategy?: ScoringStrategy;
  readonly ignoredResources?: readonly string[];
  readonly ignoredResourceGroups?: readonly string[];
  readonly addedAffinity?: NodeAffinity;
  readonly defaultConstraints?: readonly TopologySpreadConstraint[];
}

export function profileOf(settings: ProfileSettings): Profile {
  return profileWithUserPlugins([], settings);
}

/** Builds a profile. @param users the user plugins, which run after the built-in ones */
export function profileWithUserPlugins(
  users: readonly Plugin[],
  settings: ProfileSettings,
  features = defaultFeatures,
): Profile {
  const { schedulerName, off = {}, weights = {}, args = {} } = settings;
  const { scoringStrategy, addedAffinity, defaultConstraints } = args;
  const configuredPlugins: (Plugin | undefined)[] = [
    features.has("balanceScoreIsRelative") ? undefined : absoluteBalance,
    features.has("schedulerHidesTaints") ? undefined : taintNamingToleration,
    features.has("claimInUseIsReworded") ? undefined : earlierVolumeRestrictions,
    interPodAffinity(args),
    defaultPreemption(args, features),
    podTopologySpread(defaultConstraints),
    addedAffinity && withAddedAffinity(addedAffinity),
    scoringStrategy && { ...nodeResourcesFit, score: scoreForStrategy(scoringStrategy) },
  ];
  const listed = [...plugins, ...users, ...settings.extenders?.length ? [extenders] : []].map((usual: Plugin) => {
    const plugin = { ...configuredPlugins.find((each) => each?.name === usual.name) ?? usual };
    for (const point of extensionPoints) if (off[point]?.includes(plugin.name)) delete plugin[point];
    if (off.filter?.includes(plugin.name)) {
      delete plugin.preFilter;
      if (plugins.includes(usual)) delete plugin.reserve;
    }
    if (plugin.score !== undefined) {
      plugin.score = { ...plugin.score, weight: weights[plugin.name] ?? plugin.score.weight };
    }
    return plugin;
  });
  return new Profile(listed, schedulerName, (resource) => isIgnored(resource, settings));
}

function isIgnored(resource: string, { args = {}, extenders = [] }: ProfileSettings): boolean {
  const { ignoredResources = [], ignoredResourceGroups = [] } = args;
  return ignoredResources.includes(resource) ||
    ignoredResourceGroups.some((group) => resource.startsWith(`${group}/`)) ||
    extenders.flatMap(({ managedResources = [] }) => managedResources)
      .some(({ name, ignoredByScheduler }) => ignoredByScheduler && name === resource);
}

/** Returns whether the profile passes pods and nodes to user plugins or extenders, which need them untrimmed. */
export function needsWholeObjects({ userPlugins = [], extenders = [] }: ProfileSettings): boolean {
  return userPlugins.length + extenders.length > 0;
}

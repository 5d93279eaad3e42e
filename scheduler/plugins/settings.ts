import type { NodeAffinity, TopologySpreadConstraint } from "../../api/gen/types.ts";
import type { Plugin } from "../core/plugin.ts";
import { Profile } from "../core/profile.ts";
import { defaultPreemption, type DefaultPreemptionArgs } from "./default_preemption.ts";
import { interPodAffinity, type InterPodAffinityArgs } from "./inter_pod_affinity.ts";
import { plugins } from "./mod.ts";
import { withAddedAffinity } from "./node_affinity.ts";
import { nodeResourcesFit } from "./node_resources_fit.ts";
import { podTopologySpread } from "./pod_topology_spread.ts";
import { scoreBy, type ScoringStrategy } from "./scoring_strategy.ts";

/** Where a plugin can be switched off. What it prepares for one of them goes with that. */
export const extensionPoints = ["preEnqueue", "filter", "postFilter", "score"] as const;
export type ExtensionPoint = typeof extensionPoints[number];

/** How a profile differs from the default one: what a KubeSchedulerConfiguration comes to, as plain data. */
export interface ProfileSettings {
  readonly schedulerName: string;
  readonly off?: Readonly<Partial<Record<ExtensionPoint, readonly string[]>>>;
  readonly weights?: Readonly<Record<string, number>>;
  readonly args?: PluginArgs;
}

export interface PluginArgs extends InterPodAffinityArgs, DefaultPreemptionArgs {
  readonly scoringStrategy?: ScoringStrategy;
  readonly addedAffinity?: NodeAffinity;
  readonly defaultConstraints?: readonly TopologySpreadConstraint[];
}

export function profileOf({ schedulerName, off = {}, weights = {}, args = {} }: ProfileSettings): Profile {
  const { scoringStrategy, addedAffinity, defaultConstraints } = args;
  const told: (Plugin | undefined)[] = [
    interPodAffinity(args),
    defaultPreemption(args),
    podTopologySpread(defaultConstraints),
    addedAffinity && withAddedAffinity(addedAffinity),
    scoringStrategy && { ...nodeResourcesFit, score: scoreBy(scoringStrategy) },
  ];
  const listed = plugins.map((usual) => {
    const plugin = { ...told.find((each) => each?.name === usual.name) ?? usual };
    for (const point of extensionPoints) if (off[point]?.includes(plugin.name)) delete plugin[point];
    if (off.filter?.includes(plugin.name)) delete plugin.preFilter;
    if (plugin.score !== undefined) {
      plugin.score = { ...plugin.score, weight: weights[plugin.name] ?? plugin.score.weight };
    }
    return plugin;
  });
  return new Profile(listed, schedulerName);
}

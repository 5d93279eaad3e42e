import { ValueError } from "../../../base/values/mod.ts";
import { type PluginArgs, plugins, strategyTypes, type UserPluginSettings } from "../../../scheduler/mod.ts";
import {
  between,
  boolean,
  converted,
  ignored,
  list,
  object,
  oneOf,
  type Shape,
  text,
} from "../../../base/validation/shapes.ts";
import type { ConfigReader, DocumentNode } from "../config/mod.ts";

/** Declarative readers for the `pluginConfig` of a KubeSchedulerConfiguration profile. */

const int32Max = 2 ** 31 - 1;
const typeMetaFields = { apiVersion: ignored, kind: ignored };
const resources = list(
  converted(
    object({ name: text }, { weight: between(0, 100) }),
    ({ name, weight }) => ({ name, weight: weight || 1 }),
  ),
);

const scoringStrategy = converted(
  object({ type: oneOf(strategyTypes) }, {
    resources,
    requestedToCapacityRatio: object({
      shape: list(object({ utilization: between(0, 100), score: between(0, 10) }, {})),
    }, {}),
  }),
  ({ type, resources = [], requestedToCapacityRatio: { shape } = { shape: [] } }) => {
    const isAscending = shape.length > 0 &&
      shape.every(({ utilization }, i) => utilization > (shape[i - 1]?.utilization ?? -1));
    if (type === "RequestedToCapacityRatio" && !isAscending) {
      throw new ValueError("needs requestedToCapacityRatio.shape, by rising utilization");
    }
    return { type, resources, shape };
  },
);

const requirements = list(
  object({ key: text, operator: oneOf(["In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt"]) }, {
    values: list(text),
  }),
);
const nodeTerm = object({}, { matchExpressions: requirements, matchFields: requirements });
const addedAffinity = object({}, {
  requiredDuringSchedulingIgnoredDuringExecution: object({ nodeSelectorTerms: list(nodeTerm) }, {}),
  preferredDuringSchedulingIgnoredDuringExecution: list(
    object({ weight: between(1, 100), preference: nodeTerm }, {}),
  ),
});

const policy = oneOf(["Honor", "Ignore"]);
const constraint = object(
  { maxSkew: between(1, int32Max), topologyKey: text, whenUnsatisfiable: oneOf(["DoNotSchedule", "ScheduleAnyway"]) },
  { minDomains: between(1, int32Max), nodeAffinityPolicy: policy, nodeTaintsPolicy: policy },
);

const withoutEffect: Shape<PluginArgs> = (tree, reading) => void reading.note(tree, "has no meaning here");

const argsByPlugin: Readonly<Record<string, Shape<PluginArgs>>> = {
  NodeResourcesFit: object({}, {
    ...typeMetaFields,
    scoringStrategy,
    ignoredResources: list(text),
    ignoredResourceGroups: list(text),
  }),
  NodeResourcesBalancedAllocation: converted(
    object({}, { ...typeMetaFields, resources }),
    ({ resources = [] }) => {
      if (["", "cpu,memory"].includes(resources.map(({ name }) => name).sort().join())) return {};
      throw new ValueError("this scheduler balances cpu and memory");
    },
  ),
  NodeAffinity: object({}, { ...typeMetaFields, addedAffinity }),
  InterPodAffinity: object({}, {
    ...typeMetaFields,
    hardPodAffinityWeight: between(0, 100),
    ignorePreferredTermsOfExistingPods: boolean,
  }),
  PodTopologySpread: converted(
    object({}, {
      ...typeMetaFields,
      defaultingType: oneOf(["System", "List"]),
      defaultConstraints: list(constraint),
    }),
    ({ defaultingType, defaultConstraints = [] }) => {
      if (defaultingType === "List") return { defaultConstraints };
      if (defaultConstraints.length > 0) throw new ValueError("defaultConstraints need defaultingType: List");
      return {};
    },
  ),
  DefaultPreemption: object({}, {
    ...typeMetaFields,
    minCandidateNodesPercentage: between(0, 100),
    minCandidateNodesAbsolute: between(0, int32Max),
  }),
  VolumeBinding: withoutEffect,
  DynamicResources: withoutEffect,
};

const anyTree: Shape<DocumentNode> = (tree) => tree;

/** Reads `pluginConfig`. An entry with `args.module` defines a user plugin, which needs a unique name. */
export function readPluginConfig(
  tree: DocumentNode,
  reading: ConfigReader,
): { args: PluginArgs; userPlugins?: UserPluginSettings[] } {
  const args: PluginArgs = {};
  const userPlugins: UserPluginSettings[] = [];
  for (const entry of list(object({ name: anyTree, args: anyTree }, {}))(tree, reading) ?? []) {
    if (entry.args.kind !== "mapping" || !entry.args.entries.has("module")) {
      Object.assign(
        args,
        argsByPlugin[oneOf(Object.keys(argsByPlugin))(entry.name, reading) ?? ""]?.(entry.args, reading),
      );
      continue;
    }
    const name = reading.text(entry.name);
    const { module = "", ...own } = reading.texts(entry.args);
    const isTaken = name === "Extenders" || [...plugins, ...userPlugins].some((other) => other.name === name);
    if (!isTaken && /^[A-Z][\w-]*$/.test(name)) userPlugins.push({ name, module, args: own });
    else reading.refuse(entry.name, "a plugin from a module needs a name of its own, such as MyPlugin");
  }
  return { args, ...userPlugins.length > 0 && { userPlugins } };
}

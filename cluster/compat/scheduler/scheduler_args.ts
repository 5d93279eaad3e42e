import { parseBoolean, ValueError } from "../../../base/values/mod.ts";
import { type PluginArgs, plugins, strategyTypes, type UserPluginSettings } from "../../../scheduler/mod.ts";
import {
  type ConfigReader,
  type DocumentNode,
  ignoredField,
  list,
  mapReader,
  objectReader,
  oneOf,
  rangeReader,
  type Reader,
  scalarReader,
  text,
} from "../config/mod.ts";

/** Declarative readers for the `pluginConfig` of a KubeSchedulerConfiguration profile. */

const int32Max = 2 ** 31 - 1;
const typeMetaFields = { apiVersion: ignoredField, kind: ignoredField };
const resources = list(
  mapReader(
    objectReader({ name: text }, { weight: rangeReader(0, 100) }),
    ({ name, weight }) => ({ name, weight: weight || 1 }),
  ),
);

const scoringStrategy = mapReader(
  objectReader({ type: oneOf(...strategyTypes) }, {
    resources,
    requestedToCapacityRatio: objectReader({
      shape: list(objectReader({ utilization: rangeReader(0, 100), score: rangeReader(0, 10) }, {})),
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
  objectReader({ key: text, operator: oneOf("In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt") }, {
    values: list(text),
  }),
);
const nodeTerm = objectReader({}, { matchExpressions: requirements, matchFields: requirements });
const addedAffinity = objectReader({}, {
  requiredDuringSchedulingIgnoredDuringExecution: objectReader({ nodeSelectorTerms: list(nodeTerm) }, {}),
  preferredDuringSchedulingIgnoredDuringExecution: list(
    objectReader({ weight: rangeReader(1, 100), preference: nodeTerm }, {}),
  ),
});

const policy = oneOf("Honor", "Ignore");
const constraint = objectReader(
  { maxSkew: rangeReader(1, int32Max), topologyKey: text, whenUnsatisfiable: oneOf("DoNotSchedule", "ScheduleAnyway") },
  { minDomains: rangeReader(1, int32Max), nodeAffinityPolicy: policy, nodeTaintsPolicy: policy },
);

const ignored: Reader<PluginArgs> = (tree, reading) => void reading.note(tree, "has no meaning here");

const argsByPlugin: Readonly<Record<string, Reader<PluginArgs>>> = {
  NodeResourcesFit: objectReader({}, {
    ...typeMetaFields,
    scoringStrategy,
    ignoredResources: list(text),
    ignoredResourceGroups: list(text),
  }),
  NodeResourcesBalancedAllocation: mapReader(
    objectReader({}, { ...typeMetaFields, resources }),
    ({ resources = [] }) => {
      if (["", "cpu,memory"].includes(resources.map(({ name }) => name).sort().join())) return {};
      throw new ValueError("this scheduler balances cpu and memory");
    },
  ),
  NodeAffinity: objectReader({}, { ...typeMetaFields, addedAffinity }),
  InterPodAffinity: objectReader({}, {
    ...typeMetaFields,
    hardPodAffinityWeight: rangeReader(0, 100),
    ignorePreferredTermsOfExistingPods: scalarReader(parseBoolean),
  }),
  PodTopologySpread: mapReader(
    objectReader({}, {
      ...typeMetaFields,
      defaultingType: oneOf("System", "List"),
      defaultConstraints: list(constraint),
    }),
    ({ defaultingType, defaultConstraints = [] }) => {
      if (defaultingType === "List") return { defaultConstraints };
      if (defaultConstraints.length > 0) throw new ValueError("defaultConstraints need defaultingType: List");
      return {};
    },
  ),
  DefaultPreemption: objectReader({}, {
    ...typeMetaFields,
    minCandidateNodesPercentage: rangeReader(0, 100),
    minCandidateNodesAbsolute: rangeReader(0, int32Max),
  }),
  VolumeBinding: ignored,
  DynamicResources: ignored,
};

const anyTree: Reader<DocumentNode> = (tree) => tree;

/** Reads `pluginConfig`. An entry with `args.module` defines a user plugin, which needs a unique name. */
export function readPluginConfig(
  tree: DocumentNode,
  reading: ConfigReader,
): { args: PluginArgs; userPlugins?: UserPluginSettings[] } {
  const args: PluginArgs = {};
  const userPlugins: UserPluginSettings[] = [];
  for (const entry of list(objectReader({ name: anyTree, args: anyTree }, {}))(tree, reading) ?? []) {
    if (entry.args.kind !== "mapping" || !entry.args.entries.has("module")) {
      Object.assign(
        args,
        argsByPlugin[oneOf(...Object.keys(argsByPlugin))(entry.name, reading) ?? ""]?.(entry.args, reading),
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

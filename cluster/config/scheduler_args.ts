import { numberBetween, truth, unwrapped, ValueError } from "../../base/values/mod.ts";
import { type PluginArgs, strategyTypes } from "../../scheduler/mod.ts";
import { choiceOf } from "../value_types.ts";
import type { Tree } from "./document.ts";
import type { Reading } from "./reading.ts";

/** `pluginConfig` of a KubeSchedulerConfiguration's profile, described as data. */

/** Undefined: it was refused, or says nothing. */
type Reader<T> = (tree: Tree, reading: Reading) => T | undefined;
type Readers<T> = { readonly [Name in keyof T]: Reader<T[Name]> };

function value<T>(read: (text: string) => T): Reader<T> {
  return (tree, reading) => reading.value(tree, read);
}

function between(low: number, high: number): Reader<number> {
  return value((text) => numberBetween(text, low, high));
}

function oneOf<T extends string>(...choices: T[]): Reader<T> {
  return value((text) => choiceOf(choices, text));
}

function list<T>(item: Reader<T>): Reader<T[]> {
  return (tree, reading) => reading.items(tree).map((each) => item(each, reading)).filter((each) => each !== undefined);
}

function fields<Required, Optional>(
  required: Readers<Required>,
  optional: Readers<Optional>,
): Reader<Required & Partial<Optional>> {
  return (tree, reading) => {
    const found = new Map<string, unknown>();
    const readers = Object.entries<Reader<unknown>>({ ...required, ...optional });
    const problems = reading.problems.length;
    reading.fields(
      tree,
      Object.fromEntries(readers.map(([name, read]) => [name, (each: Tree) => found.set(name, read(each, reading))])),
    );
    if (reading.problems.length > problems) return undefined;
    const missing = Object.keys(required).filter((name) => found.get(name) === undefined);
    if (missing.length > 0) return void reading.refuse(tree, `needs ${missing.join(" and ")}`);
    // Each was made by the reader of its name.
    return Object.fromEntries([...found].filter(([, each]) => each !== undefined)) as Required & Partial<Optional>;
  };
}

/** @param convert throws ValueError for fields that do not go together */
function then<T, U>(read: Reader<T>, convert: (found: T) => U): Reader<U> {
  return (tree, reading) => {
    const found = read(tree, reading);
    try {
      return found === undefined ? undefined : convert(found);
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      return void reading.refuse(tree, error.message);
    }
  };
}

const text = value(unwrapped);
const int32Max = 2 ** 31 - 1;
const said: Reader<never> = () => undefined;
const typed = { apiVersion: said, kind: said };
const notHere: Reader<never> = (tree, reading) => void reading.refused("this scheduler cannot be told that")(tree);
const resources = list(
  then(fields({ name: text }, { weight: between(0, 100) }), ({ name, weight }) => ({ name, weight: weight || 1 })),
);

const scoringStrategy = then(
  fields({ type: oneOf(...strategyTypes) }, {
    resources,
    requestedToCapacityRatio: fields({
      shape: list(fields({ utilization: between(0, 100), score: between(0, 10) }, {})),
    }, {}),
  }),
  ({ type, resources = [], requestedToCapacityRatio: { shape } = { shape: [] } }) => {
    const rises = shape.length > 0 &&
      shape.every(({ utilization }, i) => utilization > (shape[i - 1]?.utilization ?? -1));
    if (type === "RequestedToCapacityRatio" && !rises) {
      throw new ValueError("needs requestedToCapacityRatio.shape, by rising utilization");
    }
    return { type, resources, shape };
  },
);

const requirements = list(
  fields({ key: text, operator: oneOf("In", "NotIn", "Exists", "DoesNotExist", "Gt", "Lt") }, { values: list(text) }),
);
const nodeTerm = fields({}, { matchExpressions: requirements, matchFields: requirements });
const addedAffinity = fields({}, {
  requiredDuringSchedulingIgnoredDuringExecution: fields({ nodeSelectorTerms: list(nodeTerm) }, {}),
  preferredDuringSchedulingIgnoredDuringExecution: list(fields({ weight: between(1, 100), preference: nodeTerm }, {})),
});

const policy = oneOf("Honor", "Ignore");
const constraint = fields(
  { maxSkew: between(1, int32Max), topologyKey: text, whenUnsatisfiable: oneOf("DoNotSchedule", "ScheduleAnyway") },
  { minDomains: between(1, int32Max), nodeAffinityPolicy: policy, nodeTaintsPolicy: policy },
);

const ignored: Reader<PluginArgs> = (tree, reading) => void reading.note(tree, "has no meaning here");

const argsByPlugin: Readonly<Record<string, Reader<PluginArgs>>> = {
  NodeResourcesFit: fields({}, {
    ...typed,
    scoringStrategy,
    ignoredResources: notHere,
    ignoredResourceGroups: notHere,
  }),
  NodeResourcesBalancedAllocation: then(fields({}, { ...typed, resources }), ({ resources = [] }) => {
    if (["", "cpu,memory"].includes(resources.map(({ name }) => name).sort().join())) return {};
    throw new ValueError("this scheduler balances cpu and memory");
  }),
  NodeAffinity: fields({}, { ...typed, addedAffinity }),
  InterPodAffinity: fields({}, {
    ...typed,
    hardPodAffinityWeight: between(0, 100),
    ignorePreferredTermsOfExistingPods: value(truth),
  }),
  PodTopologySpread: then(
    fields({}, { ...typed, defaultingType: oneOf("System", "List"), defaultConstraints: list(constraint) }),
    ({ defaultingType, defaultConstraints = [] }) => {
      if (defaultingType === "List") return { defaultConstraints };
      if (defaultConstraints.length > 0) throw new ValueError("defaultConstraints need defaultingType: List");
      return {};
    },
  ),
  DefaultPreemption: fields({}, {
    ...typed,
    minCandidateNodesPercentage: between(0, 100),
    minCandidateNodesAbsolute: between(0, int32Max),
  }),
  VolumeBinding: ignored,
  DynamicResources: ignored,
};

export function readPluginArgs(tree: Tree, reading: Reading): PluginArgs {
  const entries =
    list(fields({ name: oneOf(...Object.keys(argsByPlugin)), args: (each: Tree) => each }, {}))(tree, reading) ?? [];
  return Object.assign({}, ...entries.map(({ name, args }) => argsByPlugin[name]?.(args, reading)));
}

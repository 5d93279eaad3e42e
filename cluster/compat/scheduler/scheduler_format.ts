import { closestSpelling, parseIntegerBetween, parseObjectName } from "../../../base/values/mod.ts";
import {
  type ExtenderSettings,
  type ExtensionPoint,
  extensionPoints,
  plugins,
  type ProfileSettings,
} from "../../../scheduler/mod.ts";
import {
  type ConfigReader,
  DocumentError,
  type DocumentNode,
  type FieldHandler,
  readDocuments,
} from "../config/mod.ts";
import { readPluginConfig } from "./scheduler_args.ts";
import { readExtenders } from "./scheduler_extenders.ts";

/** Reads kube-scheduler's configuration format, `kubescheduler.config.k8s.io/v1`. */

/** Upstream plugins that have no counterpart plugin here, with the reason for each. */
const omittedPlugins = new Map([
  ["PrioritySort", "it is always on"],
  ["DefaultBinder", "it is always on"],
  ["NodeDeclaredFeatures", "all nodes here have the same features"],
]);
/** Keeps a node's total score within an int32. */
const weightMax = 1_000_000;

/** Parses a KubeSchedulerConfiguration. @param reading collects errors and notes about ignored fields */
export function readSchedulerFormat(text: string, reading: ConfigReader): ProfileSettings[] {
  const profiles: ProfileSettings[] = [];
  const noteManaged = reading.noted("the cluster sets this itself");
  const extenders: ExtenderSettings[] = [];
  let isNamed = false;
  try {
    const [tree, ...others] = readDocuments(text);
    for (const other of others) reading.refuse(other, "one file is one configuration");
    if (tree !== undefined) {
      reading.fields(tree, {
        apiVersion: reading.only(
          /^kubescheduler\.config\.k8s\.io\/v1$/,
          reading.refused("must be kubescheduler.config.k8s.io/v1"),
        ),
        kind: (each) => isNamed = reading.text(each) === "KubeSchedulerConfiguration",
        profiles(list) {
          for (const each of reading.items(list)) {
            const profile = readProfile(each, reading);
            const { schedulerName } = profile;
            if (profiles.some((other) => other.schedulerName === schedulerName)) {
              reading.refuse(each, `there is a profile ${schedulerName} already`);
            }
            profiles.push(profile);
          }
        },
        extenders: (each) => extenders.push(...readExtenders(each, reading) ?? []),
        percentageOfNodesToScore: reading.noted("all nodes are scored"),
        podInitialBackoffSeconds: reading.only(/^1$/, reading.noted("it is 1")),
        podMaxBackoffSeconds: reading.only(/^10$/, reading.noted("it is 10")),
        parallelism: noteManaged,
        leaderElection: reading.noted("the cluster's timers set this (docs/timers.md)"),
        clientConnection: reading.noted(
          "the cluster connects its scheduler, and --client-rate-limits sets qps and burst",
        ),
        delayCacheUntilActive: noteManaged,
        enableProfiling: noteManaged,
        enableContentionProfiling: noteManaged,
      });
    }
    if (!isNamed) reading.problems.push("its kind must be KubeSchedulerConfiguration");
  } catch (error) {
    if (!(error instanceof DocumentError)) throw error;
    reading.problems.push(error.message);
  }
  if (profiles.length === 0) profiles.push({ schedulerName: "default-scheduler" });
  return extenders.length === 0 ? profiles : profiles.map((profile) => ({ ...profile, extenders }));
}

function readProfile(tree: DocumentNode, reading: ConfigReader): ProfileSettings {
  let profile: ProfileSettings = { schedulerName: "default-scheduler" };
  let pluginsTree: DocumentNode | undefined;
  reading.fields(tree, {
    schedulerName: (each) =>
      profile = { ...profile, schedulerName: reading.value(each, parseObjectName) ?? profile.schedulerName },
    plugins: (each) => pluginsTree = each,
    pluginConfig: (each) => profile = { ...profile, ...readPluginConfig(each, reading) },
    percentageOfNodesToScore: reading.noted("all nodes are scored"),
  });
  const knownPlugins = [
    ...plugins.map((plugin) => ({ name: plugin.name, points: extensionPoints.filter((point) => point in plugin) })),
    ...profile.userPlugins?.map(({ name }) => ({ name, points: extensionPoints })) ?? [],
  ];
  return pluginsTree === undefined ? profile : { ...profile, ...readPlugins(pluginsTree, knownPlugins, reading) };
}

type KnownPlugins = readonly { readonly name: string; readonly points: readonly ExtensionPoint[] }[];

interface PluginSet {
  readonly disabled: Map<string, number>;
  /** Maps plugin names to weights, which default to 1 as upstream. */
  readonly enabled: Map<string, number>;
}

function readPlugins(
  tree: DocumentNode,
  known: KnownPlugins,
  reading: ConfigReader,
): Pick<ProfileSettings, "off" | "weights"> {
  const sets = new Map<string, PluginSet>();
  const follows = reading.noted("every plugin that has this point takes part in it");
  reading.fields(tree, {
    multiPoint: (each) => sets.set("multiPoint", readSet(each, null, known, reading)),
    ...Object.fromEntries(
      extensionPoints.map((
        point,
      ): [string, FieldHandler] => [point, (each) => sets.set(point, readSet(each, point, known, reading))]),
    ),
    ...Object.fromEntries(
      ["queueSort", "preFilter", "preScore", "reserve", "permit", "preBind", "bind", "postBind"].map((
        point,
      ) => [point, follows]),
    ),
  });
  // A specific extension point overrides multiPoint, and `enabled` overrides `disabled`.
  const verdict = (name: string, set: PluginSet | undefined) =>
    set?.enabled.has(name) ? "on" : set?.disabled.has(name) || set?.disabled.has("*") ? "off" : undefined;
  const disabledAt = (point: ExtensionPoint) =>
    known.filter(({ points }) => points.includes(point)).map(({ name }) => name)
      .filter((name) => (verdict(name, sets.get(point)) ?? verdict(name, sets.get("multiPoint"))) === "off");
  if (disabledAt("filter").includes("NodeResourcesFit")) {
    reading.refuse(tree, "NodeResourcesFit always filters: enable it under filter");
  }
  return {
    off: Object.fromEntries(extensionPoints.map((point) => [point, disabledAt(point)])),
    weights: Object.fromEntries([...sets.get("multiPoint")?.enabled ?? [], ...sets.get("score")?.enabled ?? []]),
  };
}

/** Reads the plugin set of one extension point, or of multiPoint if `point` is null. */
function readSet(
  tree: DocumentNode,
  point: ExtensionPoint | null,
  known: KnownPlugins,
  reading: ConfigReader,
): PluginSet {
  const set: PluginSet = { enabled: new Map(), disabled: new Map() };
  const into = (list: keyof PluginSet): FieldHandler => (items) => {
    for (const item of reading.items(items)) {
      let name = "";
      let weight = 1;
      reading.fields(item, {
        name: (each) => name = reading.text(each),
        weight: (each) => weight = reading.value(each, (text) => parseIntegerBetween(text, 0, weightMax)) || 1,
      });
      const plugin = known.find((each) => each.name === name);
      if (omittedPlugins.has(name)) reading.note(item, `${name}: ${omittedPlugins.get(name)}`);
      else if (plugin === undefined && !(name === "*" && list === "disabled")) {
        const suggestion = closestSpelling(name, known.map((each) => each.name));
        reading.refuse(
          item,
          `there is no plugin "${name}"${suggestion === null ? "" : `; did you mean ${suggestion}?`}`,
        );
      } else if (list === "enabled" && point !== null && !plugin?.points.includes(point)) {
        reading.refuse(item, `${name} does not take part in ${point}`);
      } else set[list].set(name, weight);
    }
  };
  reading.fields(tree, { enabled: into("enabled"), disabled: into("disabled") });
  return set;
}

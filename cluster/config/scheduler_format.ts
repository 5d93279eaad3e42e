import { nearest, numberBetween, objectName } from "../../base/values/mod.ts";
import { type ExtensionPoint, extensionPoints, plugins, type ProfileSettings } from "../../scheduler/mod.ts";
import { DocumentError, readDocuments, type Tree } from "./document.ts";
import type { Handler, Reading } from "./reading.ts";
import { readPluginArgs } from "./scheduler_args.ts";

/** kube-scheduler's own file: `kubescheduler.config.k8s.io/v1`. */

/** Upstream's that are no plugins here, and why. */
const elsewhere = new Map([
  ["PrioritySort", "it is always on"],
  ["DefaultBinder", "it is always on"],
  ["NodeVolumeLimits", "this scheduler does not have it"],
  ["DynamicResources", "this scheduler does not have it"],
]);
/** A node's total is an int32. */
const weightMax = 1_000_000;

/** @param reading gathers what is wrong, and what has no meaning here */
export function readSchedulerFormat(text: string, reading: Reading): ProfileSettings[] {
  const profiles: ProfileSettings[] = [];
  const own = reading.noted("the cluster sees to that");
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
        extenders: reading.refused("this scheduler asks no extenders"),
        percentageOfNodesToScore: reading.noted("all nodes are scored"),
        podInitialBackoffSeconds: reading.only(/^1$/, reading.noted("it is 1")),
        podMaxBackoffSeconds: reading.only(/^10$/, reading.noted("it is 10")),
        parallelism: own,
        leaderElection: own,
        clientConnection: own,
        delayCacheUntilActive: own,
        enableProfiling: own,
        enableContentionProfiling: own,
      });
    }
    if (!isNamed) reading.problems.push("its kind must be KubeSchedulerConfiguration");
  } catch (error) {
    if (!(error instanceof DocumentError)) throw error;
    reading.problems.push(error.message);
  }
  return profiles.length === 0 ? [{ schedulerName: "default-scheduler" }] : profiles;
}

function readProfile(tree: Tree, reading: Reading): ProfileSettings {
  let profile: ProfileSettings = { schedulerName: "default-scheduler" };
  reading.fields(tree, {
    schedulerName: (each) =>
      profile = { ...profile, schedulerName: reading.value(each, objectName) ?? profile.schedulerName },
    plugins: (each) => profile = { ...profile, ...readPlugins(each, reading) },
    pluginConfig: (each) => profile = { ...profile, args: readPluginArgs(each, reading) },
    percentageOfNodesToScore: reading.noted("all nodes are scored"),
  });
  return profile;
}

/** What one point's `enabled` and `disabled` say. */
interface PluginSet {
  readonly disabled: Map<string, number>;
  /** With their weights: 1 where none is given, as upstream. */
  readonly enabled: Map<string, number>;
}

function readPlugins(tree: Tree, reading: Reading): Pick<ProfileSettings, "off" | "weights"> {
  const sets = new Map<string, PluginSet>();
  const follows = reading.noted("plugins take part there when they do in filter or score");
  reading.fields(tree, {
    multiPoint: (each) => sets.set("multiPoint", readSet(each, null, reading)),
    ...Object.fromEntries(
      extensionPoints.map((
        point,
      ): [string, Handler] => [point, (each) => sets.set(point, readSet(each, point, reading))]),
    ),
    ...Object.fromEntries(
      ["preFilter", "preScore", "reserve", "permit", "preBind", "postBind"].map((point) => [point, follows]),
    ),
    queueSort: reading.noted("pods are taken by priority"),
    bind: reading.noted("pods are bound by the API"),
  });
  // A point says more than multiPoint, and enabled more than disabled.
  const verdict = (name: string, set: PluginSet | undefined) =>
    set?.enabled.has(name) ? "on" : set?.disabled.has(name) || set?.disabled.has("*") ? "off" : undefined;
  const offAt = (point: ExtensionPoint) =>
    plugins.filter((plugin) => point in plugin).map(({ name }) => name)
      .filter((name) => (verdict(name, sets.get(point)) ?? verdict(name, sets.get("multiPoint"))) === "off");
  if (offAt("filter").includes("NodeResourcesFit")) {
    reading.refuse(tree, "NodeResourcesFit always filters: enable it under filter");
  }
  return {
    off: Object.fromEntries(extensionPoints.map((point) => [point, offAt(point)])),
    weights: Object.fromEntries([...sets.get("multiPoint")?.enabled ?? [], ...sets.get("score")?.enabled ?? []]),
  };
}

/** @param point null: all */
function readSet(tree: Tree, point: ExtensionPoint | null, reading: Reading): PluginSet {
  const set: PluginSet = { enabled: new Map(), disabled: new Map() };
  const into = (list: keyof PluginSet): Handler => (items) => {
    for (const item of reading.items(items)) {
      let [name, weight] = ["", 1];
      reading.fields(item, {
        name: (each) => name = reading.text(each),
        weight: (each) => weight = reading.value(each, (text) => numberBetween(text, 0, weightMax)) || 1,
      });
      const plugin = plugins.find((each) => each.name === name);
      if (elsewhere.has(name)) reading.note(item, `${name}: ${elsewhere.get(name)}`);
      else if (plugin === undefined && !(name === "*" && list === "disabled")) {
        const near = nearest(name, plugins.map((each) => each.name));
        reading.refuse(item, `there is no plugin "${name}"${near === null ? "" : `; did you mean ${near}?`}`);
      } else if (list === "enabled" && point !== null && plugin?.[point] === undefined) {
        reading.refuse(item, `${name} does not take part in ${point}`);
      } else set[list].set(name, weight);
    }
  };
  reading.fields(tree, { enabled: into("enabled"), disabled: into("disabled") });
  return set;
}

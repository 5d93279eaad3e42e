/** Turns a built-in scenario into an experiment, and refuses flags or a cluster that do not fit it. */
import type { ClusterSpec } from "../../cluster/model/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { readExperiment } from "../engine/experiment_file/read.ts";
import type { Experiment } from "../engine/experiment_file/types.ts";
import { scenarioFile, type ScenarioPlace, type ScenarioSettings } from "./scenario_file.ts";
import { isStoreScenario } from "./scenarios.ts";

/** The names of the variants that run on etcd. Its default timers are those of the profile `upstream`. */
export const etcdVariants = { default: "etcd, default timers", tuned: "etcd, tuned timers" } as const;

/** @param options.withEtcd adds a variant for each of {@linkcode etcdVariants} */
export async function scenarioExperiment(
  settings: ScenarioSettings,
  place: Exclude<ScenarioPlace, "etcd">,
  { withEtcd = false }: { readonly withEtcd?: boolean } = {},
): Promise<Experiment> {
  const own = await readExperiment(scenarioFile(settings, place), settings.scenario);
  if (!withEtcd) return own;
  const onEtcd = (timers: ScenarioSettings["timers"]) =>
    readExperiment(scenarioFile({ ...settings, timers, bug: undefined }, "etcd"), settings.scenario);
  const parts = [
    { name: "Sauropod", experiment: own },
    { name: etcdVariants.default, experiment: await onEtcd("upstream") },
    { name: etcdVariants.tuned, experiment: await onEtcd(settings.timers) },
  ];
  return {
    ...own,
    source: parts.map(({ experiment }) => experiment.source).join("---\n"),
    variants: parts.flatMap(({ name, experiment }) => experiment.variants.map((variant) => ({ ...variant, name }))),
  };
}

/** @throws CliError (exit code 2) if the cluster does not support the experiment */
export function checkSupportsExperiment(
  spec: ClusterSpec,
  { on, bug, scenario }: Pick<ScenarioSettings, "on" | "bug"> & { readonly scenario: string },
): void {
  const refuse = (what: string) => {
    throw usageError(`Cluster "${spec.name}" ${what}`, {
      hint: "name no existing cluster, and one is made for the run and removed again",
    });
  };
  if (spec.allInOne === true) refuse("runs in one process: nothing of it can be broken by itself");
  if (bug !== spec.bug) {
    refuse(bug === undefined ? `is wrong on purpose: ${spec.bug}` : `was not made with --bug ${bug}`);
  }
  if (scenario === "power-loss" && spec.losesPageCache !== true) refuse("keeps its page cache: it cannot lose power");
  if (on === "api" && spec.storeOnly === true) refuse("has no apiservers: use --on store");
  const targetsStore = on === "store" || isStoreScenario(scenario);
  if (spec.store !== undefined && targetsStore) {
    refuse("keeps its objects in a real etcd: it has no store members to break");
  }
}

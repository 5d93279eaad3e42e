/** Implements `chaos run control-plane`. */
import { checkClusterName, readSpec } from "../cluster/directory/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { checkTimersAndZones } from "../cluster/options/mod.ts";
import { usageError } from "../cluster/system/mod.ts";
import { controlPlaneExperiment, type ControlPlaneSettings } from "../experiments/chaos/control_plane.ts";
import { casesWithController } from "../experiments/chaos/failure_cases.ts";
import { readControllerFile } from "../experiments/engine/experiment_file/controller_file.ts";
import { maxRuns } from "../experiments/engine/limits.ts";
import type { SubjectChoice } from "../experiments/engine/subjects/choice.ts";
import { type OutputOptions, runAndReport, wholeReport } from "./chaos_experiment.ts";

export interface ControlPlaneOptions extends Omit<ControlPlaneSettings, "seed" | "cases">, OutputOptions {
  readonly cases: ControlPlaneSettings["cases"] | undefined;
  readonly seed: number | undefined;
  /** The cluster to use if it exists, and otherwise the name of the temporary ones. */
  readonly name: string | undefined;
  readonly subject: SubjectChoice;
  readonly virtual: boolean;
  readonly against: "etcd" | "kubernetes" | undefined;
  /** Whether `--timers` was given. */
  readonly hasTimers: boolean;
  /** These two flags belong to other scenarios. */
  readonly on: string | undefined;
  readonly bug: string | undefined;
}

/** @return the exit code */
export async function chaosControlPlane(options: ControlPlaneOptions): Promise<number> {
  const { subject, virtual, out, name, against, controller, repeat } = options;
  const cases = (options.cases ?? casesWithController).filter(({ target }) => controller || target !== "controller");
  if (cases.length === 0) throw usageError("The cases of controller need --controller FILE");
  if (options.on === "store" || options.bug !== undefined || against === "etcd") {
    throw usageError("control-plane is judged through the API: leave out --on store, --bug and --against etcd");
  }
  if (virtual && name !== undefined) throw usageError("--virtual simulates a cluster of its own: leave out --name");
  if (repeat * cases.length > maxRuns) {
    throw usageError(`Too many runs: ${cases.length} cases, ${repeat} times each, exceed ${maxRuns}`);
  }
  if (options.forMs === 0) throw usageError("--for must be longer than 0");
  const existing = name === undefined || subject !== "sauropod" ? null : await readSpec(checkClusterName(name));
  const flag = existing === null ? null : flagForNewClusters(options, existing);
  if (flag !== null) {
    throw usageError(`${flag} needs clusters that are made for the runs, but "${name}" exists`, {
      hint: "leave out --name",
    });
  }
  checkTimersAndZones({ timers: options.timers, timerOverrides: [...options.timerOverrides ?? []] });
  // The experiment reads the file too, but would report a mistake under a line that the user has not written.
  if (controller !== undefined) await readControllerFile(controller);
  const seed = options.seed ?? cliPlatform().random.int(2 ** 31 - maxRuns);
  const experiment = await controlPlaneExperiment({ ...options, cases, seed }, existing);
  return await runAndReport(experiment, { subject, virtual, out, against, name }, options, wholeReport);
}

/** Returns a flag that was given and cannot be applied to a cluster that exists, or null. */
function flagForNewClusters(options: ControlPlaneOptions, existing: ClusterSpec): string | null {
  if (options.against !== undefined) return "--against";
  if (options.timerOverrides !== undefined) return "--timer-overrides";
  return options.hasTimers && options.timers !== existing.timers ? "--timers" : null;
}

/** The schedulers that a benchmark compares. */
import type { LoadedPluginDeps } from "../../scheduler/extension/loaded_plugin.ts";
import type { ProfileSettings, ScoringStrategy, UserPluginSettings } from "../../scheduler/mod.ts";
import { demandOf, gpuMilliResource, gpuResource } from "../objects/shapes.ts";
import { type BenchWorkload, podListsOf, samplePods } from "./input/workload.ts";
import type { Policy, QueueName } from "./policy_names.ts";
import type { SchedulerFile } from "./scheduler_file/types.ts";

/** One scheduler: the built-in one with a policy or a configuration, or somebody's program. */
export interface Contender {
  readonly name: string;
  /** The word that the user typed for it, if that is not its name. */
  readonly label?: string;
  readonly policy?: Policy;
  readonly queue?: QueueName;
  /** A user's plug-in that `--policy` names. It is added to the policy's profile. */
  readonly plugin?: UserPluginSettings;
  /** Whether a user's plug-in, of `plugin` or of `profiles`, is a queue policy. */
  readonly hasQueuePlugin?: boolean;
  readonly profiles?: readonly ProfileSettings[];
  readonly command?: string;
  /** The path of a scheduler file, and its content, which is not published. */
  readonly file?: string;
  readonly definition?: SchedulerFile;
  /** Whether it is another control plane than Sauropod's: Kubernetes's own programs, or those of `context`. */
  readonly isKubernetes?: boolean;
  /** The kubeconfig context of an existing cluster. */
  readonly context?: string;
  /** The time between the scheduler's cycles, if its file states one. */
  readonly periodMs?: number;
  /** Whether it runs in virtual time, although the others run live. */
  readonly isSimulated?: boolean;
  /** The `spec.schedulerName` that the command answers to. */
  readonly schedulerName?: string | undefined;
}

const defaultScheduler = "default-scheduler";

const strategies: Readonly<Partial<Record<Policy, Omit<ScoringStrategy, "resources">>>> = {
  "least-allocated": { type: "LeastAllocated", shape: [] },
  "most-allocated": { type: "MostAllocated", shape: [] },
  "requested-to-capacity-ratio": {
    type: "RequestedToCapacityRatio",
    shape: [{ utilization: 0, score: 0 }, { utilization: 100, score: 10 }],
  },
};

/** Returns the built-in scheduler's profiles. A policy's strategy weighs CPU, memory and GPUs equally. */
export function profilesFor(contender: Contender, workload: BenchWorkload): readonly ProfileSettings[] {
  const { plugin } = contender;
  return placementProfiles(contender, workload)
    .map((each) => plugin === undefined ? each : { ...each, userPlugins: [...each.userPlugins ?? [], plugin] });
}

export function hasQueue({ queue, hasQueuePlugin = false }: Contender): boolean {
  return queue !== undefined || hasQueuePlugin;
}

export function hasBuiltInScheduler({ definition, command, isKubernetes }: Contender): boolean {
  return !isKubernetes && (definition?.builtInScheduler ?? command === undefined);
}

export function hasUserPlugins({ plugin, profiles = [] }: Contender): boolean {
  return plugin !== undefined || profiles.some(({ userPlugins = [] }) => userPlugins.length > 0);
}

function placementProfiles({ policy, profiles }: Contender, workload: BenchWorkload): readonly ProfileSettings[] {
  const strategy = policy && strategies[policy];
  if (strategy === undefined) return profiles ?? workload.profiles ?? [{ schedulerName: defaultScheduler }];
  const gpuPod = samplePods(workload, 1_000).find((pod) => demandOf(pod).gpuMilli > 0);
  const countsShares = gpuPod?.spec?.containers.some(({ resources }) => resources?.requests?.[gpuMilliResource]);
  const names = ["cpu", "memory", ...gpuPod === undefined ? [] : [countsShares ? gpuMilliResource : gpuResource]];
  const scoringStrategy = { ...strategy, resources: names.map((name) => ({ name, weight: 1 })) };
  return [{ schedulerName: defaultScheduler, args: { scoringStrategy } }];
}

/** Returns the scheduler of the pods that name none: the default one, or else a configuration's first profile. */
export function schedulerNameOf({ profiles = [], schedulerName }: Contender): string {
  const names = profiles.map((each) => each.schedulerName);
  return schedulerName ?? (names.includes(defaultScheduler) ? undefined : names[0]) ?? defaultScheduler;
}

/** Returns a note if a configuration has profiles that no pod of the workload uses. */
export function unusedProfileNotes(contender: Contender, workload: BenchWorkload): string[] {
  const unused = new Set(contender.profiles?.map(({ schedulerName }) => schedulerName));
  const fallback = schedulerNameOf(contender);
  for (const { count, podAt } of podListsOf(workload)) {
    for (let i = 0; i < count && unused.size > 0; i++) unused.delete(podAt(i).spec?.schedulerName ?? fallback);
  }
  return Array.from(
    unused,
    (name) =>
      `No pod of ${workload.name} uses the profile ${name} of ${contender.name}, so it was not measured. --scheduler-name ${name} gives it the pods that name no scheduler.`,
  );
}

/** Returns the handler of a plug-in's failure in a virtual run, where no file is loaded again. */
export function onPluginFailure(onProblem: (text: string) => void): LoadedPluginDeps["onFailure"] {
  return (_message, _pod, { plugin, reason }) => onProblem(`plugin "${plugin}" failed: ${reason}`);
}

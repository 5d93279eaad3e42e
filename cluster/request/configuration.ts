import { defaultKubernetesVersion } from "../../api/versions/mod.ts";
import { readConfiguration } from "../compat/config/mod.ts";
import { withAbsoluteMounts } from "../host/runtime/mod.ts";
import {
  type Configuration,
  type ConfigurationRecord,
  controlPlaneWorkersAmong,
  fitTimersSafely,
  type FlagSources,
  noExtras,
  resizeNodeList,
  type ResolvedSettings,
  resolveSettings,
  timersOf,
} from "../model/mod.ts";
import type { UpRequest } from "../operations/lifecycle/mod.ts";
import {
  configurableFlags,
  nearestVersion,
  type OptionValues,
  resolveVersionSettings,
  type UpFlags,
} from "../options/mod.ts";
import { CliError, readBounded, readUserBytes, usageError } from "../system/mod.ts";

/** Maps the flags of `up` that can be set per node to their node options. */
const nodeFlags = {
  nodeCpus: "cpuMillis",
  nodeMemory: "memoryBytes",
  nodePods: "maxPods",
  nodeResources: "resources",
  evictionHard: "evictionHard",
};

/** A configuration, and the name by which messages call its source. */
export interface NamedConfiguration {
  readonly file: string;
  readonly configuration: Configuration;
}

export interface ResolvedConfiguration extends ConfigurationRecord, Pick<UpRequest, "optionalRanges"> {}

/** Reads a file of any supported format. `-` is standard input. @throws CliError */
export async function readConfigurationFile(path: string): Promise<NamedConfiguration> {
  const file = path === "-" ? "standard input" : path;
  const bytes = await (path === "-" ? readBounded(Deno.stdin.readable, file) : readUserBytes(file));
  return { file, configuration: readConfiguration(bytes, file, configurableFlags) };
}

/**
 * Merges flags and a file, and records the origin of each value.
 * @param given the value or default of every flag @param sources the flags among them that the user has set
 */
export function resolveConfiguration(
  { given, sources }: { readonly given: Readonly<Record<string, unknown>>; readonly sources: FlagSources },
  read: NamedConfiguration | null,
  onNote: (line: string) => void,
): ResolvedConfiguration {
  const configuration = read?.configuration;
  for (const line of configuration?.notes ?? []) onNote(`${read?.file}, ${line}`);
  const settings = resolveSettings(configurableFlags, given, sources, read);
  const isAdjustable = configuration?.areTimersAdjustable && !sources.has("timerOverrides");
  const resolved = isAdjustable ? withFittingTimers(settings, onNote) : settings;
  const { nodes, ports, images, manifests } = configuration ?? noExtras;
  const optionalRanges = (["podCidr", "serviceCidr"] as const).filter((name) =>
    configuration?.areRangesOptional && !sources.has(name)
  );
  // Flags and environment variables override the file, including its per-node settings.
  const overridden = Object.entries(nodeFlags).flatMap(([flag, option]) => sources.has(flag) ? [option] : []);
  const aligned = resizeNodeList(nodes, countsOf(resolved)).map(({ options, ...node }) => {
    const kept = Object.entries(withAbsoluteMounts(options ?? {})).filter(([name]) => !overridden.includes(name));
    return kept.length === 0 ? node : { ...node, options: Object.fromEntries(kept) };
  });
  return {
    ...read === null || sources.has("featureGates") ? resolved : withValidGates(resolved, read, onNote),
    extras: { nodes: aligned, ports, images, manifests },
    ...optionalRanges.length > 0 && { optionalRanges },
  };
}

/** Kubernetes accepts timers that contradict each other here, and a file's few flags may not suit the profile's others. */
function withFittingTimers({ values, origins }: ResolvedSettings, onNote: (line: string) => void): ResolvedSettings {
  const { timers = "fast", timerOverrides = [] } = values as OptionValues; // Each value came from its flag's parser.
  const { overrides, changes } = fitTimersSafely(timersOf(timers), timersOf("upstream"), timerOverrides);
  for (const change of changes) onNote(`${origins.timerOverrides}: ${change}`);
  return { origins, values: { ...values, timerOverrides: overrides } };
}

/**
 * Refuses a file's invalid gates with their lines. Those of another tool's file that names no version in the range are
 * dropped with a note instead, because such a file was written for some other version, in which they may be valid.
 */
function withValidGates(
  { values, origins }: ResolvedSettings,
  { file, configuration: { areGatesOptional, gateLines } }: NamedConfiguration,
  onNote: (line: string) => void,
): ResolvedSettings {
  const { kubernetesVersion, featureGates } = values as OptionValues; // Each value came from its flag's parser.
  if (featureGates === undefined) return { values, origins };
  const version = nearestVersion(kubernetesVersion ?? defaultKubernetesVersion, () => {});
  const problems: string[] = [];
  const valid = featureGates.filter((gate) => {
    try {
      resolveVersionSettings({ kubernetesVersion: version, featureGates: [gate] });
      return true;
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      const origin = gateLines.has(gate) ? `${file}, line ${gateLines.get(gate)}` : origins.featureGates;
      if (areGatesOptional && version !== kubernetesVersion) onNote(`${origin}: ignored: ${error.message}`);
      else problems.push(`${origin}: ${error.message}`);
      return false;
    }
  });
  if (problems.length > 0) throw usageError(problems.join("; "), { hint: "docs/versions.md has the feature gates" });
  return { origins, values: { ...values, featureGates: valid } };
}

function countsOf({ values }: ResolvedSettings): { workers: number; hollowNodes: number } {
  return { workers: Number(values.workers ?? 0), hollowNodes: Number(values.hollowNodes ?? 0) };
}

/** Returns what `createCluster` takes. Every caller goes through here, so that none forgets an option. @throws CliError */
export async function upRequestOf(
  { values, extras: { nodes, ports }, optionalRanges }: ResolvedConfiguration,
  onNote: (line: string) => void,
): Promise<UpRequest> {
  // The cast is safe, because each value came from its flag's parser.
  const { schedulerConfig, ...options } = values as UpFlags;
  // The scheduler is loaded only if it is configured.
  const schedulerProfiles = schedulerConfig === undefined
    ? undefined
    : await (await import("../compat/scheduler/mod.ts")).readSchedulerProfiles(schedulerConfig, onNote);
  const controlPlanes = options.controlPlanes ?? (options.allInOne ? 1 : 3);
  const controlPlaneWorkers = controlPlaneWorkersAmong(nodes);
  return {
    ...options,
    controlPlanes,
    ...controlPlaneWorkers && { controlPlaneWorkers },
    schedulerProfiles,
    nodes,
    ports,
    optionalRanges,
  };
}

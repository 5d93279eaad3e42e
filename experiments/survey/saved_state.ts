/** Installs the application once, so that every loss can begin from the same pods on the same nodes. */
import type { ManifestObject } from "../../cluster/model/mod.ts";
import { usageError } from "../../cluster/system/mod.ts";
import { driveRun } from "../engine/driver/run.ts";
import type { ClusterDescription, Variant } from "../engine/file/types.ts";
import { listCluster, nameOf } from "../engine/input/mod.ts";
import { restoredCluster } from "../engine/input/restored_cluster.ts";
import type { RunRecording, Setup } from "../engine/recording/rows.ts";
import { virtualSubject } from "../engine/subjects/virtual.ts";
import { type Group, independentGroups } from "./groups.ts";

export interface SavedState {
  readonly setup: Setup;
  readonly groups: readonly Group[];
  /** The components that lead, such as `store-1`. Elections precede the application, so the seed decides them. */
  readonly leaders: readonly string[];
  /** Returns the cluster with only these groups. */
  clusterWith(groups: readonly Group[]): ClusterDescription;
}

/** Every run needs the objects of these kinds. */
const commonKinds = /^(Namespace|PriorityClass|RuntimeClass|StorageClass|LimitRange)$/;

/** @returns null if the signal ends it @throws CliError if the application does not start */
export async function saveState(
  variant: Variant & { readonly cluster: ClusterDescription },
  options: { readonly seed: number; readonly signal: AbortSignal },
): Promise<SavedState | null> {
  const { cluster } = variant;
  await using subject = await virtualSubject(cluster.request, [], options.seed, { isAbridged: true });
  const recording = await driveRun(subject, { ...variant, traffic: [], steps: [] }, options);
  if (options.signal.aborted) return null;
  requireStarted(recording);
  const { objects } = await subject.drive(() => listCluster(subject.client));
  const states = await subject.cluster.states({ withLeases: true });
  const dump = { objects: objects.map((object) => ({ object, file: "the saved state" })), assumptions: [] };
  const restored: readonly ManifestObject[] = restoredCluster(dump).objects;
  const groups = independentGroups(restored.map(({ object }) => object));
  const grouped = new Set(groups.flatMap((group) => group.objects));
  return {
    setup: { ...recording.setup, simulation: "abridged" },
    groups,
    leaders: states.filter(({ role }) => role === "leader").map(({ name }) => name),
    clusterWith(chosen) {
      const own = new Set(chosen.flatMap((group) => group.objects));
      const needs = new Set(chosen.flatMap((group) => [...group.needs]));
      const isKept = ({ object }: ManifestObject) =>
        own.has(object) || commonKinds.test(object.kind ?? "") || needs.has(nameOf(object)) ||
        // A volume without a claim may get one that a new pod brings.
        object.kind === "PersistentVolume" && !grouped.has(object);
      return { ...cluster, objects: [], restored: restored.filter(isKept) };
    },
  };
}

/** @throws CliError if the run ended before its first step */
export function requireStarted({ durationMs, problems }: RunRecording): void {
  if (durationMs === 0) throw usageError(`The application does not start: ${problems[0]?.replace(/^[^:]*: /, "")}`);
}

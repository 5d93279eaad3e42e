/** Installs the manifests once in virtual time, so that every loss can begin from the same pods on the same nodes. */
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodReady, isPodTerminal } from "../../../api/pods.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { usageError } from "../../../cluster/system/portable.ts";
import type { RunRecording, Setup } from "../../engine/recording/rows.ts";
import { driveRun } from "../../engine/run/run.ts";
import { virtualSubject } from "../../engine/subjects/virtual.ts";
import { listCluster } from "../../input/portable.ts";
import { type ClusterContents, contentsOf } from "../../model/contents.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import { Owners, ownerText } from "../../objects/owners.ts";
import { unexplained } from "../causes/unexplained.ts";
import type { Damage } from "../damage.ts";
import { explain } from "../explain.ts";
import type { Fields, Workload } from "../input/application.ts";
import type { SurveySubject } from "../input/input.ts";
import { withFinishingUpdates } from "../input/updates.ts";
import { fillNodeStep } from "../losses.ts";
import { sceneOf } from "../scene.ts";
import { SavedState } from "./saved_state.ts";
import { variantOf } from "./variant.ts";

export interface VirtualInstallation {
  readonly contents: ClusterContents;
  readonly state: SavedState;
  readonly setup: Setup;
  /** The workloads that did not start, which the state lacks. */
  readonly damages: readonly Damage[];
}

/** @returns null if the signal ends it @throws CliError if a workload does not start, and the survey knows no cause */
export async function install(
  subject: SurveySubject,
  options: { readonly seed: number; readonly signal: AbortSignal },
): Promise<VirtualInstallation | null> {
  let cluster = withFinishingUpdates(subject.cluster, subject.updates);
  const damages: Damage[] = [];
  const names = new Set(subject.application.workloads.map(({ name }) => name));
  for (;;) {
    // A run waits for the other kinds of workloads by itself.
    const sets = cluster.objects.filter(({ object }) => object.kind === "ReplicaSet" && names.has(nameOf(object)));
    const variant = variantOf([], sets.map(({ object }) => ({ wait: nameOf(object) })));
    const request = { ...cluster.request, controlPlanes: 1 };
    await using simulation = await virtualSubject(request, [], options.seed, { isAbridged: true });
    const list = async () => (await simulation.drive(() => listCluster(simulation.client))).objects;
    const recording = await driveRun(simulation, { ...variant, cluster }, options);
    if (options.signal.aborted) return null;
    const objects = await list();
    let failures = recording.problems.length > 0 ? explainedFailuresOf(subject, objects) : [];
    // Pods that share a disk have started only if they happen to be on one node, so one of them is moved.
    const sharers = recording.problems.length > 0 ? [] : diskSharersOf(subject, objects);
    if (sharers.length > 0) {
      const moving = variantOf([], movingSteps(sharers));
      await driveRun(simulation, { ...moving, cluster: { ...cluster, objects: [], restored: [] } }, options);
      if (options.signal.aborted) return null;
      failures = explainedFailuresOf(subject, await list());
    }
    const failed = new Set(failures.map(({ workload }) => nameOf(workload.object)));
    const kept = cluster.objects.filter(({ object }) => !failed.has(nameOf(object)));
    if (kept.length < cluster.objects.length) {
      damages.push(...failures);
      cluster = { ...cluster, objects: kept };
      continue;
    }
    requireStarted(recording);
    const dump = { objects: objects.map((object) => ({ object, file: "the saved state" })), assumptions: [] };
    // A dump's finished pods are not restored, although budgets count them.
    const finished = subject.given.filter(({ object }) => object.kind === "Pod" && isPodTerminal(object));
    return {
      contents: contentsOf({ ...dump, objects: [...dump.objects, ...finished] }),
      state: new SavedState(cluster, dump),
      setup: { ...recording.setup, simulation: "abridged" },
      damages,
    };
  }
}

/** @throws CliError if the run has waited in vain for a workload */
function requireStarted({ problems }: RunRecording): void {
  if (problems.length > 0) throw usageError(`The application does not start: ${problems[0]?.replace(/^[^:]*: /, "")}`);
}

function byWorkload(pods: readonly Pod[], objects: readonly KubeObject[]): (workload: Workload) => readonly Pod[] {
  const owners = new Owners(objects);
  const groups = Map.groupBy(pods, (pod) => ownerText(owners.of(pod)));
  return ({ object }) => groups.get(nameOf(object)) ?? [];
}

/** The other unready pods may only be slow, which the next attempt shows. */
function explainedFailuresOf(subject: SurveySubject, objects: readonly KubeObject[]): Damage<"not started">[] {
  const pods = ofKind<Pod>(objects, "Pod").filter(({ spec }) => spec?.nodeName);
  const unreadyOf = byWorkload(pods.filter((pod) => !isPodReady(pod)), objects);
  const scene = sceneOf(subject, pods, () => []);
  return subject.application.workloads.flatMap((workload) =>
    unreadyOf(workload).slice(0, 1).map((
      pod,
    ) => ({ kind: "not started", object: workload, workload, pod, pods } as const))
  ).filter((damage) => explain(damage, scene).some(({ cause }) => cause !== unexplained.name));
}

/** Returns, for each ReadWriteOnce claim that several pods use, the last of their workloads. */
function diskSharersOf({ application }: SurveySubject, objects: readonly KubeObject[]): Workload[] {
  const pods = ofKind<Pod>(objects, "Pod").filter((pod) => isPodReady(pod));
  const users = Map.groupBy(pods.flatMap(claimKeysOf), (key) => key);
  const podsOf = byWorkload(pods, objects);
  const last = new Map<string, Workload>();
  for (const workload of application.workloads.filter((each) => each.replicas && podsOf(each).length > 0)) {
    const keys = workload.disks.map((claim) => `${workload.namespace}/${claim}`);
    for (const key of keys) if ((users.get(key)?.length ?? 0) > 1) last.set(key, workload);
  }
  return [...new Set(last.values())];
}

/** Returns the steps that replace one pod of each workload on another node, if its constraints allow one. */
export function movingSteps(workloads: readonly Workload[]): Fields[] {
  return workloads.flatMap((
    each,
  ) => [fillNodeStep(each), { delete: `pod-of/${nameOf(each.object)}` }, { sleep: "1m" }]);
}

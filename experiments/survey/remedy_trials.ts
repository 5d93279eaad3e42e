/** Applies the patches of each cause, and repeats the losses that showed it. */
import { getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { applyStrategicMergePatch } from "../../api/patch/strategic.ts";
import { resources } from "../../api/resources.ts";
import { must } from "../../base/assert.ts";
import type { ManifestObject } from "../../cluster/model/mod.ts";
import { CliError } from "../../cluster/system/portable.ts";
import { nameOf, namespaceOf } from "../engine/input/portable.ts";
import { applicationOf } from "./application.ts";
import { type ExaminationOptions, examine } from "./examination.ts";
import { type Case, casesOf, type Effect, effectsIn, worseFirst } from "./findings.ts";
import type { Subject } from "./input.ts";
import { losesControlPlane } from "./losses.ts";
import { partialCluster, reinstalling } from "./partial_cluster.ts";
import type { SavedState } from "./saved_state.ts";

export interface RemedyTrial extends Effect {
  readonly removesFinding: boolean;
}

/** The patches of one cause change different objects, so they are tried together. `all` has every case. */
export async function tryRemedies(
  cases: readonly Case[],
  { subject, state, all }: { readonly subject: Subject; readonly state: SavedState; readonly all: readonly Case[] },
  options: ExaminationOptions,
): Promise<{ readonly trials: ReadonlyMap<Case, RemedyTrial>; readonly runs: number }> {
  const patched = cases.filter(({ weakness }) => weakness.remedy.patches.length > 0);
  const rounds = [...Map.groupBy(patched, ({ weakness }) => weakness.cause).values()];
  const trials = new Map<Case, RemedyTrial>();
  const known = new Set(all.map(({ weakness }) => `${weakness.object} ${weakness.cause}`));
  let runs = 0;
  for (const [i, round] of rounds.entries()) {
    options.onProgress(i, rounds.length);
    const changed = patchedSubject(subject, state, round);
    const names = new Set(round.map(({ weakness }) => weakness.workload));
    const sorts = new Set(round.map(({ loss }) => `${loss.kind} ${loss.isInRollout === true}`));
    const selection = {
      ...options.selection,
      hasLoss: ({ kind, isInRollout = false }: Case["loss"]) => sorts.has(`${kind} ${isInRollout}`),
      hasWorkload: ({ name }: { readonly name: string }) => names.has(name),
    };
    const result = await examine(changed, { ...options, selection, fullSimulation: false, onProgress: () => {} })
      // A patch with which the application does not start is no remedy.
      .catch((error) => error instanceof CliError ? null : Promise.reject(error));
    if (options.signal.aborted) break;
    runs += result?.runs ?? 0;
    const remaining = result === null ? [] : casesOf(result, changed);
    // The outage of a lost control plane is the same with any patch, and would hide what this one changes.
    const effects = result?.trials.filter(({ loss }) =>
      !losesControlPlane(loss, changed) || round.some((each) =>
        losesControlPlane(each.loss, subject)
      )
    ).map((trial) => ({ trial, effectOf: effectsIn(trial, changed) })) ?? [];
    for (const each of round) {
      const { object, cause, workload } = each.weakness;
      const own = effects.filter(({ trial }) =>
        trial.loss.kind === each.loss.kind && trial.replicas.some((row) => row.workload === workload)
      );
      const [worst] = own.map(({ effectOf }) => effectOf(each.weakness)).sort(worseFirst);
      const wasRun = result !== null &&
        (each.loss.kind === "installation"
          ? workload === "" || result.state.groupOf(workload) !== undefined
          : worst !== undefined);
      // A patch that trades the finding for a new error is no remedy either. No patch makes a replica single.
      const remains = remaining.some(({ weakness: other }) =>
        other.object === object && other.cause === cause ||
        other.workload === workload && other.severity === "error" && other.cause !== "single replica" &&
          !known.has(`${other.object} ${other.cause}`)
      );
      const removesFinding = wasRun && !remains && own.every(({ trial }) => !trial.stalled.includes(workload));
      trials.set(each, { outage: worst?.outage ?? null, impact: worst?.impact ?? null, removesFinding });
    }
  }
  return { trials, runs };
}

/** Returns the subject with the patches, and without the workloads that cannot affect the patched ones. */
function patchedSubject(subject: Subject, state: SavedState, cases: readonly Case[]): Subject {
  const patches = cases.flatMap(({ weakness: { remedy } }) => [...remedy.patches, ...remedy.responses ?? []]);
  const given = withPatches(subject.given, patches);
  const groups = [...new Set(cases.flatMap(({ weakness }) => state.groupOf(weakness.workload) ?? []))];
  const autoscalers = given.filter(({ object }) => object.kind === "HorizontalPodAutoscaler");
  if (subject.isRunning) {
    const saved = partialCluster(state, { groups, keepsRoom: true, nodes: [] });
    const restored = withPatches(saved.restored, patches);
    const names = new Set(patches.map(nameOf));
    // A patched workload's pods are replaced, as its rollout would do.
    const replaced = applicationOf(restored).workloads.filter(({ name }) => names.has(name))
      .map(({ object, file }) => ({ object, file }));
    const cluster = reinstalling({ ...saved, restored }, replaced, { keepsVolumes: true });
    return { ...subject, given, cluster, application: applicationOf(restored, autoscalers) };
  }
  const kept = new Set(groups);
  const named = new Set(cases.map(({ weakness }) => weakness.workload));
  const isInstallation = cases.some(({ loss }) => loss.kind === "installation");
  const isNeeded = ({ name }: { readonly name: string }) => {
    const group = state.groupOf(name);
    return named.has(name) || group !== undefined && (isInstallation || kept.has(group));
  };
  const dropped = new Set(subject.application.workloads.filter((each) => !isNeeded(each)).map(({ name }) => name));
  const objects = withPatches(
    subject.cluster.objects,
    patches.filter(({ kind }) => !kind?.endsWith("WebhookConfiguration")),
  )
    .filter(({ object }) => !dropped.has(nameOf(object)));
  const application = applicationOf(objects, [...subject.cluster.restored, ...autoscalers]);
  return { ...subject, given, cluster: { ...subject.cluster, objects }, application };
}

/** Applies strategic merge patches. A budget that no object has the name of is added. */
export function withPatches(objects: readonly ManifestObject[], patches: readonly KubeObject[]): ManifestObject[] {
  const byName = Map.groupBy(patches, nameOf);
  const patched = objects.flatMap((each) => {
    const own = byName.get(nameOf(each.object)) ?? [];
    byName.delete(nameOf(each.object));
    if (own.some((patch) => getPath(patch, "$patch") === "delete")) return [];
    return [{ ...each, object: own.reduce(applyPatch, each.object) }];
  });
  const added = [...byName.values()].flatMap((own) => own.slice(0, 1)).filter(({ kind }) =>
    kind === "PodDisruptionBudget"
  );
  return [
    ...patched,
    ...added.map((object) => ({
      object: { ...object, metadata: { ...object.metadata, namespace: namespaceOf(object) } },
      file: "a remedy",
    })),
  ];
}

function applyPatch(object: KubeObject, patch: KubeObject): KubeObject {
  const { type } = must(resources.find(({ kind }) => kind === object.kind), "remedies patch built-in kinds");
  return applyStrategicMergePatch(object, patch, type);
}

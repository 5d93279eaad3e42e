/** Adds a release to a cluster's contents in Helm's stages: the first hooks meet the cluster as it is. */
import type { PersistentVolumeClaim } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { nameOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents } from "../contents.ts";
import { isDeletedOnSuccess, runsToCompletion, type Steps } from "../helm/hooks.ts";
import type { FinishedPods } from "../placement/quotas.ts";
import { claimsWithFreeVolume } from "../volume_choice.ts";
import { type Manifests, podsIn, withManifests, type WithObjects } from "../writes/application.ts";
import { outgrowingQuotas, podsLeftBy } from "./finished_jobs.ts";
import { refusedByDelayedQuotas } from "./quota_delay.ts";

export interface WithSteps extends Omit<WithObjects, "quotas"> {
  /** The finished pods that come and go before the rollouts end. */
  readonly finished: FinishedPods;
  /** The names of the Jobs and CronJobs that may leave more behind than a quota allows. */
  readonly outgrowing: ReadonlySet<string>;
  /** The names of the manifests that a quota may refuse, because it is not yet up to date when they are sent. */
  readonly racingQuotas: readonly string[];
}

/** @param isPrepared whether an object of the main step exists before the first hook, as a stand-in does */
export async function withSteps(
  contents: ClusterContents,
  { pre, main, post }: Steps,
  isPrepared: (object: KubeObject) => boolean,
  manifests: Manifests,
): Promise<WithSteps> {
  const prepared = main.filter((each) => isPrepared(each) && podPartOf(each) === undefined);
  const first = pre.length === 0
    ? undefined
    : await withManifests(contents, [...prepared, ...pre], { ...manifests, deleted: new Set() });
  const lasting = pre.filter((each) => !isDeletedOnSuccess(each));
  const gone = manifests.deleted.union(new Set(pre.map(nameOf)));
  const deleted = contents.finished.filter(({ owner }) => gone.has(ownerText(owner)));
  const added = first === undefined ? [] : podsLeftBy(lasting, first.contents);
  const later = await withManifests(
    contents,
    [...lasting.filter(({ kind }) => kind !== "Pod").map(withoutPods), ...main, ...post],
    { ...manifests, finished: { deleted, added } },
  );
  // A Job that is made again gives back as many pods as it leaves.
  const presentNames = new Set(contents.objects.map(nameOf));
  const newJobs = ofKind(main, "Job").filter((each) => !presentNames.has(nameOf(each)));
  // Without --wait, the last hooks run during the rollouts.
  const hadRun = new Set(contents.finished.map(({ owner }) => ownerText(owner)));
  const newHooks = post.filter((each) => !isDeletedOnSuccess(each) && !hadRun.has(nameOf(each)) && !pre.includes(each));
  const left = podsLeftBy([...newJobs, ...newHooks], later.contents);
  const finished = { deleted: podsIn(deleted), added: podsIn([...added, ...left]) };
  const outgrowing = new Set([
    ...first === undefined ? [] : outgrowingQuotas(pre, first.contents.pods, first),
    ...first === undefined ? [] : outgrowingQuotas(lasting, first.contents.pods, later),
    ...outgrowingQuotas([...main, ...post], later.contents.pods, later),
  ]);
  const isSent = (each: KubeObject) => manifests.names.has(nameOf(each)) && !manifests.refused.has(nameOf(each));
  const racingQuotas = refusedByDelayedQuotas(
    contents,
    [
      { sent: prepared, result: later },
      ...pre.map((hook) => ({ sent: [hook], result: first ?? later })),
      { sent: [...new Set(main).difference(new Set(prepared))], result: later },
      ...post.map((hook) => ({ sent: [hook], result: later })),
    ].map(({ sent, result }) => ({ sent: sent.filter(isSent), result })),
  );
  if (first === undefined) return { ...later, finished, outgrowing, racingQuotas };
  const hookPods = first.contents.pods.filter(({ hook }) => hook !== undefined);
  const replaced = new Set([...first.contents.replaced, ...later.contents.replaced]);
  const names = new Set(later.contents.objects.map(nameOf));
  // The later steps start from the cluster as it is, and so do not see that a deleted claim has used up a volume.
  const deletedClaims = ofKind<PersistentVolumeClaim>(first.contents.objects, "PersistentVolumeClaim")
    .filter((each) => !names.has(nameOf(each)));
  const usingUp = claimsWithFreeVolume(deletedClaims, [...contents.objects, ...lasting]);
  return {
    ...later,
    finished,
    outgrowing,
    racingQuotas,
    refusals: new Map([...first.refusals, ...later.refusals]),
    unsure: [...first.unsure, ...later.unsure],
    uncertainClaims: [...first.uncertainClaims, ...later.uncertainClaims, ...usingUp],
    bindingClaims: [...first.bindingClaims, ...later.bindingClaims],
    guessedClaims: [...first.guessedClaims, ...later.guessedClaims],
    contents: {
      ...later.contents,
      pods: [
        ...hookPods.map((each) => ({ ...each, hook: "pre" as const })),
        ...later.contents.pods.filter((each) => !replaced.has(each)),
      ],
      replaced: [...replaced],
      // The pods of the first hooks need their claims, also those that are deleted afterwards.
      objects: [...first.contents.objects.filter((each) => !names.has(nameOf(each))), ...later.contents.objects],
    },
  };
}

/** A Job that has run has no pods, but still counts against a quota of Jobs. */
function withoutPods(hook: KubeObject): KubeObject {
  if (!runsToCompletion(hook)) return hook;
  return Object.assign({}, hook, { spec: { template: getPath(hook, "spec", "template"), parallelism: 0 } });
}

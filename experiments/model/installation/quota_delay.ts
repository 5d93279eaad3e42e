/**
 * A quota counts a pod while it terminates, and its controller takes a moment to see a deletion or a higher limit. A
 * controller whose pod is refused meanwhile tries again, but Helm and kubectl send each object only once.
 */
import type { Pod, ResourceQuota } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { storageClassNameOf } from "../../../api/volume_binding.ts";
import { infoOfObject, nameOf, ofKind } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { isHook } from "../helm/hooks.ts";
import * as limits from "../limits.ts";
import { ephemeralClaimsOf } from "../new_pods.ts";
import { asFinished, Quotas } from "../placement/quotas.ts";
import { classDefaulterOf } from "../volumes.ts";
import { podsIn, type WithObjects } from "../writes/application.ts";

/** Some manifests that are sent together, with the state in which the model has them. */
export interface SentTogether {
  readonly sent: readonly KubeObject[];
  readonly result: WithObjects;
}

interface Outcome {
  /** The new pods and the successors of the renewed ones, by their workload. */
  readonly created: ReadonlyMap<string, readonly Pod[]>;
  /** The names of the manifests on which the answer has a remark already. */
  readonly refused: ReadonlySet<string>;
}

/**
 * Returns the names of the accepted manifests that a quota refuses if nothing is given back during the installation,
 * and each quota keeps its old limits beside its new ones.
 */
export function refusedByDelayedQuotas(before: ClusterContents, stages: readonly SentTogether[]): string[] {
  const reported = ofKind<ResourceQuota>(before.objects, "ResourceQuota");
  const given = stages.flatMap(({ sent }) => ofKind(sent, "ResourceQuota"));
  if (reported.length + given.length === 0) return [];
  const all = [...before.objects, ...podsIn(before.pods), ...podsIn(before.finished)];
  const present = new Map(all.map((each) => [nameOf(each), each]));
  const running = Map.groupBy(before.pods, ({ owner }) => ownerText(owner));
  const usage = { present: all, reported, ended: [] };
  const oldQuotas = new Quotas(reported, usage);
  const newQuotas = new Quotas(given, usage);
  const withClass = classDefaulterOf(stages.at(-1)?.result.contents.objects ?? []);
  const outcomes = new Map<WithObjects, Outcome>();

  function count(object: KubeObject): void {
    for (const quotas of [oldQuotas, newQuotas]) quotas.count(object);
  }

  /** Charges a manifest, and returns whether a quota has refused it. */
  function send(object: KubeObject, pods: readonly Pod[], hasNewQuotas: boolean): boolean {
    const name = nameOf(object);
    // Helm deletes a hook, and creates it again. A workload with pods exists, although the dump may lack it.
    const earlier = isHook(object) ? undefined : present.get(name) ?? (running.has(name) ? object : undefined);
    const isClaim = object.kind === "PersistentVolumeClaim";
    const sent = isClaim ? withClass(object, earlier && storageClassNameOf(earlier)) : object;
    const [admitted] = object.kind === "Pod" ? pods : [sent];
    const info = infoOfObject(object);
    if (info === undefined || admitted === undefined) return false;
    if (!hasNewQuotas) newQuotas.count(admitted);
    return [oldQuotas, ...hasNewQuotas ? [newQuotas] : []]
      .filter((quotas) => quotas.charge(info, admitted, earlier) !== undefined).length > 0;
  }

  const names = new Set<string>();
  let hasNewQuotas = false;
  for (const { sent, result } of stages) {
    const { created, refused } = outcomes.getOrInsertComputed(result, outcomeOf);
    const podsOf = (object: KubeObject) => created.get(nameOf(object)) ?? [];
    hasNewQuotas ||= ofKind(sent, "ResourceQuota").length > 0;
    for (const each of sent) {
      const pods = [...podsOf(each), ...furtherPodsOf(each, podsOf(each), running.get(nameOf(each)))];
      if (each.kind !== "Pod") pods.forEach(count);
      for (const claim of pods.flatMap(ephemeralClaimsOf)) count(withClass(claim));
    }
    for (const each of sent) {
      if (!refused.has(nameOf(each)) && send(each, podsOf(each), hasNewQuotas)) names.add(nameOf(each));
    }
  }
  return [...names];
}

function outcomeOf({ contents, successors, refusals, unsure }: WithObjects): Outcome {
  const created = new Map<string, Pod[]>();
  for (const each of contents.pods) {
    const pod = each.isNew && each.refusal === undefined ? each.pod : successors.get(each);
    if (pod !== undefined) created.getOrInsert(ownerText(each.owner), []).push(pod);
  }
  return { created, refused: new Set([...refusals.keys(), ...unsure]) };
}

/** Returns the pods that a workload has for a while, and that the model's final state lacks. */
function furtherPodsOf(workload: KubeObject, created: readonly Pod[], running: readonly ClusterPod[] = []): Pod[] {
  const [sample] = created;
  if (workload.kind === "Job" && sample !== undefined) {
    const completions = Math.min(Number(getPath(workload, "spec", "completions") ?? 0), limits.maxClusterPods);
    return Array.from({ length: completions - created.length }, () => asFinished(sample));
  }
  // A Deployment all of whose pods are new rolls out. If it grows too, it first enlarges its old ReplicaSet.
  const [old] = running;
  const rollsOut = workload.kind === "Deployment" && old !== undefined && created.length >= replicasOf(workload);
  return rollsOut ? created.slice(running.length).map(() => old.pod) : [];
}

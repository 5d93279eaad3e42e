/**
 * A quota counts a pod while it terminates, and its controller takes a moment to see a deletion or a higher limit. A
 * controller whose pod is refused meanwhile tries again, but Helm and kubectl send each object only once.
 */
import type { Pod, ResourceQuota } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { storageClassNameOf } from "../../../api/volume_binding.ts";
import { infoOfObject, nameOf, ofKind } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import { replicasOf } from "../../objects/workloads.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { isHook } from "../helm/hooks.ts";
import { Quotas } from "../placement/quotas.ts";
import { classDefaulterOf } from "../volumes.ts";
import { podsIn, type WithObjects } from "../writes/application.ts";

/** Some manifests that are sent together, with the state in which the model has them. */
export interface Stage {
  readonly sent: readonly KubeObject[];
  readonly result: WithObjects;
}

/**
 * Returns the names of the accepted manifests that a quota refuses if nothing is given back during the installation,
 * and each quota has both its old limits and its new ones.
 */
export function refusedByDelayedQuotas(before: ClusterContents, stages: readonly Stage[]): string[] {
  const reported = ofKind<ResourceQuota>(before.objects, "ResourceQuota");
  const given = stages.flatMap(({ sent }) => ofKind(sent, "ResourceQuota"));
  if (reported.length + given.length === 0) return [];
  const all = [...before.objects, ...podsIn(before.pods), ...podsIn(before.finished)];
  const present = new Map(all.map((each) => [nameOf(each), each]));
  const running = Map.groupBy(before.pods, ({ owner }) => ownerText(owner));
  const quotas = new Quotas([...reported, ...given], { present: all, reported, ended: [] });
  const withClass = classDefaulterOf(stages.at(-1)?.result.contents.objects ?? []);
  const createdIn = new Map<WithObjects, Map<string, Pod[]>>();

  function isRefused(object: KubeObject, pods: readonly Pod[]): boolean {
    const name = nameOf(object);
    // Helm deletes a hook, and creates it again.
    const earlier = isHook(object) ? undefined : present.get(name) ?? (running.has(name) ? object : undefined);
    if (object.kind === "Pod") return pods.some((pod) => quotas.charge(resources.pods, pod, earlier) !== undefined);
    const info = infoOfObject(object);
    const isClaim = object.kind === "PersistentVolumeClaim";
    const sent = isClaim ? withClass(object, earlier && storageClassNameOf(earlier)) : object;
    return info !== undefined && quotas.charge(info, sent, earlier) !== undefined;
  }

  const refused = stages.flatMap(({ sent, result }) => {
    const created = createdIn.getOrInsertComputed(result, createdPodsOf);
    const podsOf = (object: KubeObject) => created.get(nameOf(object)) ?? [];
    for (const each of sent.filter(({ kind }) => kind !== "Pod")) {
      for (const pod of [...podsOf(each), ...addedOldPodsOf(each, podsOf(each), running.get(nameOf(each)))]) {
        quotas.count(pod);
      }
    }
    const failed = new Set([...result.refusals.keys(), ...result.unsure]);
    return sent.filter((each) => !failed.has(nameOf(each)) && isRefused(each, podsOf(each)));
  });
  return [...new Set(refused.map(nameOf))];
}

/** Returns the new pods and the successors of the renewed ones, by their workload. */
function createdPodsOf({ contents, successors }: WithObjects): Map<string, Pod[]> {
  const byOwner = new Map<string, Pod[]>();
  for (const each of contents.pods) {
    const pod = each.isNew && each.refusal === undefined ? each.pod : successors.get(each);
    if (pod !== undefined) byOwner.getOrInsert(ownerText(each.owner), []).push(pod);
  }
  return byOwner;
}

/** A Deployment that grows and changes its template at once first adds pods to its old ReplicaSet. */
function addedOldPodsOf(workload: KubeObject, created: readonly Pod[], running: readonly ClusterPod[] = []): Pod[] {
  const [old] = running;
  const rollsOut = workload.kind === "Deployment" && old !== undefined && created.length >= replicasOf(workload);
  return rollsOut ? created.slice(running.length).map(() => old.pod) : [];
}

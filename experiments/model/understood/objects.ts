/** Lists the kinds that a fit may have, and the surroundings in which the model understands an object of them. */
import type { Node, Pod, ResourceQuota } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { unlistedFieldsOf } from "../../input/completion/field_classes.ts";
import { LabelIndex } from "../../objects/label_index.ts";
import { isBuiltIn, nameOf, namespaceOf, ofKind, podPartOf } from "../../objects/objects.ts";
import { ownerText, selectorOf } from "../../objects/owners.ts";
import { isHook } from "../helm/hooks.ts";
import { usageIn } from "../placement/quotas.ts";
import type { Mention } from "../remark.ts";
import { isKeptOff } from "../same_place.ts";
import { unusualAllocationsOf } from "../writes/services.ts";
import type { Addition } from "./application.ts";

const listedKinds: ReadonlySet<string | undefined> = new Set([
  "CronJob DaemonSet Deployment Job Pod ReplicaSet ReplicationController StatefulSet",
  "HorizontalPodAutoscaler PodDisruptionBudget PriorityClass RuntimeClass",
  "ConfigMap Lease Secret ServiceAccount ClusterRole ClusterRoleBinding Role RoleBinding",
  "EndpointSlice Endpoints Ingress IngressClass NetworkPolicy Service",
  "CSIDriver PersistentVolume PersistentVolumeClaim StorageClass",
  "LimitRange Namespace ResourceQuota APIService CustomResourceDefinition",
  "MutatingWebhookConfiguration ValidatingWebhookConfiguration",
  "ValidatingAdmissionPolicy ValidatingAdmissionPolicyBinding",
].flatMap((line) => line.split(" ")));

/** No custom resource is listed, because its operator may make pods. */
export function isListedKind(object: KubeObject): boolean {
  return isBuiltIn(object) && listedKinds.has(object.kind);
}

export function* unlistedObjectsOf(application: Addition): Generator<Mention> {
  const { given, before, schedulerNames } = application;
  const systems = new Set(before.nodes.map(({ metadata }) => metadata?.labels?.["kubernetes.io/os"] ?? "linux"));
  for (const each of given) {
    const object = nameOf(each);
    if (!isListedKind(each)) yield { object, reason: isBuiltIn(each) ? "its kind" : "a custom resource" };
    const { pod, path } = podPartOf(each) ?? {};
    // These fields are understood with the values that change nothing.
    const isMoot = (item: string) =>
      item === `${path}.nodeName` && pod !== undefined && isPlainlyPinned(pod, before.nodes) ||
      item === `${path}.os` && systems.size === 1 && systems.has(pod?.spec.os?.name ?? "") ||
      item === `${path}.schedulerName` && schedulerNames.includes(pod?.spec.schedulerName ?? "");
    yield* unlistedFieldsOf(each).filter((item) => !isMoot(item)).map((item) => ({ object, item }));
  }
  yield* unusualAllocationsOf(ofKind(given, "Service"), ofKind(before.objects, "Service"));
  yield* adoptionsIn(application);
  yield* passingUsersOfQuotas(application);
}

/** The model schedules a pod that names its node, so that node's kubelet must decide as a scheduler would. */
function isPlainlyPinned(pod: Readonly<Pod>, nodes: readonly Node[]): boolean {
  const { nodeName, ...spec } = pod.spec ?? { containers: [] };
  const node = nodes.find(({ metadata }) => metadata?.name === nodeName);
  const needsScheduler = spec.affinity || spec.topologySpreadConstraints || spec.priorityClassName ||
    spec.volumes?.some((volume) => volume.persistentVolumeClaim || volume.ephemeral);
  return node !== undefined && !needsScheduler && !isKeptOff({ spec }, node);
}

/** No controller adopts a pod in the model, and none finds the name of a replica taken. */
function* adoptionsIn({ given, present, before, after }: Addition): Generator<Mention> {
  const names = new Set(given.map(nameOf));
  const free = after.pods.filter(({ owner }) => owner.managedBy === "nobody" || owner.kind === "ReplicaSet");
  const index = new LabelIndex(free, ({ pod }) => pod.metadata);
  const isNew = (name: string) => names.has(name) && !present.has(name);
  for (const workload of after.objects.filter((each) => podPartOf(each) !== undefined)) {
    const name = nameOf(workload);
    const selected = index.select(namespaceOf(workload), selectorOf(workload)).map(({ owner }) => ownerText(owner));
    const object = selected.find((owner) => owner !== name && (isNew(owner) || isNew(name)));
    if (object !== undefined) yield { object, workload: name, reason: `${name} may adopt it` };
  }
  for (const { pod, owner } of [...before.pods, ...before.finished]) {
    const { namespace = "", name = "" } = pod.metadata ?? {};
    const workload = nameOf({ kind: "StatefulSet", metadata: { namespace, name: /^(.*)-\d+$/.exec(name)?.[1] ?? "" } });
    if (names.has(workload) && ownerText(owner) !== workload) {
      yield { object: nameOf(pod), workload, reason: `${workload} may need its name` };
    }
  }
}

/**
 * A quota notices a deletion late, and some quotas count finished pods and Jobs. Neither is modelled, and a client sends
 * each object only once, whereas a controller tries again.
 */
function* passingUsersOfQuotas({ given, updates, after }: Addition): Generator<Mention> {
  const quotas = Map.groupBy(ofKind<ResourceQuota>(after.objects, "ResourceQuota"), namespaceOf);
  const freesQuota = updates.length > 0 || given.some(isHook);
  for (const each of given) {
    const isTask = isBuiltIn(each) && /^(Cron)?Job$/.test(each.kind ?? "");
    const mayRace = isHook(each) || each.kind === "Pod" && freesQuota;
    const quota = quotas.get(namespaceOf(each))?.find((one) => {
      const counted = [
        ...isTask ? ["count/pods", "count/jobs.batch"] : [],
        ...mayRace ? usageIn(one, [each]).keys() : [],
      ];
      return counted.some((resource) => getPath(one, "spec", "hard", resource) !== undefined);
    });
    if (quota !== undefined) yield { object: nameOf(each), reason: `${nameOf(quota)} counts objects that come and go` };
  }
}

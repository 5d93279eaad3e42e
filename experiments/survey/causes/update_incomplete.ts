import type { Pod, PodTemplateSpec, Service } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodReady } from "../../../api/pods.ts";
import { sentenceOf } from "../../capacity/portable.ts";
import { losesData, objectsOf, type Remark } from "../../model/remark.ts";
import { effectOf } from "../../model/writes/updated_objects.ts";
import { nameOf, podPartOf, someOf } from "../../objects/objects.ts";
import { named, namedOfKind, selectorOfService, targetOfPort, type Workload } from "../input/application.ts";
import { changesTemplate, isHeld, type WorkloadUpdate } from "../input/updates.ts";
import { whyQuorum } from "../input/workloads.ts";
import { advice } from "../remedies/remedies.ts";
import type { Scene } from "../scene.ts";
import type { Cause, Diagnosis, Risk, Severity, Suspicion } from "../weakness.ts";

export const updateIncomplete: Cause = {
  name: "update incomplete",
  meaning:
    "An update may be refused, does not finish by itself, keeps fields of others, or ends what the present pods do.",
  checks: {},
  doubts(scene) {
    const { updates, remarks = [], given, application: { objects: applied, workloads } } = scene.subject;
    if (updates === undefined) return [];
    // Each claim of the input that may be lost has its own finding, so that accepting another cannot hide that loss.
    const lostClaims = new Set(remarks.filter(losesData).flatMap(objectsOf));
    const names = new Set(applied.map(({ object }) => nameOf(object)));
    const unstated = lostClaims.difference(names);
    const objects = [
      ...applied,
      ...[...given, ...scene.subject.deleted ?? []].filter(({ object }) => unstated.has(nameOf(object))),
    ];
    const known = new Set(objects.map(({ object }) => nameOf(object)));
    // A finding needs an object, so the first workload stands for the release as a whole.
    const release = nameOf((workloads[0] ?? objects[0])?.object ?? {});
    const remarksByName = Map.groupBy(
      remarks.flatMap((each) => losesData(each) ? each.about.map((one) => ({ ...each, about: [one] })) : each),
      (remark) => objectsOf(remark).find((name) => (losesData(remark) ? known : names).has(name)) ?? release,
    );
    const doubts = new Set(remarks.map(({ doubtsRefusal }) => doubtsRefusal));
    const isCertain = ({ code }: Remark) => !doubts.has(true) && !(doubts.has("of pods") && code === "pods-do-not-fit");
    return objects.flatMap((each): Suspicion[] => {
      const update = updates.get(nameOf(each.object));
      const own = remarksByName.get(nameOf(each.object)) ?? [];
      if (update === undefined && own.length === 0) return [];
      const workload = workloads.find(({ object }) => object === each.object);
      const replacesPods = workload !== undefined && update !== undefined && update.hadPods &&
        changesTemplate(each.object, update);
      const found = [
        ...ofRemarks(own, isCertain),
        ...replacesPods ? ofPods(workload, update, scene) : [],
        ...update ? ofFields(update, own) : [],
      ];
      // A report has one finding for each object and cause, so that one must say everything.
      return found.length === 0 ? [] : [{
        blamed: workload ?? named(each),
        workload,
        ofRelease: ofRemarks(own.filter((remark) => !isOnlyAbout(workload, remark)), isCertain)[0],
        risk: riskOf(each.object, own),
        severity: found.some(({ severity }) => severity === "error") ? "error" : "warning",
        explanation: found.map(({ explanation }) => explanation).join(" "),
        remedy: advice(found.map(({ remedy }) => remedy.advice).join(" ")),
      }];
    });
  },
};

function riskOf({ kind }: KubeObject, remarks: readonly Remark[]): Risk | undefined {
  if (remarks.some(losesData)) return "lost data";
  return kind === "PersistentVolumeClaim" ? "failed update" : undefined;
}

function isOnlyAbout(workload: Workload | undefined, { about }: Remark): boolean {
  return about.length > 0 && about.every((each) => (each.workload ?? each.object) === workload?.name);
}

function diagnosis(severity: Severity, explanation: string, text: string): Diagnosis {
  return { severity, explanation, remedy: advice(text) };
}

function ofRemarks(remarks: readonly Remark[], isCertain: (remark: Remark) => boolean): Diagnosis[] {
  if (remarks.length === 0) return [];
  const fails = remarks.some((each) => each.verdict === "does not fit" && isCertain(each));
  return [
    diagnosis(
      fails ? "error" : "warning",
      remarks.map(sentenceOf).join(" "),
      "Resolve this first, because the other results assume that the manifests are applied as given.",
    ),
  ];
}

function* ofPods(workload: Workload, update: WorkloadUpdate, scene: Scene): Generator<Diagnosis> {
  const { object, template, namespace, replicas } = workload;
  if (replicas === 0) return;
  const earlier = podPartOf(update.before)?.pod ?? {};
  if (replicas === null && scene.hostsOf(workload).length === 0) {
    yield diagnosis(
      "error",
      "Its new template runs on no node, so it loses all its pods.",
      "Correct its node selector, affinity or tolerations.",
    );
  }
  if (isHeld(object)) {
    yield diagnosis(
      "warning",
      "Its old pods stay until you delete them or resume the update. It was judged with new pods only.",
      "Finish the update by hand.",
    );
  }
  yield* ofUnreadyPods(workload, update.pods);
  if (update.unreadyHosts.length > 0) {
    const names = update.unreadyHosts.join(", ");
    yield diagnosis(
      "warning",
      `Its pods on these unready nodes do not terminate, which can stop the update: ${names}. The other results assume that they do.`,
      "Repair or delete those nodes first.",
    );
  }
  for (const service of namedOfKind<Service>(scene.subject.application.objects, "Service")) {
    if (service.namespace !== namespace) continue;
    const before = servedPortsOf(service.object, earlier);
    const after = servedPortsOf(service.object, template);
    // The installation has shown a port that no pod serves any more, which is a finding of the Service.
    const isServed = (port: number) =>
      scene.podsAndTemplates.select(namespace, selectorOfService(service.object))
        .some((each) => each.kind === "Pod" && servedPortsOf(service.object, each).has(port));
    if ([...before.difference(after)].some(isServed)) {
      yield diagnosis(
        "warning",
        `Its new pods lack a label or port of ${service.name}, and leave its requests to other workloads.`,
        "Keep that label or port if they should serve it.",
      );
    }
    if (isHeld(object) && !after.isSubsetOf(before)) {
      yield diagnosis(
        before.size === 0 ? "error" : "warning",
        `Its old pods lack a label or port that ${service.name} asks for.`,
        "Change that Service only once the pods are updated.",
      );
    }
  }
}

/** A Parallel StatefulSet replaces its pods from the highest ordinal down, without waiting for a lower one. */
function ofUnreadyPods(workload: Workload, pods: readonly Pod[]): Diagnosis[] {
  const { object } = workload;
  const { compare } = new Intl.Collator("en", { numeric: true });
  const ordered = pods.toSorted((a, b) => compare(nameOf(b), nameOf(a)));
  const unready = ordered.filter((pod) => !isPodReady(pod));
  if (object.kind !== "StatefulSet" || unready.length === 0) return [];
  const waiting = ordered.slice(ordered.findIndex((pod) => isPodReady(pod))).filter((pod) => !isPodReady(pod));
  const lowest = pods.length - waiting.length - 1;
  const isParallel = getPath(object, "spec", "podManagementPolicy") === "Parallel" && !isHeld(object);
  const takesMore = isParallel && waiting.length > 0 && unready.length < pods.length;
  const isOutage = takesMore && lowest <= (whyQuorum(workload) === undefined ? 0 : pods.length / 2);
  const effect = takesMore
    ? ` The rollout takes a ready pod first, which can leave ${lowest} of ${pods.length} ready.`
    : "";
  return [
    diagnosis(
      isOutage ? "error" : "warning",
      `Some pods are unready, and the survey assumes that their successors become ready: ${
        someOf(unready.map(nameOf), 3)
      }.${effect}`,
      "Repair those pods first.",
    ),
  ];
}

function servedPortsOf(service: Service, template: PodTemplateSpec): Set<number> {
  const isSelected = matchesLabelSelector(selectorOfService(service), template.metadata?.labels);
  const served = service.spec?.ports?.filter((port) =>
    isSelected && (typeof port.targetPort !== "string" || targetOfPort({ template }, port) !== undefined)
  );
  return new Set(served?.map(({ port }) => port));
}

/** Whether a field stays also depends on the tool that applies the manifests. */
function ofFields({ kept, unsure }: WorkloadUpdate, remarks: readonly Remark[]): Diagnosis[] {
  const mentioned = new Set(remarks.flatMap(({ about }) => about.map(({ item }) => item)));
  // A pause has a diagnosis of its own.
  const matters = (path: string) => effectOf(path) !== "nothing" && path !== "spec.paused";
  const others = unsure.filter((path) => !mentioned.has(path));
  const sentences = Object.entries({ "were taken to stay": kept, "may stay, but were left out": others })
    .map(([outcome, all]) => [outcome, all.filter(matters).join(", ")])
    .flatMap(([outcome, paths]) => paths ? `Others have set fields that ${outcome}: ${paths}.` : []);
  if (sentences.length === 0) return [];
  return [
    diagnosis("warning", sentences.join(" "), "State those fields in the manifest, or remove them from the cluster."),
  ];
}

import { copyField } from "../../base/objects.ts";
import { diffInternalForms } from "../internal_form.ts";
import { type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type { Pod, PodSpec } from "../gen/types.ts";
import { clone, equalJson } from "../json_value.ts";
import { rangeText } from "../names.ts";
import { podQosClass } from "../qos.ts";
import { formatTime } from "../time.ts";
import { validateImages } from "./containers.ts";
import { mergeLabelKeys } from "./label_keys.ts";
import { nameRules, validateMeta, validateMetaUpdate } from "./meta.ts";
import { validateOnlyAddedTolerations } from "./placement.ts";
import {
  annotateAppArmorFields,
  applyAppArmorAnnotations,
  mirrorAnnotation,
  validateAnnotatedProfiles,
  validatePodAnnotations,
  validatePodAnnotationUpdate,
} from "./pod_annotations.ts";
import { setPodDefaults } from "./pod_defaults.ts";
import { validatePodSpec } from "./pod_spec.ts";
import { preparePodStatusUpdate, validatePodStatusUpdate } from "./pod_status.ts";
import { podSubresourceRules } from "./pod_views.ts";
import type { RuleContext, Rules } from "./types.ts";

export const podRules: Rules<Pod> = {
  hasGeneration: true,
  setDefaults: setPodDefaults,
  prepareForCreate,
  prepareForUpdate,
  prepareForStatusUpdate: preparePodStatusUpdate,
  views: podSubresourceRules,
  validate: validateCreate,
  validateUpdate: validatePodUpdate,
  validateStatusUpdate: validatePodStatusUpdate,
};

function prepareForCreate(pod: Pod, context: RuleContext): void {
  pod.metadata = { ...pod.metadata, generation: 1 };
  mergeLabelKeys(pod, context.features);
  if (!context.features.has("appArmorFieldsAreNotAnnotated")) annotateAppArmorFields(pod);
  applyAppArmorAnnotations(pod);
  pod.status = { phase: "Pending", qosClass: podQosClass(pod) };
  if ((pod.spec?.schedulingGates ?? []).length > 0) {
    pod.status.conditions = [{
      type: "PodScheduled",
      status: "False",
      reason: "SchedulingGated",
      message: "Scheduling is blocked due to non-empty scheduling gates",
      lastTransitionTime: formatTime(context.now),
    }];
  }
}

function prepareForUpdate(next: Pod, before: Pod): void {
  if (before.status === undefined) delete next.status;
  else next.status = clone(before.status);
  next.metadata = { ...next.metadata, generation: nextGeneration(next.spec, before) };
}

function nextGeneration(spec: PodSpec | undefined, old: Pod): number {
  const generation = old.metadata?.generation ?? 0;
  return equalJson(spec, old.spec) ? generation : generation + 1;
}

const metaRule = { namespaced: true, name: nameRules.subdomain } as const;

function validateMetaAndSpec(pod: Pod, { features }: RuleContext): FieldError[] {
  const errors = [
    ...validateMeta(pod.metadata, metaRule),
    ...validatePodAnnotations(
      pod.metadata?.annotations,
      pod.spec ?? { containers: [] },
      "metadata.annotations",
    ),
    ...validatePodSpec(pod.spec, "spec", pod.metadata?.name ?? "", features),
  ];
  if (pod.metadata?.annotations?.[mirrorAnnotation] !== undefined && pod.spec?.resourceClaims !== undefined) {
    errors.push(forbidden("spec.resourceClaims", "static pods do not support resource claims"));
  }
  if ((pod.spec?.serviceAccountName ?? "") === "") {
    for (const [i, volume] of (pod.spec?.volumes ?? []).entries()) {
      for (const [j, source] of (volume.projected?.sources ?? []).entries()) {
        if (source.serviceAccountToken === undefined) continue;
        const path = `spec.volumes[${i}].projected.sources[${j}].serviceAccountToken`;
        errors.push(forbidden(path, "must not be specified when serviceAccountName is not set"));
      }
    }
  }
  errors.push(...validateImages(pod.spec?.containers, "spec.containers"));
  errors.push(...validateImages(pod.spec?.initContainers, "spec.initContainers"));
  return errors;
}

function validateCreate(pod: Pod, context: RuleContext): FieldError[] {
  const errors = validateMetaAndSpec(pod, context);
  errors.push(...validateAnnotatedProfiles(pod.metadata?.annotations, pod.spec ?? { containers: [] }, "spec"));
  if ((pod.spec?.ephemeralContainers ?? []).length > 0) {
    errors.push(forbidden("spec.ephemeralContainers", "cannot be set on create"));
  }
  if ((pod.spec?.nodeName ?? "") !== "" && (pod.spec?.schedulingGates ?? []).length > 0) {
    errors.push(forbidden("spec.nodeName", "cannot be set until all schedulingGates have been cleared"));
  }
  return errors;
}

const updatableFields = [
  "`spec.containers[*].image`",
  "`spec.initContainers[*].image`",
  "`spec.activeDeadlineSeconds`",
  "`spec.tolerations` (only additions to existing tolerations)",
  "`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)",
].join(",");
const int32Max = 2 ** 31 - 1;

function validatePodUpdate(next: Pod, old: Pod, context: RuleContext): FieldError[] {
  const errors = [
    ...validateMetaUpdate(next.metadata, old.metadata),
    ...validateMetaAndSpec(next, context),
    ...validatePodAnnotationUpdate(next, old),
  ];
  const spec: PodSpec = next.spec ?? { containers: [] };
  const before: PodSpec = old.spec ?? { containers: [] };
  for (const list of ["containers", "initContainers"] as const) {
    const now = spec[list] ?? [];
    if (now.length !== (before[list] ?? []).length) {
      return [...errors, forbidden(`spec.${list}`, "pod updates may not add or remove containers")];
    }
    for (const [i, container] of now.entries()) {
      if ((container.image ?? "") === "") errors.push(required(`spec.${list}[${i}].image`));
    }
  }
  const deadline = validateDeadline(spec.activeDeadlineSeconds, before.activeDeadlineSeconds);
  errors.push(...deadline.errors);
  if (deadline.stop) return errors;
  errors.push(...validateOnlyAddedTolerations(spec.tolerations, before.tolerations, "spec.tolerations"));
  errors.push(...validateOnlyDeletedGates(spec, before));
  if (equalJson(spec, before)) return errors;
  const munged = withUpdatableFieldsOf(spec, before, errors);
  if (!equalJson(munged, before)) {
    const changes = diffInternalForms(before, munged, "core.v1.PodSpec", undefined, context.features);
    errors.push(forbidden("spec", `pod updates may not change fields other than ${updatableFields}\n${changes}`));
  }
  return errors;
}

function validateDeadline(next: number | undefined, old: number | undefined): { errors: FieldError[]; stop: boolean } {
  const path = "spec.activeDeadlineSeconds";
  if (next === undefined) {
    if (old === undefined) return { errors: [], stop: false };
    return { errors: [invalid(path, next, "must not update from a positive integer to nil value")], stop: false };
  }
  if (next < 0 || next > int32Max) return { errors: [invalid(path, next, rangeText(0, int32Max))], stop: true };
  if (old !== undefined && old < next) {
    return { errors: [invalid(path, next, "must be less than or equal to previous value")], stop: true };
  }
  return { errors: [], stop: false };
}

function validateOnlyDeletedGates(next: PodSpec, old: PodSpec): FieldError[] {
  const oldGateNames = new Set((old.schedulingGates ?? []).map((gate) => gate.name));
  return (next.schedulingGates ?? []).flatMap((gate, i) => {
    if (oldGateNames.has(gate.name)) return [];
    const text = `only deletion is allowed, but found new scheduling gate '${gate.name}'`;
    return [forbidden(`spec.schedulingGates[${i}].name`, text)];
  });
}

/** Returns the new spec with all mutable fields reset to their old values. Any remaining difference is forbidden. */
function withUpdatableFieldsOf(spec: PodSpec, old: PodSpec, errors: FieldError[]): PodSpec {
  const munged = clone(spec);
  for (const list of ["containers", "initContainers"] as const) {
    for (const [i, container] of (munged[list] ?? []).entries()) copyField(container, old[list]?.[i], "image");
  }
  copyField(munged, old, "activeDeadlineSeconds");
  copyField(munged, old, "schedulingGates");
  copyField(munged, old, "tolerations");
  if ((old.terminationGracePeriodSeconds ?? 0) < 0 && munged.terminationGracePeriodSeconds === 1) {
    copyField(munged, old, "terminationGracePeriodSeconds");
  }
  if ((old.schedulingGates ?? []).length > 0) {
    for (const [key, value] of Object.entries(old.nodeSelector ?? {})) {
      if (munged.nodeSelector?.[key] !== value) {
        const text = "only additions to spec.nodeSelector are allowed (no mutations or deletions)";
        errors.push(invalid("spec.nodeSelector", munged.nodeSelector, text));
        break;
      }
    }
    copyField(munged, old, "nodeSelector");
    errors.push(...validateOnlyNarrowed(spec, old));
    const others = ({ affinity }: PodSpec) => ({ ...affinity, nodeAffinity: undefined });
    if (equalJson(others(spec), others(old))) copyField(munged, old, "affinity");
    else copyField(munged.affinity ??= {}, old.affinity, "nodeAffinity");
  }
  return munged;
}

/** Allows a gated pod's node affinity only to narrow, by appending requirements to existing terms. */
function validateOnlyNarrowed(next: PodSpec, old: PodSpec): FieldError[] {
  const path = "spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms";
  const [terms = [], before = []] = [next, old].map(({ affinity }) =>
    affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
  );
  if (before.length > 0 && terms.length !== before.length) {
    return [
      invalid(
        path,
        terms.length === 0 ? null : terms,
        "no additions/deletions to non-empty NodeSelectorTerms list are allowed",
      ),
    ];
  }
  const hasPrefix = (list: readonly unknown[] = [], start: readonly unknown[] = []) =>
    equalJson(list.slice(0, start.length), start);
  return before.flatMap((was, i) => {
    const term = terms[i] ?? {};
    // An empty term matches no node, so adding to it would widen the affinity.
    const narrows = equalJson(was, {})
      ? equalJson(term, {})
      : hasPrefix(term.matchExpressions, was.matchExpressions) && hasPrefix(term.matchFields, was.matchFields);
    return narrows ? [] : [invalid(`${path}[${i}]`, term, "only additions are allowed (no mutations or deletions)")];
  });
}

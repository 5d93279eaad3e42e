import { decodeTyped, TypeMismatchError } from "./codec/typed.ts";
import type { PodTemplateSpec } from "./gen/types.ts";
import { equalJson } from "./json_value.ts";
import { setPodTemplateDefaults } from "./rules/pod_defaults.ts";
import { normalizeZeros } from "./zero_values.ts";

const type = "io.k8s.api.core.v1.PodTemplateSpec";

/** Compares after defaulting, so that a template stored by a release with other defaults triggers no rollout. */
export function equalTemplates(a: PodTemplateSpec, b: PodTemplateSpec): boolean {
  return equalJson(a, b) || equalJson(canonical(a), canonical(b));
}

function canonical(template: PodTemplateSpec): PodTemplateSpec {
  try {
    const copy = decodeTyped(template, type).object;
    normalizeZeros(copy, type);
    setPodTemplateDefaults(copy);
    return copy;
  } catch (error) {
    // The template may come from a ControllerRevision, whose data is not validated.
    if (error instanceof TypeMismatchError) return template;
    throw error;
  }
}

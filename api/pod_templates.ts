import { decodeTyped, TypeMismatchError } from "./codec/typed.ts";
import type { PodTemplateSpec } from "./gen/types.ts";
import { equalJson } from "./json_value.ts";
import { defaultPodTemplate } from "./rules/pod_defaults.ts";
import { normalizeZeros } from "./zero_values.ts";

const type = "io.k8s.api.core.v1.PodTemplateSpec";

/**
 * Whether two templates make the same pods. One may have been stored by a release with fewer defaults or other zero
 * values, and that alone must not start a rollout.
 */
export function equalTemplates(a: PodTemplateSpec, b: PodTemplateSpec): boolean {
  return equalJson(a, b) || equalJson(canonical(a), canonical(b));
}

function canonical(template: PodTemplateSpec): PodTemplateSpec {
  try {
    const copy = decodeTyped(template, type).object;
    normalizeZeros(copy, type);
    defaultPodTemplate(copy);
    return copy;
  } catch (error) {
    // A ControllerRevision's data is not validated.
    if (error instanceof TypeMismatchError) return template;
    throw error;
  }
}

/** `matchLabelKeys` and `mismatchLabelKeys`: selectors that take their values from the pod's own labels (KEP-3633). */
import { type FieldError, forbidden, invalid } from "../field_errors.ts";
import type { Pod, PodAffinityTerm } from "../gen/types.ts";
import { getPath } from "../json_value.ts";
import { validateEach, validateQualifiedName } from "./common.ts";
import type { Features } from "../versions/mod.ts";
import { podAffinityTerms } from "../pods.ts";

type Term = Pick<PodAffinityTerm, "labelSelector" | "matchLabelKeys" | "mismatchLabelKeys">;

/** Merges the label keys into the selectors. This runs only on create, so later label changes have no effect. */
export function mergeLabelKeys({ metadata, spec }: Pod, features: Features): void {
  const terms: (Term | undefined)[] = podAffinityTerms(spec);
  if (features.has("MatchLabelKeysInPodTopologySpreadSelectorMerge")) {
    terms.push(...spec?.topologySpreadConstraints ?? []);
  }
  for (const term of terms) {
    if (term?.labelSelector === undefined) continue;
    for (const [operator, keys = []] of [["In", term.matchLabelKeys], ["NotIn", term.mismatchLabelKeys]] as const) {
      for (const key of keys) {
        const value = getPath(metadata?.labels, key);
        if (typeof value === "string") {
          (term.labelSelector.matchExpressions ??= []).push({ key, operator, values: [value] });
        }
      }
    }
  }
}

export function validateLabelKeys(term: Term, path: string): FieldError[] {
  const { labelSelector } = term;
  const errors = (["matchLabelKeys", "mismatchLabelKeys"] as const).flatMap((field) =>
    term[field] !== undefined && labelSelector === undefined
      ? [forbidden(`${path}.${field}`, "must not be specified when labelSelector is not set")]
      : validateEach(term[field], `${path}.${field}`, validateQualifiedName)
  );
  const selected = [
    ...Object.keys(labelSelector?.matchLabels ?? {}),
    ...labelSelector?.matchExpressions?.map(({ key }) => key) ?? [],
  ];
  const uses = Map.groupBy(selected, (key) => key);
  const lastIndex = new Map(term.matchLabelKeys?.map((key, i) => [key, i]));
  const mismatched = new Set(term.mismatchLabelKeys);
  for (const [i, key] of (term.matchLabelKeys ?? []).entries()) {
    // One use is expected, because {@linkcode mergeLabelKeys} has added the key to the selector.
    if ((uses.get(key)?.length ?? 0) > 1 && lastIndex.get(key) === i) {
      errors.push(invalid(`${path}[${i}]`, key, "exists in both matchLabelKeys and labelSelector"));
    }
    if (mismatched.has(key)) {
      errors.push(invalid(`${path}.matchLabelKeys[${i}]`, key, "exists in both matchLabelKeys and mismatchLabelKeys"));
    }
  }
  return errors;
}

/** Validates a spread constraint's keys where the scheduler, not the apiserver, adds them to the selector. */
export function validateUnmergedLabelKeys({ labelSelector, matchLabelKeys }: Term, at: string): FieldError[] {
  if (matchLabelKeys === undefined) return [];
  const path = `${at}.matchLabelKeys`;
  const selected = new Set([
    ...Object.keys(labelSelector?.matchLabels ?? {}),
    ...labelSelector?.matchExpressions?.map(({ key }) => key) ?? [],
  ]);
  return [
    ...labelSelector === undefined ? [forbidden(path, "must not be specified when labelSelector is not set")] : [],
    ...validateEach(matchLabelKeys, path, (key, at) => [
      ...validateQualifiedName(key, at),
      ...selected.has(key) ? [invalid(at, key, "exists in both matchLabelKeys and labelSelector")] : [],
    ]),
  ];
}

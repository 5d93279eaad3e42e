/** Validates the field and label selectors of an access review. @see KEP-4601 */
import { type FieldError, invalid, required } from "../../api/field_errors.ts";
import type { FieldSelectorRequirement, ResourceAttributes } from "../../api/gen/types.ts";
import { parseSelector, SelectorError, validateLabelSelector } from "../../api/labels.ts";
import { validateEach } from "../../api/rules/common.ts";

const path = "spec.resourceAttributes";
const selectors = ["fieldSelector", "labelSelector"] as const;

export function validateSelectorAttributes(attributes: ResourceAttributes): FieldError[] {
  return selectors.flatMap((kind) => {
    const selector = attributes[kind];
    if (selector === undefined) return [];
    const { rawSelector, requirements } = selector;
    const at = `${path}.${kind}`;
    if (requirements === undefined) {
      const text = `when ${at} is specified, requirements or rawSelector is required`;
      return rawSelector === undefined ? [required(`${at}.requirements`, text)] : [];
    }
    return [
      ...rawSelector === undefined
        ? []
        : [invalid(`${at}.rawSelector`, rawSelector, "may not specified at the same time as requirements")],
      ...validateEach(
        requirements,
        `${at}.requirements`,
        (each, at) => validateRequirement(each, kind === "labelSelector", at),
      ),
    ];
  });
}

/** Validates one requirement. Unknown operators are allowed, since a newer client may send them. */
function validateRequirement(requirement: FieldSelectorRequirement, isLabel: boolean, at: string): FieldError[] {
  const errors = validateLabelSelector({ matchExpressions: [requirement] }, "")
    .map((error) => ({ ...error, field: error.field.replace(".matchExpressions[0]", at) }))
    .filter(({ field }) => isLabel ? field !== `${at}.operator` : field === `${at}.values`);
  return isLabel || requirement.key !== "" ? errors : [required(`${at}.key`, "must be specified"), ...errors];
}

/** Returns the `status.evaluationError` for selectors that cannot be passed to authorizers. */
export function ignoredSelectorsMessage({ fieldSelector: fields, labelSelector: labels }: ResourceAttributes): string {
  const isEquality = ({ operator, values = [] }: FieldSelectorRequirement) =>
    ["In", "NotIn"].includes(operator) && values.length === 1;
  const isKnown = ({ operator }: FieldSelectorRequirement) =>
    ["In", "NotIn", "Exists", "DoesNotExist"].includes(operator);
  const readable = {
    fieldSelector: fields?.requirements?.map(isEquality) ??
      [(fields?.rawSelector ?? "").split(",").every((term) => term === "" || term.includes("="))],
    labelSelector: labels?.requirements?.map(isKnown) ?? [isLabelSelector(labels?.rawSelector ?? "")],
  };
  return selectors.filter((kind) => readable[kind]?.includes(false))
    .map((kind) => `${path}.${kind} ${readable[kind]?.includes(true) ? "partially " : ""}ignored due to parse error`)
    .join("; ");
}

function isLabelSelector(text: string): boolean {
  try {
    parseSelector(text);
    return true;
  } catch (error) {
    if (error instanceof SelectorError) return false;
    throw error;
  }
}

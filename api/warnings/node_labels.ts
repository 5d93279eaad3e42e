import type { LabelSelector, NodeSelector, NodeSelectorTerm } from "../gen/types.ts";
import { labelValueProblems } from "../names.ts";

const deprecated: ReadonlyMap<string, string> = new Map([
  ["beta.kubernetes.io/arch", 'deprecated since v1.14; use "kubernetes.io/arch" instead'],
  ["beta.kubernetes.io/os", 'deprecated since v1.14; use "kubernetes.io/os" instead'],
  [
    "failure-domain.beta.kubernetes.io/region",
    'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  ],
  ["failure-domain.beta.kubernetes.io/zone", 'deprecated since v1.17; use "topology.kubernetes.io/zone" instead'],
  ["beta.kubernetes.io/instance-type", 'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead'],
  ["app.kubernetes.io/created-by", "deprecated since v1.19"],
  ["scheduler.alpha.kubernetes.io/preferAvoidPods", "deprecated since v1.22; use Taints and Tolerations instead"],
  ["node-role.kubernetes.io/master", 'use "node-role.kubernetes.io/control-plane" instead'],
]);

/** Warns about deprecated node labels. @param text builds the warning from the label and its deprecation message */
export function deprecatedNodeLabelWarnings(
  labels: readonly string[],
  text: (label: string, deprecation: string) => string,
): string[] {
  return labels.flatMap((label) => {
    const deprecation = deprecated.get(label);
    return deprecation === undefined ? [] : [text(label, deprecation)];
  });
}

/** Warns if a match expression's key is a deprecated node label. The warning names the label. */
export function deprecatedLabelKeyWarnings(label: string | undefined, path: string): string[] {
  return deprecatedNodeLabelWarnings([label ?? ""], (key, deprecation) => `${path}: ${key} is ${deprecation}`);
}

/** @param isPreferred also warn about invalid label values, which validation allows in preferred terms */
export function nodeTermWarnings(term: NodeSelectorTerm | undefined, path: string, isPreferred = false): string[] {
  return (term?.matchExpressions ?? []).flatMap(({ key, values = [] }, i) => [
    ...deprecatedLabelKeyWarnings(key, `${path}.matchExpressions[${i}].key`),
    ...(isPreferred
      ? values.flatMap((value, j) =>
        labelValueProblems(value).map((why) =>
          `${path}.matchExpressions[${i}].values[${j}]: ${value} is invalid, ${why}`
        )
      )
      : []),
  ]);
}

export function nodeSelectorWarnings(selector: NodeSelector | undefined, path: string): string[] {
  return (selector?.nodeSelectorTerms ?? []).flatMap((term, i) =>
    nodeTermWarnings(term, `${path}.nodeSelectorTerms[${i}]`)
  );
}

export function nodeLabelSelectorWarnings(selector: LabelSelector | undefined, path: string): string[] {
  return [
    ...(selector?.matchExpressions ?? []).flatMap(({ key }, i) =>
      deprecatedLabelKeyWarnings(key, `${path}.matchExpressions[${i}].key`)
    ),
    ...deprecatedNodeLabelWarnings(
      Object.keys(selector?.matchLabels ?? {}),
      (key, deprecation) => `${path}.matchLabels.${key}: ${deprecation}`,
    ),
  ];
}

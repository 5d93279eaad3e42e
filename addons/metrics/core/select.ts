import { matchesFields, parseFieldSelector } from "../../../api/fields.ts";
import { matchesSelector, parseSelector } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { badRequest } from "../../../api/status.ts";
import type { MetricsRequest } from "../types.ts";

/** Returns the named or selected objects, sorted by namespace and name. @throws SelectorError, ApiError */
export function selectObjects<T extends KubeObject>(objects: readonly T[], { name, query }: MetricsRequest): T[] {
  if (name !== "") return objects.filter(({ metadata }) => metadata?.name === name);
  const labels = parseSelector(query.labelSelector ?? "");
  const fields = parseFieldSelector(query.fieldSelector ?? "");
  const unknown = fields.find(({ field }) => field !== "metadata.name" && field !== "metadata.namespace");
  if (unknown !== undefined) {
    throw badRequest(`"${unknown.field}" is not a known field selector: only "metadata.name", "metadata.namespace"`);
  }
  const key = ({ metadata }: T) => `${metadata?.namespace} ${metadata?.name}`;
  return objects.filter(({ metadata }) =>
    matchesSelector(labels, metadata?.labels) &&
    matchesFields(fields, (field) => (field === "metadata.name" ? metadata?.name : metadata?.namespace) ?? "")
  ).sort((a, b) => key(a) < key(b) ? -1 : 1);
}

import { jobs, pods, replicaSets, resourceSlices } from "../../api/resources.ts";
import { type FieldSelector, matchesFields, parseFieldSelector, requiredValue } from "../../api/fields.ts";
import { matchesSelector, parseSelector, type Selector, SelectorError } from "../../api/labels.ts";
import { quote } from "../../api/go_text.ts";
import { badRequest } from "../../api/status.ts";
import { limits } from "../limits.ts";
import { hasProtobuf } from "../protobuf/types.ts";
import type { CachedObject, StoredResource } from "../watchcache/cached.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { textInVersion } from "../../api/rules/earlier_wording.ts";

export interface Selection {
  readonly everything: boolean;
  readonly name: string | undefined;
  /** Tests an object against the selectors. It does not check the request's namespace. */
  readonly matches: (object: CachedObject) => boolean;
  /** Returns the value that the field selector requires for `field`, if any. */
  readonly requires: (field: string) => string | undefined;
}

export const selectAll: Selection = {
  everything: true,
  name: undefined,
  matches: () => true,
  requires: () => undefined,
};

/** Parses labelSelector and fieldSelector. @throws ApiError 400 if one is invalid or unsupported */
export function selectionOf(resource: StoredResource, query: URLSearchParams, features = defaultFeatures): Selection {
  const labelText = query.get("labelSelector") ?? "";
  const fieldText = query.get("fieldSelector") ?? "";
  if (labelText.length > limits.selectorLength || fieldText.length > limits.selectorLength) {
    throw badRequest(`selectors are limited to ${limits.selectorLength} characters`);
  }
  const labels = mapSelectorError(() => parseSelector(labelText), features);
  const fields = mapSelectorError(() => parseFieldSelector(fieldText))
    .map((term) => resource.info === pods && term.field === "spec.host" ? { ...term, field: "spec.nodeName" } : term);
  checkFields(resource, fields);
  return {
    everything: labels.length === 0 && fields.length === 0,
    name: requiredValue(fields, "metadata.name"),
    matches: matcher(labels, fields),
    requires: (field) => requiredValue(fields, field),
  };
}

function matcher(labels: Selector, fields: FieldSelector): (object: CachedObject) => boolean {
  if (labels.length === 0 && fields.length === 0) return () => true;
  return (object) => {
    if (labels.length > 0 && !matchesSelector(labels, object.labels)) return false;
    return fields.length === 0 || matchesFields(fields, (field) => fieldOf(object, field));
  };
}

function fieldOf(object: CachedObject, field: string): string {
  if (field === "metadata.name") return object.name;
  if (field === "metadata.namespace") return object.namespace;
  if (field === "spec.nodeName") return object.nodeName;
  if (field === "status.phase") return object.phase;
  return object.fields[field] ?? "";
}

function checkFields({ info, fields: fieldsOf }: StoredResource, fields: FieldSelector): void {
  if (fields.length === 0) return;
  // Upstream computes a ReplicaSet's status.replicas field but rejects selectors on it.
  const own = info === replicaSets ? [] : Object.keys(fieldsOf({}));
  const isPlain = own.length === 0 && hasProtobuf(info);
  for (const { field } of fields) {
    if (field === "metadata.name" || own.includes(field)) continue;
    if (field === "metadata.namespace" && (info.namespaced || isPlain)) continue;
    // Upstream accepts this field, although it never has a value.
    if (info === pods && field === "status.podIPs") continue;
    if (isPlain) {
      throw badRequest(`${quote(field)} is not a known field selector: only "metadata.name", "metadata.namespace"`);
    }
    if (info === jobs) throw badRequest(`field label ${quote(field)} not supported for Job`);
    const kind = info === resourceSlices ? " for resource.k8s.io/v1, Kind=ResourceSlice" : "";
    throw badRequest(`field label not supported${kind}: ${field}`);
  }
}

/** Runs `parse`, converting a SelectorError to ApiError 400. */
export function mapSelectorError<T>(parse: () => T, features = defaultFeatures): T {
  try {
    return parse();
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
    throw badRequest(textInVersion(error.message, features));
  }
}

import { equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";

/**
 * Restores the old managedFields if only their timestamps changed, so that a no-op apply (such as `data: {}` or
 * `paused: false`) causes no write.
 */
export function keepTimesIfUnchanged(object: KubeObject, old: KubeObject): void {
  const managedFields = old.metadata?.managedFields;
  if (managedFields === undefined || !equalJson(withoutTimes(object), withoutTimes(old))) return;
  object.metadata = { ...object.metadata, managedFields };
}

function withoutTimes(object: KubeObject): unknown {
  const entries = (object.metadata?.managedFields ?? []).map((
    { time: _, ...entry },
  ) => [JSON.stringify([entry.manager, entry.operation, entry.apiVersion, entry.subresource]), entry]);
  return { ...object, metadata: { ...object.metadata, managedFields: Object.fromEntries(entries) } };
}

import { equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";

/** Restores managedFields if only their times changed, so that a no-op apply such as `data: {}` causes no write. */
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

import { equalJson } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";

/**
 * An apply of `data: {}` or `paused: false` looks like a change until the object is prepared for storage. If only the
 * times of managedFields are left of it, they are taken back, so that nothing is written.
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

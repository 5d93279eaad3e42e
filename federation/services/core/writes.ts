import { type NewCondition, setConditions } from "../../../api/conditions.ts";
import type { Condition } from "../../../api/gen/types.ts";
import { equalJson } from "../../../api/json_value.ts";
import { isBeingDeleted, type KubeObject } from "../../../api/meta.ts";

export type Kind = "Service" | "EndpointSlice" | "ServiceImport" | "ServiceExport";

export interface PlannedWrite {
  readonly verb: "create" | "update" | "updateStatus" | "delete";
  readonly kind: Kind;
  /** Except for a create, this carries the resourceVersion that the plan was based on. */
  readonly object: Readonly<KubeObject>;
}

/** Creates `wanted`, or replaces `existing` with it if they differ. */
export function planUpsert<T extends KubeObject>(
  kind: Kind,
  existing: Readonly<T> | undefined,
  wanted: T,
): PlannedWrite[] {
  if (existing === undefined) return [{ verb: "create", kind, object: wanted }];
  return equalJson(existing, wanted) ? [] : [{ verb: "update", kind, object: wanted }];
}

export function planDelete(kind: Kind, existing: Readonly<KubeObject> | undefined): PlannedWrite[] {
  return existing === undefined || isBeingDeleted(existing) ? [] : [{ verb: "delete", kind, object: existing }];
}

/** Sets conditions, and other fields of the status, unless the object has them already. */
export function planStatusUpdate(
  kind: Kind,
  existing: Readonly<KubeObject & { status?: { conditions?: Condition[] } }>,
  { conditions, ...fields }: { readonly conditions: readonly NewCondition[]; readonly [field: string]: unknown },
  now: number,
): PlannedWrite[] {
  const observedGeneration = existing.metadata?.generation ?? 0;
  const observed = conditions.map((each) => ({ ...each, observedGeneration }));
  const status = { ...fields, conditions: setConditions(existing.status?.conditions, observed, now) };
  const object = { ...existing, status };
  return equalJson(existing.status, status) ? [] : [{ verb: "updateStatus", kind, object }];
}

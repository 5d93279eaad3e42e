/** Builds and reads the status of a Work. */
import { findCondition, type NewCondition, setConditions } from "../../api/conditions.ts";
import { isRecord } from "../../api/json_value.ts";
import { truncateUtf8 } from "../../base/bytes.ts";
import { omitUndefined } from "../../base/objects.ts";
import { maxMessageBytes } from "../limits.ts";
import type { Kind, MemberStatus, Template, Work, WorkStatus } from "../types.ts";
import { healthOf } from "./health.ts";
import { memberOfNamespace } from "./names.ts";

export type ApplyResult =
  | { readonly object: Readonly<Template>; readonly kind: Kind }
  | { readonly reason: "AppliedFailed" | "Conflict" | "SuspendDispatching"; readonly message: string };

/** @param before the previous status, whose condition transition times are kept */
export function workStatus(
  work: Readonly<Work>,
  before: WorkStatus | undefined,
  outcome: ApplyResult,
  now: number,
): WorkStatus {
  const applied: NewCondition = "object" in outcome
    ? { type: "Applied", status: "True", reason: "AppliedSuccessful", message: "The member has the manifest" }
    : {
      type: "Applied",
      status: "False",
      reason: outcome.reason,
      message: truncateUtf8(outcome.message, maxMessageBytes),
    };
  const conditions = setConditions(before?.conditions, [applied], now)
    .map((each) => ({ ...each, observedGeneration: work.metadata?.generation ?? 0 }));
  if (!("object" in outcome)) return omitUndefined({ conditions, manifestStatuses: before?.manifestStatuses });
  const { object, kind } = outcome;
  const { group, version, resource } = kind.info;
  const { namespace, name } = object.metadata ?? {};
  const identifier = omitUndefined({ ordinal: 0, group, version, kind: kind.info.kind, resource, namespace, name });
  const status = isRecord(object["status"]) ? object["status"] : undefined;
  return { conditions, manifestStatuses: [omitUndefined({ identifier, health: healthOf(kind, object), status })] };
}

/** Returns the member's report on the Work's newest generation. Only its `status` field may be from an older one. */
export function memberStatus(work: Readonly<Work>): MemberStatus {
  const condition = findCondition(work, "Applied");
  const isCurrent = condition?.observedGeneration === work.metadata?.generation && work.spec.removing !== true;
  const applied = isCurrent && condition?.status === "True";
  const [manifest] = work.status?.manifestStatuses ?? [];
  return omitUndefined({
    clusterName: memberOfNamespace(work.metadata?.namespace) ?? "",
    applied,
    appliedMessage: isCurrent && !applied ? condition?.message : undefined,
    health: applied ? manifest?.health ?? "Unknown" : "Unknown",
    status: manifest?.status,
  });
}

export function whyNotApplied({ appliedMessage, waitsFor }: Partial<MemberStatus> = {}): string {
  return appliedMessage ??
    (waitsFor === undefined ? "not applied yet" : `waits until ${waitsFor} is updated and healthy`);
}

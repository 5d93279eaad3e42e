/**
 * An apply on the server removes only the fields that its manager alone owns, whereas kubectl's own apply removes all
 * that the last file had. The difference shows after a rollback or `set image`, which take over fields of a workload's
 * pods, and in a strategy's defaults, which nobody owns.
 */
import type { ManagedFieldsEntry } from "../../../../api/gen/types.ts";
import { asRecord, clone, equalJson, getPath } from "../../../../api/json_value.ts";
import { applyMergePatch } from "../../../../api/patch/merge_patch.ts";
import { applyManager } from "../../../../cluster/operations/lifecycle/apply_objects.ts";
import { type Found, targetOf } from "./selection.ts";
import type { KubectlSession } from "./session.ts";

/** The manager of rollbacks and `set image`. What the student adds by `set env` or `patch` outlasts an apply. */
export const reclaimedManager = "kubectl";

const strategyFields = { "f:type": {}, "f:rollingUpdate": { ".": {}, "f:maxSurge": {}, "f:maxUnavailable": {} } };

/** Makes the manager of applies the only owner of those fields. No value changes. */
export async function reclaimFields({ client }: KubectlSession, { info, object }: Found): Promise<void> {
  if (info.group !== "apps") return;
  const before: readonly ManagedFieldsEntry[] = object.metadata?.managedFields ?? [];
  const managedFields = clone(before);
  const own = managedFields.find(({ manager, operation }) => manager === applyManager && operation === "Apply");
  if (own === undefined) return;
  if (getPath(object, "spec", "strategy", "rollingUpdate") !== undefined) {
    own.fieldsV1 = applyMergePatch(own.fieldsV1, { "f:spec": { "f:strategy": strategyFields } });
  }
  for (
    const { fieldsV1 } of managedFields.filter(({ operation, manager }) =>
      operation === "Update" && !manager?.startsWith(`${reclaimedManager}-`)
    )
  ) {
    const template = asRecord(getPath(fieldsV1, "f:spec", "f:template"));
    if (template["f:spec"] === undefined) continue;
    own.fieldsV1 = applyMergePatch(own.fieldsV1, { "f:spec": { "f:template": { "f:spec": template["f:spec"] } } });
    delete template["f:spec"];
  }
  if (equalJson(managedFields, before)) return;
  await client.patch(info, targetOf(object), "merge", { metadata: { managedFields } });
}

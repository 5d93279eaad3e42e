import { hasCondition } from "../../api/conditions.ts";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import { customResourceDefinitions, type ResourceInfo } from "../../api/resources.ts";
import { loopbackUser } from "../authn/user.ts";
import type { ModifyDeps } from "../registry/context.ts";
import type { ResourceCatalog } from "../catalog.ts";
import type { Clock } from "../../platform/mod.ts";
import { updateManagedFields } from "../registry/managed_fields.ts";
import { modifyWithRetry } from "../registry/write.ts";
import { type Condition, withCondition } from "./conditions.ts";
import { decideAcceptedNames, namesInUse } from "./names.ts";

export type StatusDeps = ModifyDeps & { readonly catalog: ResourceCatalog; readonly clock: Clock };

/** Computes a CRD's desired status, without side effects. @param stored the built-in resources */
export function desiredCrdStatus(
  definition: CustomResourceDefinition,
  all: readonly CustomResourceDefinition[],
  { now, stored }: { readonly now: number; readonly stored: readonly ResourceInfo[] },
): NonNullable<CustomResourceDefinition["status"]> {
  const status = definition.status ?? {};
  const { accepted, conflict } = decideAcceptedNames(
    definition.spec.names,
    status.acceptedNames,
    namesInUse(definition, all, stored),
  );
  const hasNoConflict = conflict === null;
  const conditions: Condition[] = [
    hasNoConflict
      ? { type: "NamesAccepted", status: "True", reason: "NoConflicts", message: "no conflicts found" }
      : { type: "NamesAccepted", status: "False", ...conflict },
  ];
  // An established CRD stays established, even if its names conflict later.
  if (hasNoConflict && !hasCondition(definition, "Established")) {
    const message = "the initial names have been accepted";
    conditions.push({ type: "Established", status: "True", reason: "InitialNamesAccepted", message });
  } else if (!hasNoConflict && !hasCondition(definition, "Established")) {
    const message = "not all names are accepted";
    conditions.push({ type: "Established", status: "False", reason: "NotAccepted", message });
  }
  return {
    ...status,
    acceptedNames: accepted,
    conditions: conditions.reduce((known, each) => withCondition(known, each, now), status.conditions ?? []),
  };
}

export async function publishStatus(
  registry: StatusDeps,
  definition: CustomResourceDefinition,
  all: readonly CustomResourceDefinition[],
): Promise<void> {
  const known = { now: registry.clock.now(), stored: registry.catalog.stored };
  if (definition.metadata?.deletionTimestamp !== undefined) return;
  if (equalJson(desiredCrdStatus(definition, all, known), definition.status ?? {})) return;
  await updateCrd(registry, definition, (current) => {
    const status = desiredCrdStatus(current, all, known);
    if (equalJson(status, current.status ?? {})) return null;
    const next = { ...current, metadata: { ...current.metadata }, status };
    const context = { user: loopbackUser, dryRun: false, warnings: [], manager: "kube-apiserver" };
    updateManagedFields(registry, context, registry.strategy(customResourceDefinitions), "status", next, current);
    return next;
  });
}

/** Runs a read-modify-write on a CRD. Does nothing if it was deleted or recreated with another UID. */
export async function updateCrd(
  registry: StatusDeps,
  { metadata }: CustomResourceDefinition,
  next: (current: CustomResourceDefinition) => CustomResourceDefinition | null,
): Promise<void> {
  const strategy = registry.strategy(customResourceDefinitions);
  await modifyWithRetry(registry, { user: loopbackUser, dryRun: false, warnings: [] }, {
    strategy,
    namespace: "",
    name: metadata?.name ?? "",
    next: ({ object }) => {
      if (object === null || object.metadata?.uid !== metadata?.uid) return { kind: "keep" };
      // The cast is safe because stored CRDs were validated when they were written.
      const changed = next(object as CustomResourceDefinition);
      return changed === null ? { kind: "keep" } : { kind: "put", object: changed };
    },
  });
}

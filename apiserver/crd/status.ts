import { hasCondition } from "../../api/conditions.ts";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { equalJson } from "../../api/json_value.ts";
import { customResourceDefinitions, type ResourceInfo } from "../../api/resources.ts";
import { loopbackUser } from "../authn/user.ts";
import type { Modifying } from "../registry/context.ts";
import type { Catalog } from "../catalog.ts";
import type { Clock } from "../../platform/mod.ts";
import { trackChange } from "../registry/managed_fields.ts";
import { modify } from "../registry/write.ts";
import { type Condition, withCondition } from "./conditions.ts";
import { decideNames, namesInUse } from "./names.ts";

export type StatusNeeds = Modifying & { readonly catalog: Catalog; readonly clock: Clock };

/** Computes the status that `definition` should have. Pure. @param stored the built-in resources */
export function statusOf(
  definition: CustomResourceDefinition,
  all: readonly CustomResourceDefinition[],
  { now, stored }: { readonly now: number; readonly stored: readonly ResourceInfo[] },
): NonNullable<CustomResourceDefinition["status"]> {
  const status = definition.status ?? {};
  const { accepted, conflict } = decideNames(
    definition.spec.names,
    status.acceptedNames,
    namesInUse(definition, all, stored),
  );
  const free = conflict === null;
  const conditions: Condition[] = [
    free
      ? { type: "NamesAccepted", status: "True", reason: "NoConflicts", message: "no conflicts found" }
      : { type: "NamesAccepted", status: "False", ...conflict },
  ];
  // A definition that was once established stays so, whatever names it asks for later.
  if (free && !hasCondition(definition, "Established")) {
    const message = "the initial names have been accepted";
    conditions.push({ type: "Established", status: "True", reason: "InitialNamesAccepted", message });
  } else if (!free && !hasCondition(definition, "Established")) {
    const message = "not all names are accepted";
    conditions.push({ type: "Established", status: "False", reason: "NotAccepted", message });
  }
  return {
    ...status,
    acceptedNames: accepted,
    conditions: conditions.reduce((known, each) => withCondition(known, each, now), status.conditions ?? []),
  };
}

/** Writes the status where it is not what it should be. */
export async function publishStatus(
  registry: StatusNeeds,
  definition: CustomResourceDefinition,
  all: readonly CustomResourceDefinition[],
): Promise<void> {
  const known = { now: registry.clock.now(), stored: registry.catalog.stored };
  if (definition.metadata?.deletionTimestamp !== undefined) return;
  if (equalJson(statusOf(definition, all, known), definition.status ?? {})) return;
  await changeDefinition(registry, definition, (current) => {
    const status = statusOf(current, all, known);
    if (equalJson(status, current.status ?? {})) return null;
    const next = { ...current, metadata: { ...current.metadata }, status };
    const context = { user: loopbackUser, dryRun: false, warnings: [], manager: "kube-apiserver" };
    trackChange(registry, context, registry.strategy(customResourceDefinitions), "status", next, current);
    return next;
  });
}

/** Read, change, write. What is gone, or another object of that name by now, is left alone. */
export async function changeDefinition(
  registry: StatusNeeds,
  { metadata }: CustomResourceDefinition,
  next: (current: CustomResourceDefinition) => CustomResourceDefinition | null,
): Promise<void> {
  const strategy = registry.strategy(customResourceDefinitions);
  await modify(registry, { user: loopbackUser, dryRun: false, warnings: [] }, {
    strategy,
    namespace: "",
    name: metadata?.name ?? "",
    next: ({ object }) => {
      if (object === null || object.metadata?.uid !== metadata?.uid) return { kind: "keep" };
      // Objects under the definitions' keys were checked against their schema when they were written.
      const changed = next(object as CustomResourceDefinition);
      return changed === null ? { kind: "keep" } : { kind: "put", object: changed };
    },
  });
}

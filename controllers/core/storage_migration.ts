import { hasCondition, setConditions } from "../../api/conditions.ts";
import type { CustomResourceDefinition, V1beta1StorageVersionMigration as Migration } from "../../api/gen/types.ts";
import { customResourceDefinitions, storageVersionMigrations } from "../../api/resources.ts";
import type { Action } from "./action.ts";

const reasons = {
  Running: "StorageVersionMigrationInProgress",
  Succeeded: "StorageVersionMigrationSucceeded",
  Failed: "StorageVersionMigrationFailed",
};

type Phase = keyof typeof reasons;

export function isInPhase(migration: Readonly<Migration>, ...phases: Phase[]): boolean {
  return phases.some((phase) => hasCondition(migration, phase));
}

export function enterPhase(migration: Readonly<Migration>, type: Phase, now: number, message = ""): Action {
  const conditions = setConditions(migration.status?.conditions, [
    { type: "Running", status: "False", reason: reasons.Running, message: "" },
    { type, status: "True", reason: reasons[type], message },
  ], now);
  const object = { ...migration, status: { ...migration.status, conditions } };
  return { kind: "updateStatus", info: storageVersionMigrations, object };
}

/** Records that all objects use the storage version, so that other versions can be removed from the CRD. */
export function pruneStoredVersions(definition: Readonly<CustomResourceDefinition>): Action {
  const storedVersions = definition.spec.versions.filter(({ storage }) => storage).map(({ name }) => name);
  return {
    kind: "patch",
    info: customResourceDefinitions,
    object: definition,
    subresource: "status",
    patch: { status: { storedVersions } },
  };
}

import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { loopbackUser } from "../authn/user.ts";
import type { ReadDeps } from "../registry/context.ts";
import { remove } from "../registry/delete.ts";
import type { DeleteOptions } from "../registry/deletion.ts";
import type { Strategy } from "../registry/strategy.ts";
import { ApiError } from "../../api/status.ts";
import type { WriteDeps } from "../registry/writing.ts";
import { type Condition, withCondition } from "./conditions.ts";
import { type StatusDeps, updateCrd } from "./status.ts";

type Deps = WriteDeps & ReadDeps & StatusDeps;

/** Blocks the removal of a CRD until all its custom resources are deleted. */
const cleanUpFinalizer = "customresourcecleanup.apiextensions.k8s.io";

/** Adds the cleanup finalizer and Terminating condition on a CRD's first DELETE. @param now unix ms */
export function beginDeletion(definition: CustomResourceDefinition, now: number): void {
  const metadata = definition.metadata ??= {};
  if (metadata.deletionTimestamp !== undefined) return;
  const finalizers = metadata.finalizers ?? [];
  if (!finalizers.includes(cleanUpFinalizer)) metadata.finalizers = [...finalizers, cleanUpFinalizer];
  setTerminating(definition, now, {
    status: "True",
    reason: "InstanceDeletionPending",
    message: "CustomResourceDefinition marked for deletion; CustomResource deletion will be initiated soon.",
  });
}

function setTerminating(definition: CustomResourceDefinition, now: number, condition: Omit<Condition, "type">): void {
  const status = definition.status ?? {};
  const conditions = withCondition(status.conditions ?? [], { type: "Terminating", ...condition }, now);
  definition.status = { ...status, conditions };
}

/**
 * Deletes the custom resources of a terminating CRD, then removes the CRD's finalizer.
 * @param strategyOf returns the strategy of a served version
 * @returns false if some resources still have finalizers, so the caller must retry
 */
export async function cleanUp(
  registry: Deps,
  definition: CustomResourceDefinition,
  strategyOf: (version: string) => Strategy | undefined,
): Promise<boolean> {
  if (!(definition.metadata?.finalizers ?? []).includes(cleanUpFinalizer)) return true;
  const now = registry.clock.now();
  const strategy = definition.spec.versions.map(({ name }) => strategyOf(name)).find((it) => it !== undefined);
  if (strategy !== undefined && await deleteAll(registry, strategy) > 0) {
    await updateCrd(registry, definition, (current) => {
      const reason = "InstanceDeletionInProgress";
      if (current.status?.conditions?.some((it) => it.reason === reason) === true) return null;
      setTerminating(current, now, { status: "True", reason, message: "CustomResource deletion is in progress" });
      return current;
    });
    return false;
  }
  await updateCrd(registry, definition, (current) => {
    const finalizers = (current.metadata?.finalizers ?? []).filter((it) => it !== cleanUpFinalizer);
    current.metadata = { ...current.metadata };
    if (finalizers.length > 0) current.metadata.finalizers = finalizers;
    else delete current.metadata.finalizers;
    const message = "removed all instances";
    setTerminating(current, now, { status: "False", reason: "InstanceDeletionCompleted", message });
    return current;
  });
  return true;
}

const deleteNow: DeleteOptions = {
  gracePeriodSeconds: undefined,
  propagationPolicy: undefined,
  uid: undefined,
  resourceVersion: undefined,
  dryRun: false,
};

/** Deletes all objects of the resource. Returns how many remain pending deletion. */
async function deleteAll(registry: Deps, strategy: Strategy): Promise<number> {
  const context = { user: loopbackUser, dryRun: false, warnings: [] };
  strategy.cache.requireReadable("");
  let remaining = 0;
  for (const { namespace, name } of strategy.cache.list("")) {
    try {
      const deleted = await remove(registry, context, strategy, namespace, name, deleteNow);
      if (deleted.kind === "object") remaining++;
    } catch (error) {
      if (!(error instanceof ApiError) || error.reason !== "NotFound") throw error;
    }
  }
  return remaining;
}

import { endpointSlices, type ResourceInfo, services } from "../../api/resources.ts";
import { omitUndefined } from "../../base/objects.ts";
import { nullIfNotFound, type RestClient, type WorkQueue } from "../../client/mod.ts";
import type { Log } from "../../platform/mod.ts";
import type { LifecycleScope } from "../context.ts";
import type { Kind, PlannedWrite } from "./core/writes.ts";
import type { ServedResources } from "./install.ts";
import * as limits from "./limits.ts";

/** Starts the work queue of one cluster. Its keys are `namespace/name`. */
export function startQueue(
  cluster: string,
  reconcile: (key: string) => Promise<void>,
  scope: LifecycleScope,
  log: Log,
): WorkQueue<string> {
  const queue = scope.queue(limits.workersPerCluster, async (key) => {
    try {
      await reconcile(key);
    } catch (error) {
      if (queue.requeues(key) === limits.failuresBeforeWarning) {
        log.warn("cannot reconcile a multi-cluster Service", { cluster, service: key, error: String(error) });
      }
      throw error;
    }
  });
  return queue;
}

export interface WriteTarget {
  readonly rest: RestClient;
  readonly resources: ServedResources;
}

/**
 * Performs the writes in order, continuing after a failure.
 * @param isCurrent a write is skipped if this returns false
 * @throws the first error
 */
export async function performWrites(
  writes: readonly PlannedWrite[],
  { rest, resources }: WriteTarget,
  isCurrent: () => boolean,
): Promise<void> {
  const infos: Record<Kind, ResourceInfo> = {
    Service: services,
    EndpointSlice: endpointSlices,
    ServiceExport: resources.exports,
    ServiceImport: resources.imports,
  };
  const errors: unknown[] = [];
  for (const write of writes) {
    if (isCurrent()) await perform(rest, infos[write.kind], write).catch((error) => errors.push(error));
  }
  if (errors.length > 0) throw errors[0];
}

async function perform(rest: RestClient, info: ResourceInfo, { verb, object }: PlannedWrite): Promise<void> {
  if (verb === "create") await rest.create(info, object);
  else if (verb === "update") await rest.update(info, object);
  else if (verb === "updateStatus") await rest.update(info, object, "status");
  else {
    const { name = "", namespace, uid } = object.metadata ?? {};
    await rest.delete(info, name, namespace, { preconditions: omitUndefined({ uid }) }).catch(nullIfNotFound);
  }
}

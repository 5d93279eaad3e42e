import type { KubeObject } from "../../api/meta.ts";
import type { Informer, RestClient } from "../../client/mod.ts";
import { describeFailure } from "../../platform/csi/mod.ts";
import { type Action, makeDecision } from "../core/action.ts";
import type { Informers } from "../informers.ts";
import * as limits from "../limits.ts";
import type { Enqueue, ReconcileContext } from "../runner.ts";
import type { Drivers } from "./drivers.ts";
import type { SnapshotInformers } from "./snapshot_kinds.ts";

export interface StorageContext extends SnapshotInformers {
  readonly informers: Informers;
  readonly client: RestClient;
  readonly drivers: Drivers;
  /** Whether this process runs on the cluster's first machine. */
  readonly runsOnFirst: boolean;
}

const volatileFields: ReadonlySet<string> = new Set(["message", "time", "resourceVersion"]);

function stableJson(object: Readonly<KubeObject>): string {
  return JSON.stringify(object, (key, value) => volatileFields.has(key) ? undefined : value);
}

/**
 * Returns `wake(informer, keysOf)`, which enqueues an object's keys when it changes. Changes to only messages and times
 * are ignored, or recording a failure would retry the driver without back-off.
 */
export function createChangeEnqueuer(enqueue: Enqueue) {
  return <T extends KubeObject>(
    informer: Pick<Informer<T>, "subscribe">,
    keysOf: (object: Readonly<T>) => readonly string[],
  ): void => {
    const changed = (object: Readonly<T>) => keysOf(object).forEach((key) => enqueue(key));
    informer.subscribe({
      added: changed,
      deleted: changed,
      updated(old, next) {
        const keys = [...keysOf(old), ...keysOf(next)];
        if (keys.length > 0 && stableJson(old) !== stableJson(next)) keys.forEach((key) => enqueue(key));
      },
    });
  };
}

/** Calls a driver and executes the resulting actions. After a failure the key is retried with back-off. */
export async function runDriverOperation(
  context: ReconcileContext,
  work: () => Promise<readonly Action[]>,
  failed: (message: string, error: unknown) => readonly Action[],
): Promise<void> {
  if (context.signal.aborted) return;
  const actions = await context.awaitDriver(work()).catch(async (error) => {
    await context.execute(makeDecision(failed(describeFailure(error), error), limits.driverRetryMaxMs));
    throw error;
  });
  await context.execute(makeDecision(actions));
}

import { errorMessage } from "../base/errors.ts";
import type { KubeObject } from "../api/meta.ts";
import { ApiError } from "../api/status.ts";
import type { Clock } from "../platform/mod.ts";
import {
  type EventRecorder,
  isAlreadyExists,
  isConflict,
  isNotFound,
  keyOf,
  referenceTo,
  type RestClient,
} from "../client/mod.ts";
import type { Action, AdoptingOwner, PendingEvent } from "./core/action.ts";
import * as limits from "./limits.ts";
import type { WatchedResource } from "./look_up.ts";
import type { PendingWrites } from "./own_writes.ts";

export interface ExecuteDeps {
  readonly client: RestClient;
  /** Returns the client that writes a resource. Defaults to `client`. */
  readonly writerOf?: (resource: string) => RestClient;
  readonly recorder: EventRecorder;
  readonly recorderOf?: (source: string) => EventRecorder;
  readonly clock: Clock;
  readonly watched: readonly WatchedResource[];
}

/** An action that failed, for controllers that show the failure in their object's status. */
export class ActionError extends Error {
  override readonly name = "ActionError";
  readonly action: Action;
  constructor(action: Action, cause: unknown) {
    super(errorMessage(cause), { cause });
    this.action = action;
  }
}

/**
 * Runs `actions` in order until `signal` aborts or one fails, which throws an {@linkcode ActionError}. Neighbouring
 * independent sequences are all tried first.
 */
export async function executeActions(
  key: string,
  actions: readonly Action[],
  writes: PendingWrites,
  deps: ExecuteDeps,
  signal: AbortSignal,
): Promise<void> {
  let isNamespaceGone = false;
  async function runSequence(sequence: readonly Action[]): Promise<void> {
    let written: KubeObject | void = undefined;
    for (const planned of sequence) {
      if (signal.aborted) return;
      const action: Action = planned.kind === "patch" && planned.followsLast && written
        ? { ...planned, object: written }
        : planned;
      try {
        written = await run(key, action, writes, deps, signal);
      } catch (error) {
        if (isNamespaceTerminating(error)) return void (isNamespaceGone = true);
        if (!isRejection(error)) markOutcomeUnknown(key, action, writes, deps);
        throw new ActionError(action, error);
      }
    }
  }
  for (const stage of stagesOf(actions)) {
    await tryAll([...Map.groupBy(stage, ({ sequence }) => sequence).values()], signal, runSequence);
    if (isNamespaceGone) return;
  }
}

/** Splits the actions wherever plain ones meet independent ones. */
function stagesOf(actions: readonly Action[]): Action[][] {
  const stages: Action[][] = [];
  for (const action of actions) {
    const last = stages.at(-1);
    if (last !== undefined && (last[0]?.sequence === undefined) === (action.sequence === undefined)) last.push(action);
    else stages.push([action]);
  }
  return stages;
}

async function run(
  key: string,
  action: Action,
  writes: PendingWrites,
  deps: ExecuteDeps,
  signal: AbortSignal,
): Promise<KubeObject | void> {
  if (action.kind === "announce") return emitEvent(deps, action.event, {});
  const client = deps.writerOf?.(action.info.resource) ?? deps.client;
  switch (action.kind) {
    case "create": {
      const created = await withEvents(action, deps, action.object, () => client.create(action.info, action.object));
      return recordWrite(created);
    }
    case "createMany":
      return await slowStart(action, signal, async (object) => {
        recordWrite(await withEvents(action, deps, object, () => client.create(action.info, object)));
      });
    case "update":
      return recordWrite(await client.update(action.info, action.object));
    case "updateStatus":
      return recordWrite(await client.update(action.info, action.object, "status"));
    case "patch": {
      if (action.adopter !== undefined) await confirmAlive(client, action.adopter);
      const { object, patch, anyVersion, subresource } = action;
      const { uid, resourceVersion, name = "", namespace } = object.metadata ?? {};
      const metadata = { ...asRecord(patch["metadata"]), uid, ...(anyVersion === true ? {} : { resourceVersion }) };
      const target = {
        name,
        ...(namespace === undefined ? {} : { namespace }),
        ...(subresource === undefined ? {} : { subresource }),
      };
      const body = { ...patch, metadata };
      return recordWrite(
        await withEvents(action, deps, object, () => client.patch(action.info, target, "merge", body)),
      );
    }
    case "delete":
      return await tryAll(action.objects, signal, async (object) => {
        const { uid = "", resourceVersion, name = "", namespace } = object.metadata ?? {};
        const { gracePeriodSeconds, propagationPolicy, sameVersion } = action;
        await withEvents(action, deps, object, async () => {
          try {
            await client.delete(action.info, name, namespace, {
              preconditions: {
                uid,
                ...(sameVersion === true && resourceVersion !== undefined ? { resourceVersion } : {}),
              },
              ...(gracePeriodSeconds === undefined ? {} : { gracePeriodSeconds }),
              ...(propagationPolicy === undefined ? {} : { propagationPolicy }),
            });
          } catch (error) {
            if (!isNotFound(error)) throw error;
          }
          return object;
        });
        const informer = informerOf(action, deps);
        if (informer !== undefined) writes.deleted(key, informer, { key: keyOf(object), uid }, deps.clock.monotonic());
      });
  }

  function recordWrite(object: KubeObject): KubeObject {
    const informer = informerOf(action, deps);
    const now = deps.clock.monotonic();
    if (informer !== undefined) writes.wrote(key, informer, object.metadata?.resourceVersion, now);
    return object;
  }
}

export function markOutcomeUnknown(key: string, action: Action, writes: PendingWrites, deps: ExecuteDeps): void {
  const informer = informerOf(action, deps);
  if (informer !== undefined) writes.markUnknown(key, informer);
}

function informerOf(action: Action, deps: ExecuteDeps): WatchedResource["informer"] | undefined {
  return action.kind === "announce"
    ? undefined
    : deps.watched.find(({ info }) => info.type === action.info.type)?.informer;
}

/** Creates in batches that double in size, so that a common failure, such as a quota, costs few calls. */
async function slowStart(
  { objects, areDistinct = false }: Action & { kind: "createMany" },
  signal: AbortSignal,
  create: (object: KubeObject) => Promise<void>,
): Promise<void> {
  const failures: unknown[] = [];
  let size = limits.slowStartInitialBatch;
  for (let at = 0; at < objects.length && !signal.aborted;) {
    const batch = objects.slice(at, at + size);
    const failed = await failuresOf(batch, create);
    failures.push(...failed);
    if (failed.length >= (areDistinct ? Math.max(2, batch.length) : 1)) break;
    at += batch.length;
    size = Math.min(2 * size, limits.maxConcurrentRequestsPerKey);
  }
  throwIfAny(failures);
}

/** Runs `work` for every item, a bounded number at a time, and only then throws one of the failures. */
export async function tryAll<T>(
  items: readonly T[],
  signal: AbortSignal,
  work: (item: T) => Promise<void>,
): Promise<void> {
  const failures: unknown[] = [];
  const size = limits.maxConcurrentRequestsPerKey;
  for (let at = 0; at < items.length && !signal.aborted; at += size) {
    failures.push(...await failuresOf(items.slice(at, at + size), work));
  }
  throwIfAny(failures);
}

async function failuresOf<T>(items: readonly T[], work: (item: T) => Promise<void>): Promise<unknown[]> {
  const outcomes = await Promise.allSettled(items.map(work));
  return outcomes.flatMap((outcome) => outcome.status === "rejected" ? [outcome.reason] : []);
}

/** A failure with an unknown outcome takes precedence. */
function throwIfAny(failures: readonly unknown[]): void {
  if (failures.length > 0) throw failures.find((error) => !isRejection(error)) ?? failures[0];
}

/** Returns whether the error proves that the write was not applied. */
function isRejection(error: unknown): boolean {
  return error instanceof ApiError && error.code < 500;
}

/**
 * Checks, bypassing the cache, that an adopting owner is not being deleted. Otherwise it could re-adopt the objects
 * that its deletion orphaned, and they would be deleted with it.
 */
async function confirmAlive(client: RestClient, { info, object }: AdoptingOwner): Promise<void> {
  const { name = "", namespace, uid } = object.metadata ?? {};
  const { metadata } = await client.get(info, name, namespace);
  if (metadata?.uid !== uid || metadata?.deletionTimestamp !== undefined) {
    throw new Error(`Cannot adopt: ${info.kind} ${keyOf(object)} has just been deleted`);
  }
}

async function withEvents(
  action: { readonly done?: PendingEvent; readonly failed?: PendingEvent },
  deps: ExecuteDeps,
  object: Readonly<KubeObject>,
  work: () => Promise<Readonly<KubeObject>>,
): Promise<KubeObject> {
  try {
    const result = await work();
    const name = result.metadata?.name ?? object.metadata?.name ?? "";
    if (action.done !== undefined) emitEvent(deps, action.done, { name });
    return result;
  } catch (error) {
    // AlreadyExists and Conflict usually mean a stale informer. Like upstream, record no event for them.
    if (
      action.failed !== undefined && !isNamespaceTerminating(error) && !isAlreadyExists(error) && !isConflict(error)
    ) {
      const text = errorMessage(error);
      emitEvent(deps, action.failed, { name: object.metadata?.name ?? "", error: text });
    }
    throw error;
  }
}

function emitEvent(deps: ExecuteDeps, event: PendingEvent, values: { name?: string; error?: string }): void {
  const message = event.message.replace(/\{(name|error)\}/g, (_, field: "name" | "error") => values[field] ?? "");
  const own = event.source === undefined ? undefined : deps.recorderOf?.(event.source);
  (own ?? deps.recorder).event(referenceTo(event.info, event.about), event.type, event.reason, message);
}

function isNamespaceTerminating(error: unknown): boolean {
  return error instanceof ApiError && error.hasCause("NamespaceTerminating");
}

function asRecord(value: unknown): Record<string, unknown> {
  return typeof value === "object" && value !== null ? value as Record<string, unknown> : {};
}

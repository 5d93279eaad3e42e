import type { KubeObject } from "../../api/meta.ts";
import { customResourceDefinitions, namespaces, pods, priorityClasses } from "../../api/resources.ts";
import { ApiError, conflict, deletedStatus, forbidden, notFound, type Status } from "../../api/status.ts";
import { formatTime } from "../../api/time.ts";
import { asRecord, getPath, items, type Json } from "../../api/json_value.ts";
import { limits } from "../limits.ts";
import { isOutOfSpace } from "../store_access.ts";
import type { CachedObject } from "../watchcache/cached.ts";
import { sideWritesForRemoval } from "./allocations.ts";
import type { ReadDeps, WriteContext, WriteResult } from "./context.ts";
import {
  type DeleteOptions,
  deletionStep,
  isReadyForRemoval,
  isWithinGrace,
  podGraceSeconds,
  policyDefaultingToOrphan,
} from "./deletion.ts";
import { list, type Page } from "./list.ts";
import type { ListOptions } from "./list_options.ts";
import { mismatchText, unmetPrecondition } from "./preconditions.ts";
import type { Selection } from "./selection.ts";
import type { Strategy } from "./strategy.ts";
import { type Modification, modifyWithRetry, type WriteIntent } from "./write.ts";
import type { WriteDeps } from "./writing.ts";

export type DeleteResult =
  /** The object still exists, or its kind returns the deleted object instead of a Status. */
  | { readonly kind: "object"; readonly written: WriteResult; readonly isGone: boolean }
  | { readonly kind: "status"; readonly status: Status };

function isSystemClass({ info }: Strategy, name: string): boolean {
  return info === priorityClasses && (name === "system-cluster-critical" || name === "system-node-critical");
}

export async function remove(
  registry: WriteDeps,
  context: WriteContext,
  strategy: Strategy,
  namespace: string,
  name: string,
  options: DeleteOptions,
): Promise<DeleteResult> {
  const effectiveContext = options.dryRun && !context.dryRun ? { ...context, dryRun: true } : context;
  const { info } = strategy;
  if (isSystemClass(strategy, name)) {
    throw forbidden(info, name, "this is a system priority class and cannot be deleted");
  }
  return await removeAdmitted(
    registry,
    effectiveContext,
    strategy,
    namespace,
    name,
    options,
    async (old, unmarked = old) => {
      const isOfCollection = context.request?.kind === "resource" && context.request.verb === "deletecollection";
      const target = { operation: "DELETE", info, subresource: "", namespace, object: null, old } as const;
      // Upstream admits each object of a collection under the request's own name and options.
      const write = isOfCollection
        ? { ...target, name: "", options: options.given ?? {} }
        : { ...target, name, options: effectiveOptions(strategy, unmarked, options) };
      await registry.admission.admit(write, effectiveContext);
      await registry.admission.review(write, effectiveContext);
    },
  );
}

/** Returns the options with what upstream's registries fill in before admission. */
function effectiveOptions({ info }: Strategy, object: KubeObject, options: DeleteOptions): Json {
  const { given = {} } = options;
  const { uid, deletionTimestamp } = object.metadata ?? {};
  if (info === namespaces || info === customResourceDefinitions) {
    return { ...given, preconditions: { ...asRecord(given["preconditions"]), uid } };
  }
  if (info !== pods || deletionTimestamp !== undefined) return given;
  return { ...given, gracePeriodSeconds: podGraceSeconds(object, options.gracePeriodSeconds) };
}

/**
 * Deletes an object. An eviction passes no `admit`, because it is admitted as the CREATE of an Eviction instead.
 * @param admit is called with each version of the object that the deletion would change. If the deletion itself has
 * marked that version, the one before it is passed too.
 */
export async function removeAdmitted(
  registry: WriteDeps,
  context: WriteContext,
  strategy: Strategy,
  namespace: string,
  name: string,
  options: DeleteOptions,
  admit?: (old: KubeObject, unmarked?: KubeObject) => Promise<void>,
): Promise<DeleteResult> {
  warnOfOrphans(context, strategy, options);
  let removed: KubeObject | null = null;
  let isMarked = false;
  const write = (mayMark: boolean) =>
    modifyWithRetry(registry, context, {
      strategy,
      namespace,
      name,
      next: async ({ object }): Promise<WriteIntent> => {
        if (object === null) throw notFound(strategy.info, name);
        checkPreconditions(strategy, object, options);
        if (!isWithinGrace(object, options)) await admit?.(object);
        const next = strategy.info === namespaces
          ? nextForNamespace(registry, object, options)
          : nextFor(registry, strategy, object, options);
        removed = next.kind === "remove" ? object : null;
        isMarked = mayMark && next.kind === "remove" && isMarkedBeforeRemoval(strategy, object);
        return isMarked && next.kind === "remove" ? { kind: "mark", object: next.object } : next;
      },
    });
  // A full store takes only deletions, so there a pod goes without being marked.
  let writeResult = await write(!context.dryRun).catch((error) =>
    isMarked && isOutOfSpace(error) ? write(false) : Promise.reject(error)
  );
  if (isMarked) {
    const admitMarked = (marked: KubeObject) => admit?.(marked, removed ?? marked);
    writeResult = await removeMarked(registry, context, { strategy, namespace, name }, admitMarked) ?? writeResult;
  }
  if (removed === null || strategy.returnsDeleted) {
    return { kind: "object", written: writeResult, isGone: removed !== null };
  }
  const uid = (removed as KubeObject).metadata?.uid ?? "";
  return { kind: "status", status: deletedStatus(strategy.info, name, uid) };
}

/**
 * Removes a pod after a write has set its grace period to 0. As upstream, these are two writes, so that watchers see the
 * grace period, also in the DELETED event. Returns null if another request has removed the pod in between.
 */
async function removeMarked(
  registry: WriteDeps,
  context: WriteContext,
  target: Omit<Modification, "next">,
  admit: (marked: KubeObject) => Promise<void> | undefined,
): Promise<WriteResult | null> {
  return await modifyWithRetry(registry, context, {
    ...target,
    async next({ object }) {
      if (object === null || !isReadyForRemoval(object)) throw notFound(pods, target.name);
      await admit(object);
      return { kind: "remove", object };
    },
  }).catch((error) => isNotFound(error) ? null : Promise.reject(error));
}

function isMarkedBeforeRemoval({ info }: Strategy, { metadata }: KubeObject): boolean {
  return info === pods && metadata?.deletionGracePeriodSeconds !== 0;
}

function isNotFound(error: unknown): boolean {
  return error instanceof ApiError && error.reason === "NotFound";
}

function warnOfOrphans({ warnings }: WriteContext, { orphans }: Strategy, options: DeleteOptions): void {
  const { warning = "" } = orphans ?? {};
  if (warning !== "" && options.propagationPolicy === undefined && !warnings.includes(warning)) warnings.push(warning);
}

function nextFor(registry: WriteDeps, strategy: Strategy, object: KubeObject, options: DeleteOptions): WriteIntent {
  strategy.prepareForDelete?.(object);
  if (strategy.orphans !== undefined) {
    options = { ...options, propagationPolicy: policyDefaultingToOrphan(object, options) };
  }
  const grace = strategy.info === pods ? podGraceSeconds(object, options.gracePeriodSeconds) : 0;
  const step = deletionStep(object, options, grace, registry.clock.now());
  switch (step.kind) {
    case "remove": {
      const last = isMarkedBeforeRemoval(strategy, object) ? removedPod(object, registry.clock.now()) : object;
      return { kind: "remove", object: last, side: sideWritesForRemoval(strategy, object) };
    }
    case "mark":
      return { kind: "put", object: step.object };
    case "pending":
      return { kind: "keep" };
  }
}

/** Marks a namespace Terminating. It is removed once its controller has emptied it and no finalizer remains. */
function nextForNamespace(registry: WriteDeps, object: KubeObject, options: DeleteOptions): WriteIntent {
  const finalizers = items(getPath(object, "spec", "finalizers"));
  const step = deletionStep(object, options, 0, registry.clock.now());
  if (finalizers.length === 0) {
    if (step.kind === "remove") return { kind: "remove", object };
    return step.kind === "mark" ? { kind: "put", object: step.object } : { kind: "keep" };
  }
  const meta = { ...(step.kind === "mark" ? step.object : object).metadata };
  if (object.metadata?.deletionTimestamp !== undefined) return { kind: "keep" };
  delete meta.deletionGracePeriodSeconds;
  const marked = { ...object, metadata: { ...meta, deletionTimestamp: formatTime(registry.clock.now()) } };
  const status = { ...(getPath(object, "status") as Record<string, unknown> | undefined), phase: "Terminating" };
  return { kind: "put", object: Object.assign({}, marked, { status }) };
}

/** Returns the pod as an immediate deletion leaves it. The deletion has replaced the finalizers that it may have had. */
function removedPod(pod: KubeObject, now: number): KubeObject {
  const meta = { ...pod.metadata, deletionTimestamp: formatTime(now), deletionGracePeriodSeconds: 0 };
  delete meta.finalizers;
  if (pod.metadata?.deletionTimestamp === undefined && meta.generation !== undefined) meta.generation++;
  return { ...pod, metadata: meta };
}

/** @throws ApiError 409 if the object's UID or resourceVersion does not match the delete preconditions */
export function checkPreconditions(strategy: Strategy, object: KubeObject, options: DeleteOptions): void {
  const mismatch = unmetPrecondition(options, object);
  if (mismatch === undefined) return;
  const { info } = strategy;
  const name = object.metadata?.name ?? "";
  if (info === namespaces) throw conflict(info, name, mismatchText(mismatch));
  const { field, wanted, actual } = mismatch;
  const why = `the ${field} in the precondition (${wanted}) does not match the ${field} in record (${actual}). ` +
    `The object might have been ${field === "UID" ? "deleted and then recreated" : "modified"}`;
  throw conflict({ group: info.group, resource: info.kind }, name, why);
}

/** Deletes each selected object individually, ignoring those already gone. Returns the deleted objects. */
export async function removeCollection(
  registry: WriteDeps & ReadDeps,
  context: WriteContext,
  strategy: Strategy,
  target: { namespace: string; selection: Selection; listOptions: ListOptions },
  options: DeleteOptions,
): Promise<Page> {
  warnOfOrphans(context, strategy, options);
  const page = await list(registry, strategy.cache, target.namespace, target.selection, target.listOptions);
  const selected = page.objects.filter(({ name }) => !isSystemClass(strategy, name));
  const objects: CachedObject[] = [];
  // Concurrent deletes share the store's fsyncs.
  for (let at = 0; at < selected.length; at += limits.collectionDeletes) {
    const outcomes = await Promise.allSettled(
      selected.slice(at, at + limits.collectionDeletes).map(async (cached) => {
        await remove(registry, context, strategy, cached.namespace, cached.name, options);
        return cached;
      }),
    );
    const errors: unknown[] = [];
    for (const outcome of outcomes) {
      if (outcome.status === "fulfilled") objects.push(outcome.value);
      else if (!isNotFound(outcome.reason)) errors.push(outcome.reason);
    }
    // The refusal of one deletion must not hide that the outcome of another is unknown.
    if (errors.length > 0) throw errors.find((error) => error instanceof ApiError && error.code === 504) ?? errors[0];
  }
  return { ...page, objects };
}

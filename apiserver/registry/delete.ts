import type { KubeObject } from "../../api/meta.ts";
import { namespaces, pods, priorityClasses } from "../../api/resources.ts";
import { ApiError, conflict, deletedStatus, forbidden, notFound, type Status } from "../../api/status.ts";
import { formatTime } from "../../api/time.ts";
import { dig, items } from "../../api/json_value.ts";
import { limits } from "../limits.ts";
import { parseCached } from "../watchcache/cached.ts";
import { sideWritesForRemoval } from "./allocations.ts";
import type { Reading, WriteContext, Writing, Written } from "./context.ts";
import { type DeleteOptions, deletionStep, orphaningPolicy, podGraceSeconds } from "./deletion.ts";
import { list } from "./list.ts";
import type { ListOptions } from "./list_options.ts";
import type { Selection } from "./selection.ts";
import type { Strategy } from "./strategy.ts";
import { modify, type Next } from "./write.ts";

export type Deleted =
  /** Still there, or the kind answers with what was deleted. */
  | { readonly kind: "object"; readonly written: Written }
  | { readonly kind: "status"; readonly status: Status };

function isSystemPriorityClass({ info }: Strategy, name: string): boolean {
  return info === priorityClasses && (name === "system-cluster-critical" || name === "system-node-critical");
}

/** DELETE of one object. */
export async function remove(
  registry: Writing,
  context: WriteContext,
  strategy: Strategy,
  namespace: string,
  name: string,
  options: DeleteOptions,
): Promise<Deleted> {
  const dry = options.dryRun && !context.dryRun ? { ...context, dryRun: true } : context;
  const { info } = strategy;
  if (isSystemPriorityClass(strategy, name)) {
    throw forbidden(info, name, "this is a system priority class and cannot be deleted");
  }
  const write = { operation: "DELETE", info, subresource: "", namespace, name, object: null, old: null } as const;
  await registry.admission.admit(write, dry);
  const { warning = "" } = strategy.orphans ?? {};
  const isTold = warning === "" || context.warnings.includes(warning);
  if (!isTold && options.propagationPolicy === undefined) context.warnings.push(warning);
  let removed: KubeObject | null = null;
  const written = await modify(registry, dry, {
    strategy,
    namespace,
    name,
    next: ({ object }): Next => {
      if (object === null) throw notFound(strategy.info, name);
      checkPreconditions(strategy, object, options);
      const next = strategy.info === namespaces
        ? nextForNamespace(registry, object, options)
        : nextFor(registry, strategy, object, options);
      removed = next.kind === "remove" ? object : null;
      return next;
    },
  });
  if (removed === null || strategy.returnsDeleted) return { kind: "object", written };
  const uid = (removed as KubeObject).metadata?.uid ?? "";
  return { kind: "status", status: deletedStatus(strategy.info, name, uid) };
}

function nextFor(registry: Writing, strategy: Strategy, object: KubeObject, options: DeleteOptions): Next {
  strategy.prepareForDelete?.(object);
  if (strategy.orphans !== undefined) options = { ...options, propagationPolicy: orphaningPolicy(object, options) };
  const grace = strategy.info === pods ? podGraceSeconds(object, options.gracePeriodSeconds) : 0;
  const step = deletionStep(object, options, grace, registry.clock.now());
  switch (step.kind) {
    case "remove":
      return { kind: "remove", object, side: sideWritesForRemoval(strategy, object) };
    case "mark":
      return { kind: "put", object: step.object };
    case "pending":
      return { kind: "keep" };
  }
}

/**
 * A namespace first becomes Terminating; its controller empties it and takes the finalizer away, and with the last one
 * it is gone.
 */
function nextForNamespace(registry: Writing, object: KubeObject, options: DeleteOptions): Next {
  const finalizers = items(dig(object, "spec", "finalizers"));
  const step = deletionStep(object, options, 0, registry.clock.now());
  if (finalizers.length === 0) {
    if (step.kind === "remove") return { kind: "remove", object };
    return step.kind === "mark" ? { kind: "put", object: step.object } : { kind: "keep" };
  }
  if (object.metadata?.deletionTimestamp !== undefined) {
    throw conflict(
      namespaces,
      object.metadata.name ?? "",
      "The system is ensuring all content is removed from this namespace.  " +
        "Upon completion, this namespace will automatically be purged by the system.",
    );
  }
  const marked = step.kind === "mark" ? step.object : markNow(object, registry.clock.now());
  const status = { ...(dig(object, "status") as Record<string, unknown> | undefined), phase: "Terminating" };
  return { kind: "put", object: Object.assign({}, marked, { status }) };
}

function markNow(object: KubeObject, now: number): KubeObject {
  const metadata = { ...object.metadata, deletionTimestamp: formatTime(now), deletionGracePeriodSeconds: 0 };
  return { ...object, metadata };
}

/** @throws ApiError 409 when it is not the object, or the version of it, that the client meant */
export function checkPreconditions(strategy: Strategy, object: KubeObject, options: DeleteOptions): void {
  const { name = "", uid = "", resourceVersion = "" } = object.metadata ?? {};
  if (options.uid !== undefined && options.uid !== uid) {
    const why = `Precondition failed: UID in precondition: ${options.uid}, UID in object meta: ${uid}`;
    throw conflict(strategy.info, name, why);
  }
  if (options.resourceVersion !== undefined && options.resourceVersion !== resourceVersion) {
    const why = `Precondition failed: ResourceVersion in precondition: ${options.resourceVersion}, ` +
      `ResourceVersion in object meta: ${resourceVersion}`;
    throw conflict(strategy.info, name, why);
  }
}

/** DELETE of a collection: each selected object by itself; what vanishes meanwhile counts as deleted. Answers what it deleted. */
export async function removeCollection(
  registry: Writing & Reading,
  context: WriteContext,
  strategy: Strategy,
  target: { namespace: string; selection: Selection; listOptions: ListOptions },
  options: DeleteOptions,
): Promise<{ revision: number; objects: KubeObject[] }> {
  const page = await list(registry, strategy.cache, target.namespace, target.selection, target.listOptions);
  const selected = page.objects.filter(({ name }) => !isSystemPriorityClass(strategy, name));
  const objects: KubeObject[] = [];
  // Many at once share the store's syncs.
  for (let at = 0; at < selected.length; at += limits.collectionDeletes) {
    const outcomes = await Promise.allSettled(
      selected.slice(at, at + limits.collectionDeletes).map(async (cached) => {
        await remove(registry, context, strategy, cached.namespace, cached.name, options);
        return parseCached(cached);
      }),
    );
    for (const outcome of outcomes) {
      if (outcome.status === "fulfilled") objects.push(outcome.value);
      else if (!(outcome.reason instanceof ApiError) || outcome.reason.reason !== "NotFound") throw outcome.reason;
    }
  }
  return { revision: page.revision, objects };
}

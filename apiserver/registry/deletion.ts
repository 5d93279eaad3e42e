import type { Pod } from "../../api/gen/types.ts";
import type { KubeObject, ObjectMeta } from "../../api/meta.ts";
import { formatTime } from "../../api/time.ts";
import { getPath, type Json, text } from "../../api/json_value.ts";

export interface DeleteOptions {
  /** If undefined, the kind's default applies. */
  readonly gracePeriodSeconds: number | undefined;
  readonly propagationPolicy: "Orphan" | "Background" | "Foreground" | undefined;
  readonly uid: string | undefined;
  readonly resourceVersion: string | undefined;
  readonly dryRun: boolean;
  /** Set for `orphanDependents: false`, for which upstream returns 202 while the object still exists. */
  readonly cascades?: boolean;
  /** The options as the client gave them, for admission. */
  readonly given?: Json;
}

const orphan = "orphan";
const foreground = "foregroundDeletion";

/** Returns the finalizers with those of the propagation policy replacing any from an earlier delete. */
function deletionFinalizers(existing: readonly string[], policy: DeleteOptions["propagationPolicy"]): string[] {
  if (policy === undefined) return [...existing];
  const others = existing.filter((it) => it !== orphan && it !== foreground);
  if (policy === "Orphan") return [...others, orphan];
  if (policy === "Foreground") return [...others, foreground];
  return others;
}

/**
 * Chooses the propagation policy for a kind that orphans by default. The client's option takes precedence, followed by
 * a finalizer from an earlier DELETE.
 * @see kubernetes apiserver pkg/registry/generic/registry/store.go shouldOrphanDependents
 */
export function policyDefaultingToOrphan(object: KubeObject, { propagationPolicy }: DeleteOptions) {
  const isDecided = (object.metadata?.finalizers ?? []).some((it) => it === orphan || it === foreground);
  return propagationPolicy ?? (isDecided ? undefined : "Orphan");
}

/** Returns `grace` or the pod's own, but 0 if it is unscheduled or finished, as upstream's CheckGracefulDelete does. */
export function podGraceSeconds(pod: KubeObject, grace: number | undefined): number {
  let seconds = grace ?? (pod as Pod).spec?.terminationGracePeriodSeconds ?? 30;
  if (text(getPath(pod, "spec", "nodeName")) === "") seconds = 0;
  const phase = getPath(pod, "status", "phase");
  if (phase === "Failed" || phase === "Succeeded") seconds = 0;
  return seconds < 0 ? 1 : seconds;
}

export type DeletionStep =
  | { readonly kind: "remove" }
  | { readonly kind: "mark"; readonly object: KubeObject }
  /** It is already being deleted, and this request changes nothing. */
  | { readonly kind: "pending" };

/** Decides a DELETE's effect, modifying nothing. @param graceSeconds 0 except for pods @param now wall-clock ms */
export function deletionStep(
  object: KubeObject,
  options: DeleteOptions,
  graceSeconds: number,
  now: number,
): DeletionStep {
  const meta: ObjectMeta = { ...object.metadata };
  const finalizers = deletionFinalizers(meta.finalizers ?? [], options.propagationPolicy);
  if (meta.deletionTimestamp !== undefined) return repeatedDeleteStep(object, meta, finalizers, options);
  if (graceSeconds === 0 && finalizers.length === 0) return { kind: "remove" };
  meta.deletionTimestamp = formatTime(now + durationMs(graceSeconds));
  meta.deletionGracePeriodSeconds = graceSeconds;
  // Deletion changes the desired state, so increment the generation unless a client set it too high to increment.
  const { generation = 0 } = meta;
  if (generation > 0 && generation < Number.MAX_SAFE_INTEGER) meta.generation = generation + 1;
  setFinalizers(meta, finalizers);
  return { kind: "mark", object: { ...object, metadata: meta } };
}

/** Handles a DELETE of a terminating object, which can change finalizers only if it shortens the grace period or has none. */
function repeatedDeleteStep(
  object: KubeObject,
  meta: ObjectMeta,
  finalizers: readonly string[],
  options: DeleteOptions,
): DeletionStep {
  const before = meta.deletionGracePeriodSeconds ?? 0;
  const asked = options.gracePeriodSeconds ?? before;
  const graceSeconds = asked < 0 ? 1 : asked;
  const shortensGrace = graceSeconds < before;
  if (isWithinGrace(object, options)) return { kind: "pending" };
  const after = shortensGrace ? graceSeconds : before;
  if (after === 0 && finalizers.length === 0) return { kind: "remove" };
  const changed = finalizers.join() !== (meta.finalizers ?? []).join();
  if (!shortensGrace && !changed) return { kind: "pending" };
  if (shortensGrace) {
    const deadline = Date.parse(meta.deletionTimestamp ?? "") - durationMs(before) + durationMs(after);
    meta.deletionTimestamp = formatTime(deadline);
    meta.deletionGracePeriodSeconds = after;
  }
  setFinalizers(meta, finalizers);
  return { kind: "mark", object: { ...object, metadata: meta } };
}

/** Converts to milliseconds. Overflowing after 292 years, as Go's Duration does, keeps the deadline a valid date. */
function durationMs(seconds: number | bigint): number {
  return Number(BigInt.asIntN(64, BigInt(seconds) * 1_000_000_000n) / 1_000_000n);
}

function setFinalizers(meta: ObjectMeta, finalizers: readonly string[]): void {
  if (finalizers.length > 0) meta.finalizers = [...finalizers];
  else delete meta.finalizers;
}

/** Returns whether a terminating object can be removed: it has no finalizers and no grace period. */
export function isReadyForRemoval(object: KubeObject): boolean {
  const meta = object.metadata ?? {};
  if (meta.deletionTimestamp === undefined || (meta.finalizers?.length ?? 0) > 0) return false;
  if (object.kind === "Namespace") {
    const specFinalizers = getPath(object, "spec", "finalizers");
    if (Array.isArray(specFinalizers) && specFinalizers.length > 0) return false;
  }
  return (meta.deletionGracePeriodSeconds ?? 0) === 0;
}

/** Returns whether a DELETE has no effect because the object's grace period is running and is not shortened. */
export function isWithinGrace({ metadata = {} }: KubeObject, { gracePeriodSeconds }: DeleteOptions): boolean {
  const before = metadata.deletionTimestamp === undefined ? 0 : metadata.deletionGracePeriodSeconds ?? 0;
  const asked = gracePeriodSeconds ?? before;
  return before > 0 && (asked < 0 ? 1 : asked) >= before;
}

import { compareStrings } from "../../api/go_text.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";

/** An Event to record. In `message`, `{name}` is replaced by the written object's name and `{error}` by the error. */
export interface PendingEvent {
  readonly info: ResourceInfo;
  readonly about: Readonly<KubeObject>;
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  /** Overrides the reporting component, where upstream uses a different one for this Event. */
  readonly source?: string;
}

export function eventsFor(
  info: ResourceInfo,
  about: Readonly<KubeObject>,
): (type: PendingEvent["type"], reason: string, message: string) => PendingEvent {
  return (type, reason, message) => ({ info, about, type, reason, message });
}

export interface AdoptingOwner {
  readonly info: ResourceInfo;
  readonly object: Readonly<KubeObject>;
}

interface WithEvents {
  readonly done?: PendingEvent;
  readonly failed?: PendingEvent;
}

/**
 * A write requested by a reconciler. The runner performs actions in order and stops at the first failure, unless they are
 * {@linkcode independent}. Each has a precondition: the resourceVersion or UID of the object that the decision was based on.
 */
export type Action = Write & { readonly sequence?: string };

type Write =
  | ({ readonly kind: "create"; readonly info: ResourceInfo; readonly object: KubeObject } & WithEvents)
  /** Creates objects in slow-start batches. A failure skips the remaining batches. */
  | ({
    readonly kind: "createMany";
    readonly info: ResourceInfo;
    readonly objects: readonly KubeObject[];
    /** One object may be refused for its name alone, so only a batch of several that all fail skips the rest. */
    readonly areDistinct?: boolean;
  } & WithEvents)
  /** A PUT of the object or its status, conditional on its resourceVersion. */
  | { readonly kind: "update" | "updateStatus"; readonly info: ResourceInfo; readonly object: KubeObject }
  /** JSON merge patch. `object`'s uid and, unless `anyVersion`, its resourceVersion are the preconditions. */
  | ({
    readonly kind: "patch";
    readonly info: ResourceInfo;
    readonly object: Readonly<KubeObject>;
    readonly patch: Readonly<Record<string, unknown>>;
    readonly subresource?: string;
    readonly anyVersion?: boolean;
    /** Use the resourceVersion returned by the previous action, which wrote the same object, as the precondition. */
    readonly followsLast?: boolean;
    /** The owner that this patch adds. The patch is applied only if that owner is not being deleted. */
    readonly adopter?: AdoptingOwner;
  } & WithEvents)
  | ({
    readonly kind: "delete";
    readonly info: ResourceInfo;
    readonly objects: readonly Readonly<KubeObject>[];
    readonly gracePeriodSeconds?: number;
    readonly propagationPolicy?: "Foreground" | "Background" | "Orphan";
    /** Also require an unchanged resourceVersion, not just the same UID. */
    readonly sameVersion?: boolean;
  } & WithEvents)
  | { readonly kind: "announce"; readonly event: PendingEvent };

export interface Decision {
  readonly actions: readonly Action[];
  /** Milliseconds until the key must be reconciled again even if nothing changes. */
  readonly requeueAfterMs?: number;
}

/**
 * Makes the actions a sequence whose failure does not hold up the sequences beside it, which run concurrently. A plain
 * action after them still waits until all have succeeded.
 * @param sequence a name that is unique within the decision, such as that of the object
 */
export function independent(sequence: string, actions: readonly Action[]): Action[] {
  return actions.map((action) => ({ ...action, sequence }));
}

/** Names the sequence of the actions on one object. */
export function sequenceOf({ metadata }: Readonly<KubeObject>): string {
  return `${metadata?.namespace}/${metadata?.name} ${metadata?.uid}`;
}

/** Returns the action that adds or removes a finalizer, or none if no change is needed. */
export function setFinalizer(
  info: ResourceInfo,
  object: Readonly<KubeObject>,
  name: string,
  wanted: boolean,
): Action[] {
  const present = object.metadata?.finalizers ?? [];
  if (present.includes(name) === wanted) return [];
  const finalizers = wanted ? [...present, name] : present.filter((each) => each !== name);
  return [{ kind: "patch", info, object, patch: { metadata: { finalizers } } }];
}

export function minDelay(a: number | undefined, b: number | undefined): number | undefined {
  if (a === undefined) return b;
  return b === undefined ? a : Math.min(a, b);
}

export function makeDecision(actions: readonly Action[], requeueAfterMs?: number): Decision {
  return requeueAfterMs === undefined ? { actions } : { actions, requeueAfterMs: Math.max(0, requeueAfterMs) };
}

/** Removes the given fields if they are 0, like Go's omitempty, so that a status compares equal when read back. */
export function omitZeroFields<T extends object>(object: T, fields: readonly (keyof T)[]): T {
  const copy = { ...object };
  for (const field of fields) if (copy[field] === 0) delete copy[field];
  return copy;
}

/** Compares by creation time and then by name, the order in which reconcilers process objects. */
export function compareByCreation(a: Readonly<KubeObject>, b: Readonly<KubeObject>): number {
  return compareStrings(a.metadata?.creationTimestamp ?? "", b.metadata?.creationTimestamp ?? "") ||
    compareStrings(a.metadata?.name ?? "", b.metadata?.name ?? "");
}

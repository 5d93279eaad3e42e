import { compareStrings } from "../../api/go_text.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { ResourceInfo } from "../../api/resources.ts";

/** An Event to record. In `message`, `{name}` stands for the written object's name and `{error}` for what failed. */
export interface PendingEvent {
  readonly info: ResourceInfo;
  readonly about: Readonly<KubeObject>;
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
  /** The component to name, where upstream has another one than the controller's for this. */
  readonly source?: string;
}

/** Makes what is announced about one object. */
export function eventsFor(
  info: ResourceInfo,
  about: Readonly<KubeObject>,
): (type: PendingEvent["type"], reason: string, message: string) => PendingEvent {
  return (type, reason, message) => ({ info, about, type, reason, message });
}

export interface Adopter {
  readonly info: ResourceInfo;
  readonly object: Readonly<KubeObject>;
}

interface Announced {
  readonly done?: PendingEvent;
  readonly failed?: PendingEvent;
}

/**
 * A write that a core asks for. The runner performs them in order, and stops at the first failure. Each carries its
 * precondition: the resourceVersion of the object it was decided on, or its UID.
 */
export type Action =
  | ({ readonly kind: "create"; readonly info: ResourceInfo; readonly object: KubeObject } & Announced)
  /** The same for many, by slow start: a failure in a batch keeps the later batches from being tried. */
  | ({ readonly kind: "createMany"; readonly info: ResourceInfo; readonly objects: readonly KubeObject[] } & Announced)
  /** PUT of the whole, or of the status; the object's resourceVersion is the precondition. */
  | { readonly kind: "update" | "updateStatus"; readonly info: ResourceInfo; readonly object: KubeObject }
  /** JSON merge patch. `object`'s uid and, unless `anyVersion`, its resourceVersion are the preconditions. */
  | ({
    readonly kind: "patch";
    readonly info: ResourceInfo;
    readonly object: Readonly<KubeObject>;
    readonly patch: Readonly<Record<string, unknown>>;
    readonly subresource?: string;
    readonly anyVersion?: boolean;
    /** The precondition is the version that the action before this one wrote, of the same object. */
    readonly followsLast?: boolean;
    /** The object that becomes the owner by this write. A further precondition is that it is not being deleted. */
    readonly adopter?: Adopter;
  } & Announced)
  | ({
    readonly kind: "delete";
    readonly info: ResourceInfo;
    readonly objects: readonly Readonly<KubeObject>[];
    readonly gracePeriodSeconds?: number;
    readonly propagationPolicy?: "Foreground" | "Background" | "Orphan";
    /** Refuse when the object changed since, not only when it is another one. */
    readonly sameVersion?: boolean;
  } & Announced)
  | { readonly kind: "announce"; readonly event: PendingEvent };

export interface Decision {
  readonly actions: readonly Action[];
  /** Milliseconds until the key must be reconciled again even if nothing changes. */
  readonly requeueAfterMs?: number;
}

/** Adds or removes a finalizer; nothing where the object is as wanted. */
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

/** The sooner of two waits. */
export function sooner(a: number | undefined, b: number | undefined): number | undefined {
  if (a === undefined) return b;
  return b === undefined ? a : Math.min(a, b);
}

/** A decision without a wait when there is none. */
export function decide(actions: readonly Action[], requeueAfterMs?: number): Decision {
  return requeueAfterMs === undefined ? { actions } : { actions, requeueAfterMs: Math.max(0, requeueAfterMs) };
}

/** `object` without the named fields that are 0: Go leaves them out, and a re-read status must equal the one written. */
export function withoutZeros<T extends object>(object: T, fields: readonly (keyof T)[]): T {
  const copy = { ...object };
  for (const field of fields) if (copy[field] === 0) delete copy[field];
  return copy;
}

/** Order of creation, then by name: the order in which cores go through objects. */
export function byCreation(a: Readonly<KubeObject>, b: Readonly<KubeObject>): number {
  return compareStrings(a.metadata?.creationTimestamp ?? "", b.metadata?.creationTimestamp ?? "") ||
    compareStrings(a.metadata?.name ?? "", b.metadata?.name ?? "");
}

import type { FieldError } from "../field_errors.ts";
import type { KubeObject } from "../meta.ts";
import type { Features } from "../versions/mod.ts";

export interface RuleContext {
  readonly features: Features;
  /** Unix time in milliseconds. */
  readonly now: number;
  /** Whether endpoints in 127.0.0.0/8 are allowed. True only if the cluster uses the loopback network. */
  readonly allowLoopbackEndpoints: boolean;
  /** The IP families that have a Service CIDR, the default one first. Defaults to IPv4 only. */
  readonly ipFamilies?: readonly string[];
}

export interface SubresourceRules {
  /** Reverts changes outside this subresource and updates the generation. */
  prepare(next: KubeObject, old: KubeObject): void;
  validate(next: KubeObject, old: KubeObject): FieldError[];
}

/**
 * Defaulting and validation for one kind. Functions that return nothing may modify `next`, but never `old`. Objects
 * have been decoded by the codec, so every field has its schema's type.
 *
 * A create runs setDefaults, prepareForCreate, (admission,) validate. An update runs setDefaults, prepareForUpdate,
 * (admission,) validateUpdate. An update of `/status` runs prepareForStatusUpdate, validateStatusUpdate.
 *
 * `T` is the decoded object's type. Rules are looked up by resource, so they always receive their own type.
 */
export interface Rules<T extends KubeObject = KubeObject> {
  setDefaults(object: T, features: Features): void;
  /** Sets server-controlled fields: the initial status, and generation 1 if the kind has generations. */
  prepareForCreate(object: T, context: RuleContext): void;
  /** Reverts changes to the status and updates the generation. */
  prepareForUpdate(next: T, old: T, context: RuleContext): void;
  /** Reverts all changes except to the status and permitted metadata. */
  prepareForStatusUpdate(next: T, old: T, context: RuleContext): void;
  /** Prepares a write to `/approval`, which only CertificateSigningRequests have. */
  prepareForApproval?(next: T, old: T, context: RuleContext): void;
  validateApproval?(next: T, old: T, context: RuleContext): FieldError[];
  /** Sub-resources, by name, that change one part of the object. */
  readonly views?: (features: Features) => Readonly<Record<string, SubresourceRules>>;
  validate(object: T, context: RuleContext): FieldError[];
  validateUpdate(next: T, old: T, context: RuleContext): FieldError[];
  validateStatusUpdate(next: T, old: T, context: RuleContext): FieldError[];
  /** Whether metadata.generation counts changes to the desired state. */
  readonly hasGeneration: boolean;
}

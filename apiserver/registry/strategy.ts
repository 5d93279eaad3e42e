import type { Features } from "../../api/versions/mod.ts";
import type { Deprecation } from "../../api/versions/apis.ts";
import type { ApplyType, ChangesByVersion } from "../../api/apply/mod.ts";
import type { Decoded, FieldValidation } from "../../api/codec/mod.ts";
import type { FieldError } from "../../api/field_errors.ts";
import type { CustomResourceSubresourceScale } from "../../api/gen/types.ts";
import type { Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { SubresourceRules } from "../../api/rules/types.ts";
import type { ResourceInfo } from "../../api/resources.ts";
import type { Printer } from "../../api/table/columns.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";

/** Receives a validation error that ratcheting downgraded to a warning because the field is unchanged. */
export type Warn = (warning: string) => void;

export interface ObjectCodec {
  /** @throws ApiError 400, 415 */
  decode(body: Uint8Array, contentType: string, validation: FieldValidation): Decoded<KubeObject>;
  /** Decodes an already parsed value, such as a patch result. @throws ApiError 400 */
  decodeValue(value: unknown, validation: FieldValidation): Decoded<KubeObject>;
  /** Replaces `decodeValue` in server-side apply of custom resources, keeping nulls for validation. */
  decodeApplied?(value: Json, stage: "config" | "result"): KubeObject;
}

/** The kind-specific behavior of the generic registry. Methods may modify `object`, but never `old`. */
export interface Strategy {
  readonly info: ResourceInfo;
  readonly cache: ResourceCache;
  readonly codec: ObjectCodec;
  readonly printer: Printer;
  /** The merge topology for server-side apply. Defaults to that of the built-in schema. */
  readonly applyType?: ApplyType;
  /** The version of Kubernetes whose fields a built-in kind has. */
  readonly schemaVersion?: Features;
  /** Whether a create or update also writes the status, although the kind has `/status`. */
  readonly writesStatus?: boolean;
  /** Drops the fields of disabled feature gates from a status update. */
  dropGatedStatus?(object: KubeObject, old: KubeObject): void;
  readonly createsOnUpdate: boolean;
  /** Whether a PUT without a resourceVersion is allowed. */
  readonly updatesUnconditionally: boolean;
  readonly returnsDeleted: boolean;
  /** Set if deletion orphans dependents by default. A non-empty `warning` is sent to the client. */
  readonly orphans?: { readonly warning: string };
  /** Paths of spec.replicas, status.replicas and the selector, for `/scale` of custom resources. */
  readonly scale?: CustomResourceSubresourceScale | undefined;
  /** Converts the object to another API version. Undefined if the resource has only one. */
  convertTo?(object: KubeObject, apiVersion: string): Promise<KubeObject>;
  /** Compares two objects in the other versions that `old`'s managers use. Set only if a webhook converts them. */
  changesElsewhere?(old: KubeObject, next: KubeObject): Promise<ChangesByVersion>;
  readonly deprecation?: Deprecation | undefined;
  warnings?(next: KubeObject, old: KubeObject | null): readonly string[];
  statusWarnings?: ((next: KubeObject) => readonly string[]) | undefined;
  /** Loads lazy dependencies of the methods below. Called before each write. */
  prepare?(): Promise<void>;
  /** A top-level field that has no owners in managedFields, since no update can change it. */
  readonly unowned?: string;
  setDefaults(object: KubeObject): void;
  /** Applies current defaults and zero values to a stored object, so they do not count as changes. */
  upgradeStored?(old: KubeObject): void;
  prepareForCreate(object: KubeObject): void;
  /** Modifies the object on its first DELETE. */
  prepareForDelete?(object: KubeObject): void;
  prepareForUpdate(object: KubeObject, old: KubeObject): void;
  /** Prepares a PUT or PATCH of `/status` by resetting all other fields to their old values. */
  prepareForStatusUpdate(object: KubeObject, old: KubeObject): void;
  /** The rules of subresources that update one part of the object, by subresource name. */
  readonly views?: Readonly<Record<string, SubresourceRules>>;
  /** Like `prepareForStatusUpdate`, for `/approval`. */
  prepareForApproval?(object: KubeObject, old: KubeObject): void;
  validateApproval?(object: KubeObject, old: KubeObject): readonly FieldError[];
  validateCreate(object: KubeObject): readonly FieldError[];
  validateUpdate(object: KubeObject, old: KubeObject, warn?: Warn): readonly FieldError[];
  validateStatusUpdate(object: KubeObject, old: KubeObject, warn?: Warn): readonly FieldError[];
}

/** Returns whether only the status subresource can write the status. */
export function protectsStatus({ info, writesStatus }: Pick<Strategy, "info" | "writesStatus">): boolean {
  return info.subresources.includes("status") && writesStatus !== true;
}

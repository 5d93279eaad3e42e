import {
  type ApplyType,
  applyTypeOf,
  type ChangesByVersion,
  decodeManagers,
  encodeManagers,
  type FieldManager,
  initialManagedFields,
  isManagedFieldsReset,
  managersAfterUpdate,
  type WriterIdentity,
} from "../../api/apply/mod.ts";
import type { Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf } from "../../api/resources.ts";
import { withGoNulls } from "../../api/nulls.ts";
import { findSchema } from "../../api/schema.ts";
import { normalizeZeros } from "../../api/zero_values.ts";
import { formatTime } from "../../api/time.ts";
import type { WriteContext } from "./context.ts";
import type { Clock } from "../../platform/mod.ts";
import { protectsStatus, type Strategy } from "./strategy.ts";

type TrackingStrategy = Pick<Strategy, "info" | "applyType" | "schemaVersion" | "unowned" | "writesStatus">;

export function applyTypeFor(strategy: TrackingStrategy): ApplyType {
  return strategy.applyType ?? applyTypeOf(strategy.info.type, strategy.schemaVersion);
}

export function writerOf(
  registry: { readonly clock: Clock },
  context: WriteContext,
  strategy: TrackingStrategy,
  subresource: string,
): WriterIdentity {
  return {
    manager: context.manager ?? "unknown",
    apiVersion: apiVersionOf(strategy.info),
    subresource,
    time: formatTime(registry.clock.now()),
  };
}

/**
 * Sets a new object's managedFields. As upstream, this runs before admission, so fields that plug-ins add have no
 * owner.
 * @param given the request body's managedFields
 */
export function initManagedFields(
  registry: { readonly clock: Clock },
  context: WriteContext,
  strategy: TrackingStrategy,
  object: KubeObject,
  given: NonNullable<KubeObject["metadata"]>["managedFields"],
): void {
  if (context.manager === undefined || isManagedFieldsReset(given)) return;
  const writer = writerOf(registry, context, strategy, "");
  const type = applyTypeFor(strategy);
  const before = decodeManagers(given) ?? [];
  // The creator does not own the status if the kind has a status subresource.
  const whole = trackable(strategy, object);
  const { status: _status, ...rest } = whole;
  const owned = protectsStatus(strategy) ? rest : whole;
  const blank = blankOf(strategy);
  if (before.length > 0) return setManagers(object, managersAfterUpdate(before, writer, blank, owned, type));
  const managedFields = initialManagedFields(writer, owned, type, blank);
  if (managedFields.length > 0) object.metadata = { ...object.metadata, managedFields };
}

/** Returns the object with the nulls that Go would serialize, minus the field that cannot be owned. */
function trackable({ info, unowned, schemaVersion }: TrackingStrategy, object: KubeObject): Json {
  const whole: Json = withGoNulls(object as Json, info.type, schemaVersion);
  return unowned === undefined ? whole : { ...whole, [unowned]: undefined };
}

const blanks = new WeakMap<TrackingStrategy, Json>();
const customBlank: Json = { metadata: {} };

/** Returns Go's zero value of a kind. Fields of a new object that match it get no owner. */
function blankOf(strategy: TrackingStrategy): Json {
  const { type } = strategy.info;
  if (findSchema(type) === undefined) return customBlank;
  let blank = blanks.get(strategy);
  if (blank === undefined) {
    normalizeZeros(blank = {}, type);
    blanks.set(strategy, blank = withGoNulls(blank, type, strategy.schemaVersion));
  }
  return blank;
}

/** Updates managedFields. Valid client entries replace the stored ones; an object with none gets none until an apply. */
export function updateManagedFields(
  registry: { readonly clock: Clock },
  context: WriteContext,
  strategy: TrackingStrategy,
  subresource: string,
  object: KubeObject,
  old: KubeObject,
  elsewhere?: ChangesByVersion,
): void {
  const meta = object.metadata ??= {};
  const givenEntries = meta.managedFields;
  if (isManagedFieldsReset(givenEntries)) {
    delete meta.managedFields;
    return;
  }
  const givenManagers = (givenEntries?.length ?? 0) > 0 ? decodeManagers(givenEntries) : null;
  if (givenManagers === null) {
    if (old.metadata?.managedFields === undefined) delete meta.managedFields;
    else meta.managedFields = old.metadata.managedFields;
  }
  const managers = givenManagers ?? decodeManagers(old.metadata?.managedFields) ?? [];
  if (managers.length === 0 || context.manager === undefined) return;
  const writer = writerOf(registry, context, strategy, subresource);
  const next = managersAfterUpdate(
    managers,
    writer,
    trackable(strategy, old),
    trackable(strategy, object),
    applyTypeFor(strategy),
    elsewhere,
  );
  if (next !== managers) setManagers(object, next);
}

export function setManagers(object: KubeObject, managers: readonly FieldManager[]): void {
  const entries = encodeManagers(managers);
  const meta = object.metadata ??= {};
  if (entries.length === 0) delete meta.managedFields;
  else meta.managedFields = entries;
}

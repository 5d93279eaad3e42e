import {
  type ApplyType,
  applyTypeOf,
  decodeManagers,
  encodeManagers,
  type FieldManager,
  isReset,
  trackNew,
  trackUpdate,
  type Writer,
} from "../../api/apply/mod.ts";
import type { Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { apiVersionOf } from "../../api/resources.ts";
import { withNulls } from "../../api/nulls.ts";
import { findSchema } from "../../api/schema.ts";
import { normalizeZeros } from "../../api/zero_values.ts";
import { formatTime } from "../../api/time.ts";
import type { WriteContext } from "./context.ts";
import type { Clock } from "../../platform/mod.ts";
import type { Strategy } from "./strategy.ts";

type Tracked = Pick<Strategy, "info" | "applyType" | "unowned">;

export function applyTypeFor(strategy: Tracked): ApplyType {
  return strategy.applyType ?? applyTypeOf(strategy.info.type);
}

export function writerOf(
  registry: { readonly clock: Clock },
  context: WriteContext,
  strategy: Tracked,
  subresource: string,
): Writer {
  return {
    manager: context.manager ?? "unknown",
    apiVersion: apiVersionOf(strategy.info),
    subresource,
    time: formatTime(registry.clock.now()),
  };
}

/**
 * Notes in metadata.managedFields who set which field of a new object. Before admission, as upstream does: what plugins
 * add belongs to no one. @param given managedFields of the request's body
 */
export function trackCreate(
  registry: { readonly clock: Clock },
  context: WriteContext,
  strategy: Tracked,
  object: KubeObject,
  given: NonNullable<KubeObject["metadata"]>["managedFields"],
): void {
  if (context.manager === undefined || isReset(given)) return;
  const writer = writerOf(registry, context, strategy, "");
  const type = applyTypeFor(strategy);
  const before = decodeManagers(given) ?? [];
  // A status with a sub-resource of its own is not its creator's.
  const whole = trackable(strategy, object);
  const { status: _status, ...rest } = whole;
  const owned = strategy.info.subresources.includes("status") ? rest : whole;
  const blank = blankOf(strategy.info.type);
  if (before.length > 0) return setManagers(object, trackUpdate(before, writer, blank, owned, type));
  const managedFields = trackNew(writer, owned, type, blank);
  if (managedFields.length > 0) object.metadata = { ...object.metadata, managedFields };
}

/** As Go writes it, without what no one can own. */
function trackable({ info, unowned }: Tracked, object: KubeObject): Json {
  const whole: Json = withNulls(object as Json, info.type);
  return unowned === undefined ? whole : { ...whole, [unowned]: undefined };
}

/** A memo of a pure function of the generated schemas. */
const blanks = new Map<string, Json>();
const customBlank: Json = { metadata: {} };

/** Go's zero value of a kind. What a new object has in common with it has no owner. */
function blankOf(type: string): Json {
  if (findSchema(type) === undefined) return customBlank;
  let blank = blanks.get(type);
  if (blank === undefined) {
    normalizeZeros(blank = {}, type);
    blanks.set(type, blank = withNulls(blank, type));
  }
  return blank;
}

/**
 * The same for a changed object. A client may hand in managedFields of its own; what it leaves out or garbles stays as
 * it was. Objects that have none are not tracked until someone applies. @param object changed in place
 */
export function trackChange(
  registry: { readonly clock: Clock },
  context: WriteContext,
  strategy: Tracked,
  subresource: string,
  object: KubeObject,
  old: KubeObject,
): void {
  const meta = object.metadata ??= {};
  const given = meta.managedFields;
  if (isReset(given)) {
    delete meta.managedFields;
    return;
  }
  const own = (given?.length ?? 0) > 0 ? decodeManagers(given) : null;
  if (own === null) {
    if (old.metadata?.managedFields === undefined) delete meta.managedFields;
    else meta.managedFields = old.metadata.managedFields;
  }
  const managers = own ?? decodeManagers(old.metadata?.managedFields) ?? [];
  if (managers.length === 0 || context.manager === undefined) return;
  const writer = writerOf(registry, context, strategy, subresource);
  const next = trackUpdate(
    managers,
    writer,
    trackable(strategy, old),
    trackable(strategy, object),
    applyTypeFor(strategy),
  );
  if (next !== managers) setManagers(object, next);
}

export function setManagers(object: KubeObject, managers: readonly FieldManager[]): void {
  const entries = encodeManagers(managers);
  const meta = object.metadata ??= {};
  if (entries.length === 0) delete meta.managedFields;
  else meta.managedFields = entries;
}

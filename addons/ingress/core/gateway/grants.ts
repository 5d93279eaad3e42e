import type { ObjectLookup } from "../plan.ts";
import type { Source } from "../rule.ts";
import type { ConditionFailure } from "./conditions.ts";
import { group, type Reference, type ReferenceGrant } from "./objects.ts";

export interface GatewayLookup extends ObjectLookup {
  grantsIn(namespace: string): readonly Readonly<ReferenceGrant>[];
}

/** Returns a target's `namespace/name` if the reference is permitted. A denial does not reveal whether it exists. */
export function resolveReference(reference: Reference, from: Source, lookup: GatewayLookup): string | ConditionFailure {
  const { namespace = from.namespace, name, kind } = reference;
  const key = `${namespace}/${name}`;
  const allows = ({ spec }: Readonly<ReferenceGrant>) =>
    spec?.from.some((it) => it.group === group && it.kind === from.kind && it.namespace === from.namespace) &&
    spec.to.some((it) => it.group === reference.group && it.kind === kind && (it.name ?? name) === name);
  if (namespace === from.namespace || lookup.grantsIn(namespace).some(allows)) return key;
  const message = `no ReferenceGrant lets ${from.kind}s of namespace ${from.namespace} refer to ${kind} "${key}"`;
  return { reason: "RefNotPermitted", message };
}

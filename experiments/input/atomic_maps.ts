/** A field manager owns a map such as `nodeSelector` as a whole, but Helm 3 and `kubectl apply` merge its keys. */
import type { FieldSet } from "../../api/apply/field_set.ts";
import { type ApplyType, compareValues } from "../../api/apply/mod.ts";
import type { KubeObject } from "../../api/meta.ts";
import { defaultRules } from "./api_rules.ts";

/** Compares two versions of an object, including the keys of their atomic maps. */
export function compareKeys(before: KubeObject, after: KubeObject): ReturnType<typeof compareValues> {
  return compareValues(before, after, withGranularMaps(defaultRules().applyTypeOf(after)));
}

function withGranularMaps(type: ApplyType): ApplyType {
  if (type.kind === "map") return { ...type, atomic: false };
  if (type.kind === "list") return { ...type, of: withGranularMaps(type.of) };
  if (type.kind !== "struct") return type;
  return {
    ...type,
    field(name) {
      const inner = type.field(name);
      return inner && withGranularMaps(inner);
    },
  };
}

/** Returns the keys together with those of the maps that contain one of them. */
export function withEnclosingMaps(keys: FieldSet, maps: FieldSet | undefined): FieldSet {
  return maps === undefined ? keys : {
    member: keys.member || maps.member,
    children: new Map(
      [...keys.children].map(([key, child]) => [key, withEnclosingMaps(child, maps.children.get(key))]),
    ),
  };
}

/** Says which kinds of objects that can refuse a new pod a cluster's dump lacks. */
import { ofKind } from "../objects/objects.ts";
import { isFromCluster } from "../objects/owners.ts";
import type { Input } from "./types.ts";

const pluralsByKind = {
  Namespace: "Namespaces",
  ResourceQuota: "ResourceQuotas",
  LimitRange: "LimitRanges",
  PriorityClass: "PriorityClasses",
};

/** A dump does not show whether it has left a kind out. An input that was listed from a cluster has gaps for that. */
export function unreadRulesOf({ objects, isListed }: Input): string | undefined {
  const all = objects.map(({ object }) => object);
  if (isListed || !isFromCluster(all)) return undefined;
  const lacking = Object.entries(pluralsByKind).flatMap(([kind, plural]) => ofKind(all, kind).length > 0 ? [] : plural);
  if (lacking.length === 0) return undefined;
  return `${new Intl.ListFormat("en-GB").format(lacking)} are not checked, since the dump has none.`;
}

/** Says which kinds of objects that can refuse a new pod a cluster's dump lacks. */
import * as resources from "../../api/resources.ts";
import type { Input } from "../input/mod.ts";
import { ofKind } from "../objects/objects.ts";
import { isFromCluster } from "../objects/owners.ts";

const refusing = [resources.namespaces, resources.resourceQuotas, resources.limitRanges, resources.priorityClasses];

/** A dump does not show whether it has left a kind out. An input that was listed from a cluster has gaps for that. */
export function unreadRulesOf({ objects, isListed }: Input): string | undefined {
  const all = objects.map(({ object }) => object);
  if (isListed || !isFromCluster(all)) return undefined;
  const lacking = refusing.filter(({ kind }) => ofKind(all, kind).length === 0).map(({ resource }) => resource);
  return lacking.length === 0 ? undefined : `Not checked, since the dump has none: ${lacking.join(", ")}.`;
}

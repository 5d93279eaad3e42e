import { equalJson } from "../../api/json_value.ts";
import type { ClusterRole } from "../../api/gen/types.ts";
import { compareStrings } from "../../api/go_text.ts";
import { matchesLabelSelector } from "../../api/labels.ts";
import { clusterRoles } from "../../api/resources.ts";
import { type Decision, makeDecision } from "./action.ts";

/**
 * Sets an aggregated ClusterRole's rules to the deduplicated rules of the roles that it selects, ordered by selector
 * and then by role name. Aggregation is transitive, so rules added to `view` reach `edit` and `admin`.
 * @param all every ClusterRole
 * @see kubernetes pkg/controller/clusterroleaggregation
 */
export function reconcileAggregation(role: Readonly<ClusterRole>, all: readonly Readonly<ClusterRole>[]): Decision {
  if (!isAggregated(role)) return makeDecision([]);
  const sorted = all.toSorted((a, b) => compareStrings(a.metadata?.name ?? "", b.metadata?.name ?? ""));
  const visited = new Set([role.metadata?.name]);
  const rules: NonNullable<ClusterRole["rules"]> = [];
  // Recurse into aggregated sources. Using their stored rules would make mutually selecting roles update forever.
  function gather({ aggregationRule }: Readonly<ClusterRole>): void {
    const sources = (aggregationRule?.clusterRoleSelectors ?? [])
      .flatMap((selector) => sorted.filter(({ metadata }) => matchesLabelSelector(selector, metadata?.labels)));
    for (const source of sources) {
      const { name } = source.metadata ?? {};
      if (visited.has(name)) continue;
      visited.add(name);
      if (isAggregated(source)) gather(source);
      else for (const rule of source.rules ?? []) if (!rules.some((known) => equalJson(known, rule))) rules.push(rule);
    }
  }
  gather(role);
  if (equalJson(rules, role.rules ?? [])) return makeDecision([]);
  return makeDecision([{ kind: "patch", info: clusterRoles, object: role, patch: { rules } }]);
}

function isAggregated({ aggregationRule, metadata }: Readonly<ClusterRole>): boolean {
  return aggregationRule !== undefined && metadata?.deletionTimestamp === undefined;
}

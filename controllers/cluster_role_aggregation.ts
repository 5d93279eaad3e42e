import { keyOf } from "../client/mod.ts";
import { reconcileAggregation } from "./core/cluster_role_aggregation.ts";
import type { Informers } from "./informers.ts";
import type { Controller } from "./runner.ts";

/** Maintains the rules of aggregated ClusterRoles, such as `view`, `edit` and `admin`. */
export function clusterRoleAggregationController({ clusterRoles }: Informers): Controller {
  const aggregated = () => clusterRoles.list().filter((role) => role.aggregationRule !== undefined).map(keyOf);
  return {
    name: "clusterrole-aggregation",
    queueName: "ClusterRoleAggregator",
    objects: clusterRoles,
    keys: aggregated,
    subscribe(enqueue) {
      // ClusterRoles are few and rarely change, so any change requeues all aggregated roles.
      const all = () => aggregated().forEach((key) => enqueue(key));
      clusterRoles.subscribe({ added: all, updated: all, deleted: all });
    },
    async sync(key, context) {
      const role = clusterRoles.get(key);
      if (role !== undefined) await context.execute(reconcileAggregation(role, clusterRoles.list()));
    },
  };
}

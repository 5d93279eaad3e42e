import type { Cause } from "../weakness.ts";
import { belowBudget } from "./below_budget.ts";
import { budgetAllowsTooMuch } from "./budget_allows_too_much.ts";
import { budgetBlocks } from "./budget_blocks.ts";
import { budgetSelectsNothing } from "./budget_selects_nothing.ts";
import { budgetsOverlap } from "./budgets_overlap.ts";
import { cannotScale } from "./cannot_scale.ts";
import { controlPlaneLost } from "./control_plane_lost.ts";
import { dataNotPersistent } from "./data_not_persistent.ts";
import { gracePeriodTooShort } from "./grace_period_too_short.ts";
import { labelNotInTemplate } from "./label_not_in_template.ts";
import { localTrafficPolicy } from "./local_traffic_policy.ts";
import { neverReplaced } from "./never_replaced.ts";
import { noBudget } from "./no_budget.ts";
import { noPreStop } from "./no_pre_stop.ts";
import { noReadinessProbe } from "./no_readiness_probe.ts";
import { noReplicaLeft } from "./no_replica_left.ts";
import { noRoom } from "./no_room.ts";
import { notJudged } from "./not_judged.ts";
import { portMatchesNothing } from "./port_matches_nothing.ts";
import { preempted } from "./preempted.ts";
import { probePortMatchesNothing } from "./probe_port_matches_nothing.ts";
import { quorumLost } from "./quorum_lost.ts";
import { quotaBlocks } from "./quota_blocks.ts";
import { replicasInOneZone } from "./replicas_in_one_zone.ts";
import { replicasOnOneNode } from "./replicas_on_one_node.ts";
import { rolloutStopsAllReplicas } from "./rollout_stops_all_replicas.ts";
import { routeMatchesNothing } from "./route_matches_nothing.ts";
import { selectorMatchesNothing } from "./selector_matches_nothing.ts";
import { singleReplica } from "./single_replica.ts";
import { slowStart } from "./slow_start.ts";
import { spreadBlocks } from "./spread_blocks.ts";
import { stepFails } from "./step_fails.ts";
import { unexplained } from "./unexplained.ts";
import { unreadyPodsPublished } from "./unready_pods_published.ts";
import { updateIncomplete } from "./update_incomplete.ts";
import { volumeBlocks } from "./volume_blocks.ts";
import { webhookBlocksItsOwnPods } from "./webhook_blocks_its_own_pods.ts";

/** Among findings of one severity, a report lists the causes in this order. */
export const causes: readonly Cause[] = [
  unexplained,
  dataNotPersistent,
  controlPlaneLost,
  slowStart,
  probePortMatchesNothing,
  selectorMatchesNothing,
  labelNotInTemplate,
  portMatchesNothing,
  routeMatchesNothing,
  webhookBlocksItsOwnPods,
  singleReplica,
  replicasOnOneNode,
  replicasInOneZone,
  preempted,
  quorumLost,
  belowBudget,
  unreadyPodsPublished,
  localTrafficPolicy,
  volumeBlocks,
  noRoom,
  rolloutStopsAllReplicas,
  noReplicaLeft,
  noBudget,
  budgetSelectsNothing,
  budgetAllowsTooMuch,
  budgetBlocks,
  budgetsOverlap,
  quotaBlocks,
  stepFails,
  updateIncomplete,
  cannotScale,
  spreadBlocks,
  neverReplaced,
  noReadinessProbe,
  gracePeriodTooShort,
  noPreStop,
  notJudged,
];

/** Finds a cause by its name, in any case and with hyphens for spaces. */
export function causeNamed(text: string): Cause | undefined {
  const plain = text.trim().toLowerCase().replaceAll("-", " ");
  return causes.find(({ name }) => name.toLowerCase() === plain);
}

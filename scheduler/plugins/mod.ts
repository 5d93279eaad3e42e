import type { Plugin } from "../core/plugin.ts";
import { Profile } from "../core/profile.ts";
import { defaultPreemption } from "./default_preemption.ts";
import { dynamicResources } from "./dynamic_resources.ts";
import { gangScheduling } from "./gang_scheduling.ts";
import { imageLocality } from "./image_locality.ts";
import { interPodAffinity } from "./inter_pod_affinity.ts";
import { nodeAffinity } from "./node_affinity.ts";
import { nodeName } from "./node_name.ts";
import { nodePorts } from "./node_ports.ts";
import { nodeResourcesBalancedAllocation } from "./node_resources_balanced_allocation.ts";
import { nodeResourcesFit } from "./node_resources_fit.ts";
import { nodeUnschedulable } from "./node_unschedulable.ts";
import { nodeVolumeLimits } from "./node_volume_limits.ts";
import { podTopologySpread } from "./pod_topology_spread.ts";
import { schedulingGates } from "./scheduling_gates.ts";
import { taintToleration } from "./taint_toleration.ts";
import { volumeBinding } from "./volume_binding.ts";
import { volumeRestrictions } from "./volume_restrictions.ts";
import { volumeZone } from "./volume_zone.ts";

/** The default plugins in upstream's order, which matters because a node reports only its first rejection. */
export const plugins: readonly Plugin[] = [
  schedulingGates,
  nodeUnschedulable,
  nodeName,
  taintToleration,
  nodeAffinity,
  nodePorts,
  nodeResourcesFit,
  volumeRestrictions,
  nodeVolumeLimits,
  volumeBinding,
  volumeZone,
  podTopologySpread(),
  interPodAffinity(),
  dynamicResources,
  defaultPreemption(),
  nodeResourcesBalancedAllocation,
  imageLocality,
  gangScheduling,
];

export const defaultProfile = new Profile(plugins);

/** The kinds of faults and their targets, the table of injected faults, and its distribution to components. */
export { volumeConditionOf } from "./disks.ts";
export { FaultFeed } from "./feed.ts";
export { namesToHeal } from "./healing.ts";
export {
  type FaultKind,
  faultKinds,
  type FaultRequest,
  type FaultVerb,
  faultVerbs,
  namespaceOption,
  parseFaultDuration,
  planFaults,
} from "./kinds.ts";
export { cutLink, describeLinks, linksBetween } from "./links.ts";
export * from "./publisher.ts";
export * from "./queries.ts";
export * from "./reachability.ts";
export type { TargetObjects, TargetSource } from "./reconciler.ts";
export { defaultGracePeriodMs, parseGracePeriod, shutdownMarginMs, shutdownPeriodsOf } from "./shutdown.ts";
export {
  addition,
  applyFaultChange,
  asFaultChange,
  asFaultTable,
  describeFaults,
  type Fault,
  type FaultChange,
  faultKeyOf,
  type FaultTable,
  isEmpty,
  isHealedBy,
  noFaults,
  type Outage,
  type PacketFault,
  terminatedNodesOf,
  terminationOwner,
  wordsKeyOf,
} from "./table.ts";
export {
  type ComponentState,
  dependsOnObjects,
  type FaultableCluster,
  isPodSelector,
  resolveTargets,
  selectableFieldsOf,
} from "./targets.ts";
export type { VolumeLoss, VolumePowerControl } from "./volume_power.ts";

/**
 * Injects network faults (cuts, delay, loss), disk faults and wrong clocks into a real process, without root. Each process holds its
 * part of the cluster's fault table and receives updates while it runs.
 */
export { type ClockCondition, ClockFaults } from "./clock.ts";
export { type DiskCondition, DiskFaults, faultyDisk } from "./disk.ts";
export { type FreezableConnection, Freezer } from "./freezer.ts";
export { faultyHttpClient } from "./http.ts";
export {
  combineConditions,
  type Link,
  type LinkCondition,
  LinkDirection,
  LinkFaults,
  type LinkFaultsConfig,
  type LinkRule,
} from "./links.ts";
export { lossyDisk } from "./lossy_disk.ts";
export { rulesMax } from "./limits.ts";
export { awaitRoundTrip, faultyByteConnection, faultyFrames, faultyStreams } from "./network.ts";

/**
 * Injects network faults (cuts, delay, loss) and disk faults into a real process, without root. Each process holds its
 * part of the cluster's fault table and receives updates while it runs.
 */
export { type DiskCondition, DiskFaults, faultyDisk } from "./disk.ts";
export { type LinkCondition, LinkFaults, type LinkFaultsConfig, type LinkRule } from "./links.ts";
export { lossyDisk } from "./lossy_disk.ts";
export { rulesMax } from "./limits.ts";
export { faultyFrames, faultyStreams } from "./network.ts";

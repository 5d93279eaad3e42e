/** A window's keys are used for this long, then checked and discarded, which bounds memory and the checker's search. */
export const windowMs = 10_000;
export const keysPerWindow = 16;
/** The checker's step limit per window. A window that exceeds it is reported as undecided. */
export const stepsPerWindow = 5_000_000;
/** The run ends if more windows than this are waiting for responses. */
export const openWindowsMax = 12;
export const calmMsMin = 500;
export const calmMsMax = 4_000;
/** How long a pause, a partition, slow links or a full disk last. */
export const faultMsMin = 300;
export const faultMsMax = 4_000;
/** The share of faults after which the next one starts without waiting for all members to recover. */
export const overlapProbability = 0.25;
export const twoKeyTxnPeriodMs = 100;
/** The interval for disarming the NOSPACE alarms of disks that are no longer full. */
export const clearAlarmPeriodMs = 1_000;
/** The store fails the liveness check if no write is acknowledged for this long. Each fault lasts only seconds. */
export const maxWriteStallMs = 60_000;
/** The compaction interval, and the number of revisions that compaction keeps. */
export const compactPeriodMs = 20_000;
export const compactKeepRevisions = 5_000;
/** The time that watches get to catch up after the run has ended and all faults are healed. */
export const drainMs = 20_000;
export const maxViolationMessages = 50;
/** The slowest watch fails when more events and acknowledged writes than this are waiting for it. */
export const maxWatchBacklog = 500_000;
export const progressPeriodMs = 15_000;

/**
 * The reasons why a process did not serve requests. `engineThreads` is CPU time of V8's background threads, which
 * compile or mark. `core` is time that the main thread waited for a core, and `running` a long stretch of its own work.
 */
export type PauseKind =
  | "minorGc"
  | "majorGc"
  | "engineThreads"
  | "core"
  | "running"
  | "disk"
  | "snapshot"
  | "compaction";

/** The end is in milliseconds since the epoch, so that the pauses of several processes can be compared. */
export type Pause = readonly [kind: PauseKind, endedAtMs: number, tookMs: number];

/** Reports a pause that has just ended. */
export type PauseReporter = (kind: PauseKind, tookMs: number) => void;

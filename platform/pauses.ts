/**
 * The reasons why a process did not serve requests. `engineThreads` is CPU time of V8's background threads, which
 * compile or mark. `core` is time that the main thread waited for a core, and `running` a long stretch of its own work.
 * `extender` is a call from the scheduler to an extender.
 */
export type PauseKind =
  | "minorGc"
  | "majorGc"
  | "engineThreads"
  | "core"
  | "running"
  | "disk"
  | "snapshot"
  | "compaction"
  | "extender";

/** The end is in milliseconds since the epoch, so that the pauses of several processes can be compared. */
export type Pause = readonly [kind: PauseKind, endedAtMs: number, tookMs: number];

/** Reports a pause that has just ended. */
export type PauseReporter = (kind: PauseKind, tookMs: number) => void;

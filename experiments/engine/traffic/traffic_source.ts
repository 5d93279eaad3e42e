import type { RequestRow, TrafficRecording } from "../recording/rows.ts";
import type { RunningProbe } from "./probe_rows.ts";

/** One item of `traffic` while it runs. Times are those of the monotonic clock. */
export interface TrafficSource {
  readonly name: string;
  /** The UID of a client pod. */
  readonly podUid?: string | undefined;
  /** The number of requests so far. */
  readonly count: number;
  /** The server that last acknowledged a write of a client pod, or "" if it named none. */
  readonly server?: string;
  /** The probes that run beside the requests. */
  readonly probes?: readonly RunningProbe[];
  /** The namespace that traffic to the API has created for itself. */
  readonly namespace?: string | undefined;
  /** Is called when a fault has taken effect. */
  noteFault?(): void;
  /** Returns the requests that have ended since the last call, and forgets them. A run leaves them for `finish`. */
  takeRows(): RequestRow[];
  /** Returns why requests have failed since that time, or null if they all succeeded and at least one was sent. */
  troubleSince(atMs: number): string | null;
  /** Sends the requests that are due now, which would otherwise wait for their batch. */
  flush?(): void;
  /** Ends the requests, and waits for those in flight. */
  stop(): Promise<void>;
  /** Returns what was recorded. It is called after the faults are healed, so that a history can be completed. */
  finish(): Promise<Omit<TrafficRecording, "name" | "kind" | "rate" | "isFailing">>;
}

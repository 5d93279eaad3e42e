/** How often a probe of a control plane asks. */
import type { TimerProfile } from "../../../cluster/model/mod.ts";

export interface ProbePace {
  /** The time between two operations. */
  readonly intervalMs: number;
  /** An operation that takes longer counts as failed. */
  readonly lateMs: number;
}

/**
 * Slower timers make longer outages and runs, for which fewer operations suffice. With `upstream`, the probes must also
 * stay well below the rate limit of Kubernetes's controllers, which is 20 requests a second.
 */
const paces: Readonly<Record<TimerProfile, { readonly request: ProbePace; readonly pod: ProbePace }>> = {
  fast: { request: { intervalMs: 20, lateMs: 100 }, pod: { intervalMs: 200, lateMs: 250 } },
  network: { request: { intervalMs: 50, lateMs: 150 }, pod: { intervalMs: 250, lateMs: 300 } },
  upstream: { request: { intervalMs: 100, lateMs: 250 }, pod: { intervalMs: 500, lateMs: 500 } },
};

/** On two cores, a process that starts or collects its garbage holds healthy requests up for nearly this long. */
const leastLiveLateMs = { request: 250, pod: 500 };

export interface PaceSetting {
  readonly profile: TimerProfile;
  readonly clock: "live" | "virtual";
}

/** Returns the pace of a probe whose operation is one request. */
export function requestPace(setting: PaceSetting): ProbePace {
  return paceOf("request", setting);
}

/** Returns the pace of a probe that waits for a pod. */
export function podPace(setting: PaceSetting): ProbePace {
  return paceOf("pod", setting);
}

function paceOf(kind: "request" | "pod", { profile, clock }: PaceSetting): ProbePace {
  const { intervalMs, lateMs } = paces[profile][kind];
  return { intervalMs, lateMs: clock === "live" ? Math.max(lateMs, leastLiveLateMs[kind]) : lateMs };
}

/** Returns the length of the shortest total outage that a probe is sure to notice. */
export function resolutionOf({ intervalMs, lateMs }: ProbePace): number {
  return intervalMs + lateMs;
}

/** Records what was observed during a step of a tour, or after a fault, and writes the summary from that. */
import type { DemoTimers, Statement } from "../../addons/dashboard/core/account.ts";
import type { WorkloadView } from "../../addons/dashboard/demo_types.ts";

export interface RequestCounts {
  readonly ok: number;
  readonly failed: number;
  /** When the first and the last of the failed requests were sent. */
  readonly failedFromMs: number;
  readonly failedUntilMs: number;
}

export const noRequests: RequestCounts = { ok: 0, failed: 0, failedFromMs: Infinity, failedUntilMs: -Infinity };

export function addCounts(a: RequestCounts, b: RequestCounts): RequestCounts {
  return {
    ok: a.ok + b.ok,
    failed: a.failed + b.failed,
    failedFromMs: Math.min(a.failedFromMs, b.failedFromMs),
    failedUntilMs: Math.max(a.failedUntilMs, b.failedUntilMs),
  };
}

export interface Interval {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** The state of the cluster at the end of an incident. */
export interface IncidentEnding {
  /** The traffic whose successes are worth a sentence. Failures always are. */
  readonly plotted: ReadonlySet<string>;
  /** When the present outage began, for each traffic whose failures have not been seen to end. */
  readonly failing: ReadonlyMap<string, number>;
  /** The traffic that has never succeeded. */
  readonly uncounted: readonly string[];
  /** It is empty if the API does not answer, since its numbers may then be outdated. */
  readonly workloads: readonly WorkloadView[];
  /** Kubernetes's own timers, if the cluster's are shorter. */
  readonly upstream: DemoTimers | undefined;
  /** Failures are set against the requests of their own time, where this knows them. */
  readonly succeededWithin?: (traffic: string, interval: Interval) => number | undefined;
}

const maxWorkloadsNamed = 3;

export class Incident {
  lastAtMs = 0;
  readonly requests = new Map<string, RequestCounts>();
  /** When the failures began, for each traffic that was still failing at the previous summary. */
  readonly earlierFailures = new Map<string, number>();
  /** The outages that have ended, by their traffic. */
  readonly outages = new Map<string, Interval[]>();
  readonly notReadyNodes = new Set<string>();
  /** The times at which a controller manager has taken over. */
  readonly takeovers: number[] = [];
  /** The time for which each Service has listed a pod on a lost node. */
  readonly lostPodMs = new Map<string, number>();
  /** Whether each pod that was created has become ready, by its UID. */
  readonly newPods = new Map<string, boolean>();
  readonly scalings = new Map<string, { readonly from: number; readonly to: number }>();
  /** The first node that the node controller found silent, and how much later it lost a pod. */
  silentNode: { readonly name: string; readonly atMs: number; readonly silenceMs: number; evictionMs?: number } | null =
    null;
  election: { readonly leader: string; readonly term: number } | null = null;

  summary(ending: IncidentEnding): Statement[] {
    const { uncounted, workloads, upstream } = ending;
    const lacking = workloads.filter(({ ready, desired }) => ready < desired);
    return [
      ...this.#ofRequests(ending),
      ...uncounted.map((name): Statement => ({ ...plain("neverAnswered", name), tone: "warn" })),
      ...[...this.lostPodMs].map(([service, ms]) => plain("listedLostPod", service, wholeSeconds(ms))),
      ...this.#ofSilentNode(upstream),
      ...this.silentNode && this.notReadyNodes.size > 1 ? [plain("moreNotReady", this.notReadyNodes.size - 1)] : [],
      ...this.#wasProlongedByTakeover() ? [plain("wasTakenOver")] : [],
      ...this.election === null ? [] : [plain("wasElected", this.election.leader, this.election.term)],
      ...[...this.scalings].map(([name, { from, to }]) => plain("wasScaled", name, from, to)),
      ...workloads.flatMap(({ name, limitedTo }) =>
        limitedTo && this.scalings.has(name) ? plain("wasLimited", name, limitedTo) : []
      ),
      ...this.#ofNewPods(),
      ...lacking.slice(0, maxWorkloadsNamed)
        .map(({ name, ready, desired }): Statement => ({ ...plain("lacksPods", name, ready, desired), tone: "warn" })),
      ...lacking.length > maxWorkloadsNamed ? [plain("moreLackPods", lacking.length - maxWorkloadsNamed)] : [],
    ];
  }

  #ofRequests({ plotted, failing, succeededWithin }: IncidentEnding): Statement[] {
    return [...this.requests].flatMap(([name, { ok, failed, failedFromMs, failedUntilMs }]): Statement[] => {
      if (failed > 0) {
        const earlierFromMs = this.earlierFailures.get(name);
        const outages = this.outages.get(name) ?? [];
        const sentWithin = (intervals: readonly Interval[]) =>
          failed + Math.min(ok, intervals.reduce((sum, each) => sum + (succeededWithin?.(name, each) ?? ok), 0));
        if (outages.length > 1 && !failing.has(name)) {
          const together = wholeSeconds(outages.reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs, 0));
          return [{
            sentence: "failedSeveralTimes",
            values: [name, failed, sentWithin(outages), outages.length, together],
            tone: "bad",
          }];
        }
        const seconds = Math.max(
          1,
          Math.ceil((failedUntilMs - (failing.get(name) ?? earlierFromMs ?? failedFromMs)) / 1_000),
        );
        const sentence = failing.has(name) ? "stillFailing" : earlierFromMs === undefined ? "someFailed" : "moreFailed";
        const sent = sentWithin([{ fromMs: failedFromMs, untilMs: failedUntilMs }]);
        return [{ sentence, values: [name, failed, sent, seconds], tone: "bad" }];
      }
      return ok > 0 && plotted.has(name) ? [{ sentence: "noneFailed", values: [name, ok], tone: "good" }] : [];
    });
  }

  #ofSilentNode(upstream: DemoTimers | undefined): Statement[] {
    if (this.silentNode === null) return [];
    const { name, silenceMs, evictionMs } = this.silentNode;
    const notReady = upstream === undefined
      ? plain("wasNotReady", name, wholeSeconds(silenceMs))
      : plain("wasNotReadyShortened", name, wholeSeconds(silenceMs), wholeSeconds(upstream.graceMs));
    if (evictionMs === undefined) return [notReady];
    const evicted = upstream === undefined
      ? plain("wasEvicted", wholeSeconds(evictionMs))
      : plain("wasEvictedShortened", wholeSeconds(evictionMs), wholeSeconds(upstream.evictionMs));
    return [notReady, evicted];
  }

  /** Whether a takeover fell into one of the waits that the summary reports. */
  #wasProlongedByTakeover(): boolean {
    if (this.silentNode === null) return false;
    const { atMs, silenceMs, evictionMs = 0 } = this.silentNode;
    return this.takeovers.some((each) => each > atMs - silenceMs && each < atMs + evictionMs);
  }

  #ofNewPods(): Statement[] {
    const ready = [...this.newPods.values()].filter((isReady) => isReady).length;
    const unready = this.newPods.size - ready;
    return [...ready > 0 ? [plain("becameReady", ready)] : [], ...unready > 0 ? [plain("neverReady", unready)] : []];
  }
}

function plain(sentence: Statement["sentence"], ...values: Statement["values"]): Statement {
  return { sentence, values, tone: "plain" };
}

/** Something that happened is never said to have taken no time. */
function wholeSeconds(ms: number): number {
  return Math.max(1, Math.round(ms / 1_000));
}

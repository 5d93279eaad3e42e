/** Samples whether an operator has a leader that can act. Its renewals of the Lease are the evidence for that. */
import { parseTime } from "../../../api/time.ts";
import type { LeaseObject } from "../../../client/mod.ts";
import type { Clock } from "../../../platform/mod.ts";
import { percentile } from "../../report/statistics.ts";
import type { LeaseTraffic } from "../experiment_file/types.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { RequestRow, Span } from "../recording/rows.ts";
import type { TrafficSource } from "./traffic_source.ts";

interface Renewal {
  readonly atMs: number;
  /** Empty if the Lease was released. */
  readonly holder: string;
  /** It differs between two leaders, even if they have one name. */
  readonly term: string;
  readonly durationMs: number;
  /** The time since the same leader's last renewal, by that leader's clock. */
  readonly sinceLastMs: number | undefined;
}

/** The run's faults so far, on the monotonic clock. */
export interface FaultTimes {
  /** When each fault began that may keep a program from acting. */
  readonly hindrancesAtMs: readonly number[];
  /** A wrong clock makes renewals late or successors early, but stops nobody. */
  readonly wrongClocks: readonly Span[];
}

const noLeader = "no leader";
/** A renewal is overdue after twice the usual time, but a busy machine can delay any by this much. */
const leastSlackMs = 500;

export function startLeaseTraffic(
  { name, namespace, target, rate }: LeaseTraffic,
  { view, clock, faults }: { view: ClusterView; clock: Clock; faults: FaultTimes },
): TrafficSource {
  const seen: Renewal[] = [];
  const startedAtMs = clock.monotonic();
  let stoppedAtMs = Infinity;
  view.leases.subscribe({
    updated(old: Readonly<LeaseObject>, { metadata, spec = {} }: Readonly<LeaseObject>) {
      if (metadata?.namespace !== namespace || metadata.name !== target || stoppedAtMs !== Infinity) return;
      const { holderIdentity: holder = "", acquireTime, renewTime, leaseDurationSeconds = 15 } = spec;
      if (renewTime === old.spec?.renewTime && holder === old.spec?.holderIdentity) return;
      const isSameTerm = holder === old.spec?.holderIdentity && acquireTime === old.spec.acquireTime;
      const sinceLastMs = (parseTime(renewTime ?? "") ?? NaN) - (parseTime(old.spec?.renewTime ?? "") ?? NaN);
      seen.push({
        atMs: clock.monotonic(),
        holder,
        term: `${holder} ${acquireTime}`,
        durationMs: leaseDurationSeconds * 1_000,
        sinceLastMs: isSameTerm && sinceLastMs > 0 ? sinceLastMs : undefined,
      });
    },
  });
  const hindranceAfter = (atMs: number) => faults.hindrancesAtMs.find((each) => each >= atMs) ?? Infinity;

  /** Returns each renewal with the time until which its holder could act, as far as the next one or the present shows. */
  function terms(nowMs: number): (Renewal & { readonly untilMs: number; readonly nextAtMs: number })[] {
    const periodMs = percentile(seen.flatMap(({ sinceLastMs }) => sinceLastMs ?? []), 50) ?? Infinity;
    const renewals = withoutWatchDelays(seen, periodMs);
    return renewals.map((renewal, i) => {
      const next = renewals[i + 1];
      const nextAtMs = next?.atMs ?? nowMs;
      return { ...renewal, nextAtMs, untilMs: actedUntil(renewal, next, { nextAtMs, periodMs }) };
    });
  }

  function actedUntil(
    { atMs, holder, term, durationMs }: Renewal,
    next: Renewal | undefined,
    { nextAtMs, periodMs }: { readonly nextAtMs: number; readonly periodMs: number },
  ): number {
    if (holder === "") return atMs;
    const faultAtMs = hindranceAfter(atMs);
    const isHindered = faultAtMs < nextAtMs;
    if (!isHindered && faults.wrongClocks.some(({ fromMs, toMs }) => fromMs < nextAtMs && toMs > atMs)) return Infinity;
    const expiryMs = atMs + durationMs;
    if (next !== undefined && next.term !== term) {
      // Without a fault, a holder acted until it released the Lease. If it did not, it was last known to act at its renewal.
      return Math.min(expiryMs, isHindered ? faultAtMs : next.holder === "" ? nextAtMs : atMs);
    }
    // A holder that cannot reach the API can do nothing, although its Lease is still valid.
    const isOverdue = nextAtMs - atMs > periodMs + Math.max(periodMs, leastSlackMs);
    return isOverdue ? Math.min(expiryMs, faultAtMs, atMs + periodMs) : expiryMs;
  }

  return {
    name,
    // The samples are derived from the timeline, at the end.
    takeRows: () => [],
    get count() {
      return (clock.monotonic() - startedAtMs) * rate / 1_000;
    },
    troubleSince(atMs) {
      const nowMs = clock.monotonic();
      const all = terms(nowMs);
      const last = all.at(-1);
      if (last === undefined) {
        return view.leases.get(`${namespace}/${target}`) ? "nobody renews it" : "there is no such Lease";
      }
      const isDoubtful = hindranceAfter(last.atMs) !== Infinity || last.untilMs <= nowMs;
      const hadGap = all.some(({ untilMs, nextAtMs }) => nextAtMs >= atMs && untilMs < nextAtMs);
      return isDoubtful || hadGap || (all[0]?.atMs ?? 0) > atMs ? noLeader : null;
    },
    stop: async () => void (stoppedAtMs = Math.min(stoppedAtMs, clock.monotonic())),
    async finish() {
      const requests: RequestRow[] = [];
      const all = terms(stoppedAtMs);
      let dueMs = all[0]?.atMs ?? startedAtMs;
      for (const { holder, untilMs, nextAtMs } of all) {
        for (; dueMs < nextAtMs; dueMs += 1_000 / rate) {
          requests.push({ dueMs, latencyMs: 0, pod: holder, error: dueMs < untilMs ? "" : noLeader });
        }
      }
      return { requests, isHeldByPod: namespace !== "kube-system" };
    },
  };
}

/** The run's own watch may hang with an apiserver, and then deliver renewals at once that were made in good time. */
function withoutWatchDelays(seen: readonly Renewal[], periodMs: number): Renewal[] {
  let latestMs = Infinity;
  return seen.toReversed().map((renewal) => {
    const atMs = Math.min(renewal.atMs, latestMs);
    latestMs = atMs - Math.min(periodMs, renewal.sinceLastMs ?? 0);
    return { ...renewal, atMs };
  }).reverse();
}

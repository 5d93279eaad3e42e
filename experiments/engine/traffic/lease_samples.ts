/** Samples whether an operator has a leader. A sample fails from the old holder's end until the next one holds the Lease. */
import type { LeaseObject } from "../../../client/mod.ts";
import type { Clock } from "../../../platform/mod.ts";
import type { LeaseTraffic } from "../experiment_file/types.ts";
import type { ClusterView } from "../observers/cluster_view.ts";
import type { RequestRow, TimelineEvent } from "../recording/rows.ts";
import type { TrafficSource } from "./traffic_source.ts";

interface Renewal {
  readonly atMs: number;
  /** Empty if the Lease was released. */
  readonly holder: string;
  /** It differs between two leaders, even if they have one name. */
  readonly term: string;
  readonly durationMs: number;
}

const noLeader = "no leader";

/** @param events the timeline so far, whose faults and steps say when a holder may have ended */
export function startLeaseTraffic(
  { name, namespace, target, rate }: LeaseTraffic,
  { view, clock, events }: { view: ClusterView; clock: Clock; events: readonly TimelineEvent[] },
): TrafficSource {
  const renewals: Renewal[] = [];
  const startedAtMs = clock.monotonic();
  let stoppedAtMs = Infinity;
  view.leases.subscribe({
    updated(old: Readonly<LeaseObject>, { metadata, spec = {} }: Readonly<LeaseObject>) {
      if (metadata?.namespace !== namespace || metadata.name !== target || stoppedAtMs !== Infinity) return;
      const { holderIdentity: holder = "", acquireTime, renewTime, leaseDurationSeconds = 15 } = spec;
      if (renewTime === old.spec?.renewTime && holder === old.spec?.holderIdentity) return;
      renewals.push({
        atMs: clock.monotonic(),
        holder,
        term: `${holder} ${acquireTime}`,
        durationMs: leaseDurationSeconds * 1_000,
      });
    },
  });
  const faultAfter = (atMs: number) => events.find((each) => each.event === "fault" && each.atMs >= atMs)?.atMs;

  /** Returns until when the holder led, as far as the next renewal shows. */
  function ledUntil({ atMs, holder, term, durationMs }: Renewal, next: Renewal | undefined): number {
    if (holder === "") return atMs;
    if (next === undefined || next.term === term) return atMs + durationMs;
    const faultAtMs = faultAfter(atMs) ?? Infinity;
    // Without a fault, a holder led until it released the Lease. If it did not, it was last known to lead at its renewal.
    return Math.min(atMs + durationMs, faultAtMs < next.atMs ? faultAtMs : next.holder === "" ? next.atMs : atMs);
  }

  return {
    name,
    // The samples are derived from the timeline, at the end.
    takeRows: () => [],
    get count() {
      return (clock.monotonic() - startedAtMs) * rate / 1_000;
    },
    troubleSince(atMs) {
      const last = renewals.at(-1);
      if (last === undefined) {
        return view.leases.get(`${namespace}/${target}`) ? "nobody renews it" : "there is no such Lease";
      }
      const isDoubtful = faultAfter(last.atMs) !== undefined || ledUntil(last, undefined) <= clock.monotonic();
      const hadGap = renewals.some((each, i) =>
        each.atMs >= atMs && ledUntil(renewals[i - 1] ?? each, each) < each.atMs
      );
      return isDoubtful || hadGap || (renewals[0]?.atMs ?? 0) > atMs ? noLeader : null;
    },
    stop: async () => void (stoppedAtMs = Math.min(stoppedAtMs, clock.monotonic())),
    async finish() {
      const requests: RequestRow[] = [];
      let dueMs = renewals[0]?.atMs ?? startedAtMs;
      for (const [i, renewal] of renewals.entries()) {
        const untilMs = ledUntil(renewal, renewals[i + 1]);
        for (; dueMs < (renewals[i + 1]?.atMs ?? stoppedAtMs); dueMs += 1_000 / rate) {
          requests.push({ dueMs, latencyMs: 0, pod: renewal.holder, error: dueMs < untilMs ? "" : noLeader });
        }
      }
      return { requests, isHeldByPod: namespace !== "kube-system" };
    },
  };
}

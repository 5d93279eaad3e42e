/** Builds the lane of each process of the control plane from the changes that a run has seen. */
import type { ProcessLane, Span } from "../recording/rows.ts";

export interface RoleChange {
  readonly atMs: number;
  readonly name: string;
  readonly role: string;
  readonly term?: number | undefined;
}

/** A fault of the run. `toMs` is infinite while it lasts, and equals `fromMs` for a kill that is restarted at once. */
export interface FaultSpan extends Span {
  /** The components that it is aimed at. */
  readonly components: readonly string[];
  /** Such as `killed`, `paused` or `partitioned`. */
  readonly what: string;
  /** The components that cannot work at all while it lasts, and the links that it cuts. */
  readonly stopped: readonly string[];
  readonly cuts: readonly { readonly from: string; readonly to: string }[];
}

export interface LaneSources {
  readonly names: readonly string[];
  /** The times of the lanes count from its start. */
  readonly run: Span;
  readonly faults: readonly FaultSpan[];
  /** The roles that the processes report themselves. */
  readonly changes: readonly RoleChange[];
  /** The roles that a Lease or the balancer gives to a process while it runs. Null takes such a role back. */
  readonly overrides: readonly (Omit<RoleChange, "role"> & { readonly role: string | null })[];
}

/** The roles of a process that is not at work. */
export const absentRoles: readonly string[] = ["down", "starting"];

export function lanesOf({ names, run, faults, changes, overrides }: LaneSources): ProcessLane[] {
  const inRun = (atMs: number) => Math.round(Math.min(Math.max(atMs, run.fromMs), run.toMs) - run.fromMs);
  const all = [
    ...changes.map((change) => ({ change, isOwn: true })),
    ...overrides.map((change) => ({ change, isOwn: false })),
  ].sort((a, b) => a.change.atMs === b.change.atMs ? 0 : a.change.atMs - b.change.atMs);
  const byName = Map.groupBy(all, ({ change }) => change.name);
  return names.map((name) => {
    const roles: { fromMs: number; toMs: number; role: string; term?: number }[] = [];
    let own: LaneSources["overrides"][number] | undefined;
    let given: typeof own;
    for (const { change, isOwn } of byName.get(name) ?? []) {
      if (isOwn) own = change;
      else given = change.role === null ? undefined : change;
      if (own === undefined) continue;
      const isAbsent = absentRoles.includes(own.role ?? "");
      // The Lease of a dead leader still names it, but the process that replaces it has won no election.
      if (isAbsent && given?.role === "leader") given = { atMs: change.atMs, name, role: "standby" };
      const { role, term } = isAbsent ? own : given ?? own;
      const last = roles.at(-1);
      if (role === null || last?.role === role && last.term === term) continue;
      if (last !== undefined) last.toMs = inRun(change.atMs);
      roles.push({ fromMs: inRun(change.atMs), toMs: inRun(Infinity), role, ...term !== undefined && { term } });
    }
    return {
      name,
      roles: roles.filter(({ fromMs, toMs }) => toMs > fromMs),
      faults: faults.filter(({ components, toMs }) => components.includes(name) && toMs >= run.fromMs)
        .map(({ fromMs, toMs, what }) => ({ fromMs: inRun(fromMs), toMs: inRun(toMs), what })),
    };
  });
}

/** Returns the periods in which the faults that last meet a condition. */
export function spansWhere(faults: readonly FaultSpan[], holds: (lasting: readonly FaultSpan[]) => boolean): Span[] {
  // A fault without a length begins before it ends, and a fault that follows another begins after that has ended.
  const edges = faults.flatMap((fault) => [
    { atMs: fault.fromMs, order: 1, fault },
    { atMs: fault.toMs, order: fault.toMs === fault.fromMs ? 2 : 0, fault },
  ]).sort((a, b) => a.atMs === b.atMs ? a.order - b.order : a.atMs - b.atMs);
  const lasting = new Set<FaultSpan>();
  const spans: Span[] = [];
  let fromMs: number | undefined;
  for (const { atMs, order, fault } of edges) {
    if (order === 1) lasting.add(fault);
    else lasting.delete(fault);
    const isMet = holds([...lasting]);
    if (isMet) fromMs ??= atMs;
    else if (fromMs !== undefined) spans.push({ fromMs, toMs: atMs });
    if (!isMet) fromMs = undefined;
  }
  return spans;
}

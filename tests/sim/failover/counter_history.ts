/**
 * Checks what clients were told about counters against the store's own order of changes. That order is the only
 * linearization that watchers would accept, so no search is needed, and values need not be unique.
 */

export interface Counter {
  /** Differs between two creations of one name. */
  readonly uid: string;
  readonly revision: number;
  readonly count: number;
}

export interface CounterChange {
  readonly name: string;
  readonly before: Counter | null;
  readonly after: Counter | null;
  readonly atMs: number;
  readonly isRestore: boolean;
}

export type CounterRequest =
  | { readonly kind: "read" | "create" | "delete" }
  /** Takes effect only if the counter is still at that revision. */
  | { readonly kind: "increment"; readonly from: Counter }
  /** Changes nothing if the counter has that count already. */
  | { readonly kind: "set"; readonly count: number };

export type CounterResponse =
  /** The counter as it was read or written, or as it was before its deletion. A deletion may give only the UID. */
  | { readonly kind: "ok"; readonly counter: Counter }
  /** `refused` promises that nothing was changed. */
  | { readonly kind: "missing" | "conflict" | "refused" | "unknown" };

export interface CounterCall {
  readonly name: string;
  readonly request: CounterRequest;
  readonly response: CounterResponse;
  readonly calledAtMs: number;
  readonly returnedAtMs: number;
}

/** Returns the first violation, or null. A call that overlaps a restore counts as one of unknown outcome. */
export function checkCounters(
  allCalls: readonly CounterCall[],
  allChanges: readonly CounterChange[],
  restoreTimesMs: readonly number[],
): string | null {
  const calls = allCalls.toSorted((a, b) => a.calledAtMs - b.calledAtMs).map((call): CounterCall =>
    restoreTimesMs.some((atMs) => call.calledAtMs <= atMs && atMs <= call.returnedAtMs)
      ? { ...call, response: { kind: "unknown" } }
      : call
  );
  for (const name of new Set([...calls, ...allChanges].map((each) => each.name))) {
    const ownCalls = calls.filter((call) => call.name === name);
    const changes = allChanges.filter((change) => change.name === name);
    const acknowledged = new Map<CounterChange, CounterCall>();
    for (const call of ownCalls) {
      const problem = checkResponse(call, changes, acknowledged);
      if (problem !== null) return `${problem}: ${JSON.stringify(call)}`;
    }
    const unexplained = findUnexplained(changes, ownCalls, acknowledged, restoreTimesMs);
    if (unexplained !== undefined) return `no request accounts for this change: ${JSON.stringify(unexplained)}`;
  }
  return null;
}

/** @param acknowledged gains the change that the call made, if it certainly made one */
function checkResponse(
  call: CounterCall,
  changes: readonly CounterChange[],
  acknowledged: Map<CounterChange, CounterCall>,
): string | null {
  const { request, response, calledAtMs, returnedAtMs } = call;
  const during = changes.filter(({ atMs }) => calledAtMs <= atMs && atMs <= returnedAtMs);
  const states = [changes.findLast(({ atMs }) => atMs < calledAtMs), ...during].map((change) => change?.after ?? null);
  const requireState = (holds: (state: Counter | null) => boolean) =>
    states.some(holds) ? null : `the response is not true of any state during the call, ${JSON.stringify(states)}`;
  switch (response.kind) {
    case "refused":
    case "unknown":
      return null;
    case "missing":
      return requireState((state) => state === null);
    case "conflict":
      return requireState((state) =>
        request.kind === "increment" ? state?.revision !== request.from.revision : state !== null
      );
  }
  const { counter } = response;
  if (request.kind === "read") return requireState((state) => isSame(state, counter));
  if (request.kind === "set") return requireState((state) => isSame(state, counter) && counter.count === request.count);
  const change = during.find((change) =>
    couldMake(request, change) &&
    (request.kind === "delete" ? change.before?.uid === counter.uid : isSame(change.after, counter))
  );
  if (change === undefined) return "the store made no such change during the call";
  const other = acknowledged.get(change);
  acknowledged.set(change, call);
  return other === undefined ? null : `one change was acknowledged twice, first to ${JSON.stringify(other)}`;
}

/** Returns a change that needs a request to have taken effect twice, or one that was refused. */
function findUnexplained(
  changes: readonly CounterChange[],
  calls: readonly CounterCall[],
  acknowledged: ReadonlyMap<CounterChange, CounterCall>,
  restoreTimesMs: readonly number[],
): CounterChange | undefined {
  // An increment fits only one change, so those are used up first.
  const unknown = calls.filter(({ response }) => response.kind === "unknown")
    .toSorted((a, b) => Number(b.request.kind === "increment") - Number(a.request.kind === "increment"));
  /** For each call, the number of restores before the change that it explains. A restore undoes that change. */
  const usedInEpoch = new Map<CounterCall, number>();
  return changes.find((change) => {
    if (change.isRestore || acknowledged.has(change)) return false;
    const fits = (call: CounterCall) => call.calledAtMs <= change.atMs && couldMake(call.request, change);
    const isSet = ({ request, response }: CounterCall) =>
      request.kind === "set" && response.kind === "ok" && isSame(change.after, response.counter);
    if (calls.some((call) => isSet(call) && fits(call))) return false;
    const epoch = restoreTimesMs.filter((atMs) => atMs <= change.atMs).length;
    const cause = unknown.find((call) => usedInEpoch.get(call) !== epoch && fits(call));
    if (cause !== undefined) usedInEpoch.set(cause, epoch);
    return cause === undefined;
  });
}

function couldMake(request: CounterRequest, { before, after, isRestore }: CounterChange): boolean {
  if (isRestore) return false;
  switch (request.kind) {
    case "read":
      return false;
    case "create":
      return before === null && after?.count === 0;
    case "delete":
      return after === null;
    case "increment":
      return before?.revision === request.from.revision && after?.count === before.count + 1;
    case "set":
      return before !== null && after?.count === request.count;
  }
}

function isSame(a: Counter | null, b: Counter): boolean {
  return a?.uid === b.uid && a.revision === b.revision && a.count === b.count;
}

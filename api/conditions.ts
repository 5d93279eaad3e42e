import { formatTime } from "./time.ts";

export interface Condition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime?: string;
}

/** A condition as a controller computes it, before it has a time. */
export interface NewCondition extends Pick<Condition, "type" | "status"> {
  readonly reason: string;
  readonly message: string;
}

interface HasConditions<C> {
  readonly status?: { readonly conditions?: readonly C[] };
}

export function findCondition<C extends Partial<Condition>>(object: HasConditions<C>, type: string): C | undefined {
  return object.status?.conditions?.find((condition) => condition.type === type);
}

export function hasCondition({ status }: HasConditions<Partial<Condition>>, type: string): boolean {
  return status?.conditions?.some((condition) => condition.type === type && condition.status === "True") === true;
}

/** Returns a condition's `lastTransitionTime`, which changes only with its status. `now` is in ms since the epoch. */
export function transitionTime(before: Omit<Condition, "type"> | undefined, status: string, now: number): string {
  return (before?.status === status ? before.lastTransitionTime : undefined) ?? formatTime(now);
}

/** Returns `before` with `updates` applied, like client-go's SetStatusCondition. The last update of a type wins. */
export function setConditions<C extends Condition>(
  before: readonly C[] | undefined,
  updates: readonly NewCondition[],
  now: number,
): (C | NewCondition & Required<Condition>)[] {
  const byType = new Map<string, C | NewCondition & Required<Condition>>(before?.map((each) => [each.type, each]));
  for (const update of updates) {
    const previous = before?.find(({ type, status }) => type === update.type && status === update.status);
    byType.set(update.type, { ...update, lastTransitionTime: transitionTime(previous, update.status, now) });
  }
  return [...byType.values()];
}

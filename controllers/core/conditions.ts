import { formatTime } from "../../api/time.ts";

export interface Verdict {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

type Stamped = Verdict & { lastTransitionTime: string };

/** `before` with the verdicts in it, of one type the last. A condition's time changes with its status alone. */
export function withVerdicts<T extends { type: string; status: string; lastTransitionTime?: string }>(
  before: readonly T[] | undefined,
  verdicts: readonly Verdict[],
  now: number,
): (T | Stamped)[] {
  const byType = new Map<string, T | Stamped>(before?.map((each) => [each.type, each]));
  for (const verdict of verdicts) {
    const known = before?.find(({ type, status }) => type === verdict.type && status === verdict.status);
    byType.set(verdict.type, { ...verdict, lastTransitionTime: known?.lastTransitionTime ?? formatTime(now) });
  }
  return [...byType.values()];
}

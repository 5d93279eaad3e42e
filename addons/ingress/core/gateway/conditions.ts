import { dig, items } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { formatTime } from "../../../../api/time.ts";

/** Why a condition does not hold; the reason is one of the specification's. */
export interface Fault {
  readonly reason: string;
  readonly message: string;
}

/** A condition without its time and generation. */
export interface ConditionValue extends Fault {
  readonly type: string;
  readonly status: "True" | "False";
}

/** A condition that holds has its type for a reason. */
export function verdict(type: string, fault: Fault | undefined): ConditionValue {
  return fault === undefined
    ? { type, status: "True", reason: type, message: "" }
    : { type, status: "False", ...fault };
}

/**
 * The conditions to write. One that has not changed keeps its time, and those of others (`example.org/Ready`) stay.
 * @param of as it was judged @param before what holds the present conditions
 */
export function stamped(
  verdicts: readonly ConditionValue[],
  of: KubeObject,
  before: unknown,
  nowMs: number,
): unknown[] {
  const old = items(dig(before, "conditions"));
  const ours = verdicts.map((each) => {
    const same = old.find((it) => dig(it, "type") === each.type && dig(it, "status") === each.status);
    const lastTransitionTime = dig(same, "lastTransitionTime") ?? formatTime(nowMs);
    return { ...each, observedGeneration: of.metadata?.generation ?? 0, lastTransitionTime };
  });
  return [...ours, ...old.filter((each) => String(dig(each, "type")).includes("/"))];
}

import { getPath, items } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { formatTime } from "../../../../api/time.ts";

/** The cause of a false condition. `reason` is a value from the Gateway API specification. */
export interface ConditionFailure {
  readonly reason: string;
  readonly message: string;
}

export interface ConditionValue extends ConditionFailure {
  readonly type: string;
  readonly status: "True" | "False";
}

/** Builds a condition that is false if there is a fault. A true condition uses its type as the reason. */
export function conditionOf(type: string, fault: ConditionFailure | undefined): ConditionValue {
  return fault === undefined
    ? { type, status: "True", reason: type, message: "" }
    : { type, status: "False", ...fault };
}

/**
 * Returns the conditions to write. Unchanged ones keep their transition time, and those of other controllers
 * (`example.org/Ready`) are preserved.
 * @param of the object that was evaluated
 * @param before the status that holds the current conditions
 */
export function stampTimeAndGeneration(
  verdicts: readonly ConditionValue[],
  of: KubeObject,
  before: unknown,
  nowMs: number,
): unknown[] {
  const old = items(getPath(before, "conditions"));
  const newConditions = verdicts.map((each) => {
    const previous = old.find((it) => getPath(it, "type") === each.type && getPath(it, "status") === each.status);
    const lastTransitionTime = getPath(previous, "lastTransitionTime") ?? formatTime(nowMs);
    return { ...each, observedGeneration: of.metadata?.generation ?? 0, lastTransitionTime };
  });
  return [...newConditions, ...old.filter((each) => String(getPath(each, "type")).includes("/"))];
}

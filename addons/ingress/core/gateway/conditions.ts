import { dig, items } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { formatTime } from "../../../../api/time.ts";

/** The cause of a false condition. `reason` is a value from the Gateway API specification. */
export interface Fault {
  readonly reason: string;
  readonly message: string;
}

/** A condition without its time and generation. */
export interface ConditionValue extends Fault {
  readonly type: string;
  readonly status: "True" | "False";
}

/** Builds a condition that is false if there is a fault. A true condition uses its type as the reason. */
export function verdict(type: string, fault: Fault | undefined): ConditionValue {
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

import { formatZonedTime } from "../../time.ts";
import type { CostBudget } from "../budget.ts";
import { CelError, Duration, Timestamp, type Value } from "../values.ts";
import { instanceArgument, stringArgument } from "./arguments.ts";
import type { CelFunction, Functions } from "./types.ts";

const dayMs = 86_400_000;
/** The cost of one time zone lookup, in evaluation steps. */
const zoneCost = 1_000;

/** Returns a Date whose UTC fields hold the local time in the zone `args[1]` (an IANA name or `+05:30`). */
function wallClock(args: readonly Value[], budget: CostBudget): Date {
  const unixMs = Number(instanceArgument(args, 0, Timestamp).nanos / 1_000_000n);
  const zone = args.length > 1 ? stringArgument(args, 1) : "";
  if (zone === "") return new Date(unixMs);
  const [, sign, hours, minutes] = /^([+-]?)(\d\d?):(\d\d?)$/.exec(zone) ?? [];
  if (sign !== undefined) {
    return new Date(unixMs + (sign === "-" ? -60_000 : 60_000) * (60 * Number(hours) + Number(minutes)));
  }
  budget.spend(zoneCost);
  try {
    return new Date(formatZonedTime(unixMs, zone).slice(0, 19) + new Date(unixMs).toISOString().slice(19));
  } catch (cause) {
    throw new CelError(`unknown time zone ${zone}`, { cause });
  }
}

/** Builds a timestamp accessor. @param unit if set, durations are accepted too and divided by this many nanoseconds */
function part(ofDate: (at: Date) => number, unit?: bigint): CelFunction {
  return (args, budget) => {
    if (unit !== undefined && args[0] instanceof Duration) return args[0].nanos / unit;
    const found = ofDate(wallClock(args, budget));
    if (Number.isNaN(found)) throw new CelError("timestamp overflow");
    return BigInt(found);
  };
}

export const timeFunctions: Functions = {
  "_.getFullYear": part((at) => at.getUTCFullYear()),
  "_.getMonth": part((at) => at.getUTCMonth()),
  "_.getDate": part((at) => at.getUTCDate()),
  "_.getDayOfMonth": part((at) => at.getUTCDate() - 1),
  "_.getDayOfWeek": part((at) => at.getUTCDay()),
  "_.getDayOfYear": part((at) => (at.getTime() - at.setUTCMonth(0, 1)) / dayMs),
  "_.getHours": part((at) => at.getUTCHours(), 3_600_000_000_000n),
  "_.getMinutes": part((at) => at.getUTCMinutes(), 60_000_000_000n),
  "_.getSeconds": part((at) => at.getUTCSeconds(), 1_000_000_000n),
  "_.getMilliseconds": part((at) => at.getUTCMilliseconds(), 1_000_000n),
};

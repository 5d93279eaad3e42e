import { parseDurationMs as read } from "../../base/values/mod.ts";

/** `"24h"`, `"1m30s"`, `"250ms"`, or a number of milliseconds. */
export type Duration = number | string;

/** Converts a duration to milliseconds. @throws RangeError if it is invalid */
export function toMilliseconds(duration: Duration): number {
  if (typeof duration === "string") return read(duration);
  if (Number.isFinite(duration) && duration >= 0) return duration;
  throw new RangeError(`Not a duration: ${duration}`);
}

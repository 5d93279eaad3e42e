import { parseInteger, tryParseQuantity } from "../../../api/quantity.ts";

/** The eviction signals, with the node condition and the resource name that each is reported under. */
export const signals = {
  "memory.available": { condition: "MemoryPressure", resource: "memory" },
  "nodefs.available": { condition: "DiskPressure", resource: "ephemeral-storage" },
  "nodefs.inodesFree": { condition: "DiskPressure", resource: "inodes" },
  "imagefs.available": { condition: "DiskPressure", resource: "ephemeral-storage" },
  "imagefs.inodesFree": { condition: "DiskPressure", resource: "inodes" },
  "pid.available": { condition: "PIDPressure", resource: "pids" },
} as const;

export type Signal = keyof typeof signals;
export type Pressure = (typeof signals)[Signal]["condition"];
export type StarvedResource = (typeof signals)[Signal]["resource"];

/** A hard eviction threshold: an absolute amount or, with `isShare`, a fraction of the capacity. */
export interface Threshold {
  readonly signal: Signal;
  readonly amount: number;
  readonly isShare: boolean;
}

export interface Observation {
  readonly available: number;
  readonly capacity: number;
}

export type Observations = ReadonlyMap<Signal, Observation>;

/** Upstream's default thresholds, which include none for PIDs. */
export const defaultThresholds =
  "memory.available<100Mi,nodefs.available<10%,nodefs.inodesFree<5%,imagefs.available<15%,imagefs.inodesFree<5%";

/** The thresholds of a simulated node. It never evicts, but 10% of its disk is not allocatable. */
export const simulatedThresholds = "nodefs.available<10%";

/**
 * Parses upstream's `--eviction-hard` syntax, such as `memory.available<100Mi,nodefs.available<10%`. 0% disables a
 * signal, and "" disables all.
 * @throws {RangeError} with a user-facing message
 */
export function parseThresholds(text: string): Threshold[] {
  const found = new Map<Signal, Threshold>();
  for (const part of text.split(",").map((each) => each.trim()).filter((each) => each !== "")) {
    const [, signal = "", value = ""] = /^([^<]+)<([^<]+)$/.exec(part) ?? [];
    if (signal === "") {
      throw new RangeError(
        `${JSON.stringify(part)} is not a valid threshold: write memory.available<100Mi or nodefs.available<5%`,
      );
    }
    if (!isSignal(signal)) {
      throw new RangeError(`unsupported eviction signal ${signal}: there are ${Object.keys(signals).join(", ")}`);
    }
    const threshold = value.endsWith("%") ? percentThreshold(signal, value) : amountOf(signal, value);
    // 0% and 100% both disable the threshold.
    if (threshold.isShare && (threshold.amount === 0 || threshold.amount === 1)) found.delete(signal);
    else found.set(signal, threshold);
  }
  return [...found.values()];
}

function isSignal(text: string): text is Signal {
  return Object.hasOwn(signals, text);
}

function percentThreshold(signal: Signal, value: string): Threshold {
  const percent = /^\d+(\.\d+)?%$/.test(value) ? Number(value.slice(0, -1)) : NaN;
  if (!(percent <= 100)) {
    throw new RangeError(`eviction percentage threshold ${signal} must be between 0% and 100%: ${value}`);
  }
  return { signal, amount: percent / 100, isShare: true };
}

function amountOf(signal: Signal, value: string): Threshold {
  const quantity = tryParseQuantity(value);
  if (quantity === undefined) {
    throw new RangeError(`eviction threshold ${signal} must be a quantity, such as 100Mi: ${value}`);
  }
  if (quantity.nanos <= 0n) throw new RangeError(`eviction threshold ${signal} must be positive: ${value}`);
  return { signal, amount: parseInteger(value), isShare: false };
}

export function thresholdAmount({ amount, isShare }: Threshold, { capacity }: Observation): number {
  return isShare ? Math.floor(capacity * amount) : amount;
}

/** Returns the thresholds that are crossed, with memory first. */
export function thresholdsMet(thresholds: readonly Threshold[], observations: Observations): Threshold[] {
  const isCrossed = (threshold: Threshold) => {
    const observation = observations.get(threshold.signal);
    return observation !== undefined && observation.available < thresholdAmount(threshold, observation);
  };
  return thresholds.filter(isCrossed)
    .toSorted((a, b) => Number(b.signal === "memory.available") - Number(a.signal === "memory.available"));
}

/**
 * Returns the node's pressure conditions. Each persists for `transitionMs` after its threshold was last crossed, to
 * prevent flapping.
 * @param seenAtMs the time at which each was last observed; updated in place
 */
export function pressuresOf(
  met: readonly Threshold[],
  seenAtMs: Map<Pressure, number>,
  now: number,
  transitionMs: number,
): Pressure[] {
  for (const { signal } of met) seenAtMs.set(signals[signal].condition, now);
  for (const [pressure, at] of seenAtMs) if (now - at >= transitionMs && at !== now) seenAtMs.delete(pressure);
  return [...seenAtMs.keys()].sort();
}

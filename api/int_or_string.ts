import type { IntOrString } from "./gen/types.ts";

/** Resolves an integer, or a percentage of `total` such as `25%`. Returns undefined for any other string. */
export function scaledValue(value: IntOrString, total: number, round: "up" | "down"): number | undefined {
  if (typeof value === "number") return value;
  const match = /^([0-9]{1,9})%$/.exec(value);
  if (match === null) return undefined;
  const share = Number(match[1]) * total / 100;
  return round === "up" ? Math.ceil(share) : Math.floor(share);
}

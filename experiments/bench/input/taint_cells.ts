/** Writes and reads the cells of a trace that hold taints and tolerations, in the notation of `kubectl taint`. */
import type { Taint, Toleration } from "../../../api/gen/types.ts";
import { ValueError } from "../../../base/values/mod.ts";

/** A toleration without a key tolerates every taint. */
const anyKey = "*";
const item = /^(\*|[\w./-]+)(?:=([\w.-]*))?(?::(NoSchedule|PreferNoSchedule|NoExecute))?$/;

export function taintsCell(taints: readonly Taint[]): string {
  return taints.map(({ key, value, effect }) => `${key}${value ? `=${value}` : ""}:${effect}`).join("|");
}

/** A toleration without `=` accepts any value, and one without an effect any effect. */
export function tolerationsCell(tolerations: readonly Toleration[]): string {
  return tolerations.map(({ key, operator = "Equal", value = "", effect }) =>
    `${key || anyKey}${operator === "Equal" && key ? `=${value}` : ""}${effect ? `:${effect}` : ""}`
  ).join("|");
}

function partsOf(cell: string, what: string): { key: string; value?: string; effect?: string }[] {
  return cell.split("|").map((text) => text.trim()).filter((text) => text !== "").map((text) => {
    const [, key, value, effect] = item.exec(text) ?? [];
    if (key === undefined) throw new ValueError(`"${text.slice(0, 60)}" is not a ${what} such as gpu=true:NoSchedule`);
    return { key, ...value !== undefined && { value }, ...effect && { effect } };
  });
}

/** @throws ValueError */
export function parseTaints(cell: string): Taint[] {
  return partsOf(cell, "taint").map((parts) => ({ effect: "NoSchedule", ...parts }));
}

/** @throws ValueError */
export function parseTolerations(cell: string): Toleration[] {
  return partsOf(cell, "toleration").map(({ key, ...parts }) => ({
    ...key !== anyKey && { key },
    operator: parts.value === undefined ? "Exists" : "Equal",
    ...parts,
  }));
}

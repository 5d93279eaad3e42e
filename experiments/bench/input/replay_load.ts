/** Computes the load of the pods that a replay submits, after flags such as `--load-factor` and `--pods`. */
import { demandOf } from "../../objects/shapes.ts";
import type { TraceTotals } from "../report/reading_types.ts";
import type { Capacity } from "./trace_totals.ts";
import type { PodList } from "./workload.ts";

/** The pods must be in the order of their arrival. If all arrive at once, there is no load over time. */
export function replayLoadOf(
  { count, podAt, arrivalAt, lifetimeAt }: PodList,
  { total }: Capacity,
): TraceTotals["load"] {
  const lastMs = arrivalAt?.(count - 1) ?? 0;
  const spanMs = lastMs - (arrivalAt?.(0) ?? 0);
  const work = { cpu: 0, memory: 0, gpuMilli: 0 };
  for (let i = 0; i < count; i++) {
    const lifetimeMs = lifetimeAt?.(i) ?? Infinity;
    const ms = lifetimeMs === Infinity ? lastMs - (arrivalAt?.(i) ?? 0) : lifetimeMs;
    const demand = demandOf(podAt(i));
    for (const name of ["cpu", "memory", "gpuMilli"] as const) work[name] += ms * demand[name];
  }
  const share = (name: keyof typeof work) => total[name] > 0 && spanMs > 0 ? work[name] / total[name] / spanMs : null;
  return { cpu: share("cpu"), memory: share("memory"), gpu: share("gpuMilli") };
}

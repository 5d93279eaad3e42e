/** Plots the share of the cluster that each user's pods hold over time. */
import type { JobTable } from "../job_table.ts";
import type { FilePlot } from "./svg_plot.ts";
import { timeUnitFor } from "./tables.ts";

/** More bands than this cannot be told apart, so the users with the least use share the last. */
const maxBands = 10;
const intervals = 100;

/** Returns a plot for each scheduler, with the mean of its runs. All have the same axes and the same order of users. */
export function sharePlots(bySchedulers: ReadonlyMap<string, readonly JobTable[]>): FilePlot[] {
  const all = [...bySchedulers.values()].flat();
  const [time, resource, words] = all.some(({ gpuTime }) => gpuTime.some(Boolean))
    ? ["gpuTime", "gpuMilli", "GPUs"] as const
    : ["cpuTime", "cpu", "CPU"] as const;
  const use = new Map<string, number>();
  for (const table of all) {
    table.log.users.forEach((user, job) => use.set(user, (use.get(user) ?? 0) + (table[time][job] ?? 0)));
  }
  if (use.size < 2 || !use.values().some(Boolean)) return [];
  const named = [...use].sort((a, b) => b[1] - a[1]).slice(0, use.size > maxBands ? maxBands - 1 : maxBands);
  const bands = new Map(named.map(([user], band) => [user, band]));
  const names = [
    ...named.map(([user]) => user || "(none)"),
    ...use.size > maxBands ? [`${use.size - named.length} others`] : [],
  ];
  const stepMs = Math.max(...all.map(({ endMs }) => endMs)) / intervals;
  const [unit, unitMs] = timeUnitFor(stepMs * intervals);

  function percentsOf(tables: readonly JobTable[]): Float64Array {
    const percents = new Float64Array(names.length * intervals);
    for (const { log, stays, endMs, capacity } of tables) {
      for (let row = log.firstRow; row < stays.boundMs.length; row++) {
        const endedMs = stays.endedMs[row] ?? NaN;
        const from = (stays.boundMs[row] ?? NaN) / stepMs;
        const to = (Number.isNaN(endedMs) ? endMs : endedMs) / stepMs;
        if (!(to > from)) continue;
        const request = resource === "cpu" ? log.cpuOfPod(row) : log.gpuMilliOfPod(row);
        const percent = 100 * request / capacity[resource] / tables.length;
        const user = log.users[log.jobOf(row)] ?? "";
        const offset = (bands.get(user) ?? named.length) * intervals;
        for (let i = Math.floor(from); i < Math.min(to, intervals); i++) {
          percents[offset + i] = (percents[offset + i] ?? 0) + percent * (Math.min(to, i + 1) - Math.max(from, i));
        }
      }
    }
    return percents;
  }

  return Array.from(bySchedulers, ([scheduler, tables], place) => {
    const percents = percentsOf(tables);
    const pointsOf = (band: number) =>
      Array.from(
        { length: intervals + 1 },
        (_, i) => [i * stepMs / unitMs, percents[band * intervals + Math.min(i, intervals - 1)] ?? 0] as const,
      );
    return {
      id: `shares-${place + 1}`,
      title: `Each user's share over time, under ${scheduler}`,
      isStacked: true,
      x: { label: `time under ${scheduler}`, unit },
      y: { label: `share of the ${words}`, unit: "%" },
      series: names.map((name, band) => ({ name, points: pointsOf(band) })),
    };
  });
}

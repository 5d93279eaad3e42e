import { percentile } from "../../experiments/report/statistics.ts";
import { formatResultTable as tableOfFigures } from "../apiserver/run.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { round } from "../store/compare.ts";
import { benchDns } from "./dns.ts";
import { benchPolicies, benchServices } from "./proxies.ts";
import type { NetworkInput, RecordFigure } from "./types.ts";

export interface NetworkResult {
  readonly benchmark: "network";
  readonly input: NetworkInput;
  readonly machine: Machine;
  readonly figures: readonly { readonly what: string; readonly unit: string; readonly runs: number[] }[];
}

/** Runs the network benchmarks, which need their own network namespace. METHOD.md explains each figure. */
export async function benchNetwork(input: NetworkInput, log: (line: string) => void): Promise<NetworkResult> {
  const machine = await describeMachine();
  const figures = new Map<string, NetworkResult["figures"][number]>();
  const recordFigure: RecordFigure = (what, unit, value) => {
    if (value !== null) figures.getOrInsert(what, { what, unit, runs: [] }).runs.push(value);
  };
  // DNS runs first, because its server is in this process and must not pay for the other steps' garbage.
  if (input.steps.includes("dns")) await benchDns(input, recordFigure, log);
  let slice = 64;
  for (let run = 0; run < input.runs; run++) {
    if (input.steps.includes("services")) {
      for (const plane of ["nft", "userspace"] as const) await benchServices(plane, slice++, input, recordFigure);
    }
    if (input.steps.includes("policies")) await benchPolicies(slice++, input, recordFigure);
  }
  return { benchmark: "network", input, machine, figures: [...figures.values()] };
}

export function tableOf({ figures, machine }: NetworkResult): string {
  const rows = figures.map(({ runs, ...figure }) => ({
    ...figure,
    value: percentile(runs, 50) ?? NaN,
    goal: `${round(Math.min(...runs))} to ${round(Math.max(...runs))}`,
  }));
  return tableOfFigures({ figures: rows, machine });
}

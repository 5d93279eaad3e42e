/**
 * Runs an experiment in the abridged simulation, with the full one as its oracle.
 *
 * Kubernetes has races, such as that of two rollouts for a node, and the full simulation decides them by the delay of
 * single messages. So if the two disagree, the full one runs again with other delays and back-offs. A difference is put
 * down to a race only if these runs differ in the same kind of event, and the verdicts must still be those of one of them.
 */
import { isDeepStrictEqual } from "node:util";
import { ParsedObjects } from "../../../apiserver/abridged/parsed_objects.ts";
import { prng } from "../../../base/prng.ts";
import type { ExperimentReport } from "../../../experiments/engine/analysis/report.ts";
import type { Experiment } from "../../../experiments/engine/experiment_file/types.ts";
import { runPipeline } from "../../../experiments/engine/pipeline.ts";
import { ProcessLifetime } from "../../../platform/sim/life.ts";
import { Links } from "../../../platform/sim/links.ts";
import { replace } from "../planted_fault.ts";
import { differencesOf, verdictsOf } from "./compare.ts";

export interface OracleResult {
  /** With `full only`, no run of the file can be abridged, so there is nothing to compare. */
  readonly outcome: "full only" | "agrees" | "race" | "disagrees";
  /** The differences from the full simulation of the same seed. */
  readonly differences: readonly string[];
}

/** The factors by which the further full runs change the delay of a message, on average. */
const delayScales = [0.1, 3, 0.5, 6, 1, 0.25, 2, 10, 0.05, 4, 0.75, 1.5];
/** The components have drawn the phases of their timers by then. */
const startedMs = 5_000;

export function simulate(experiment: Experiment, fullSimulation: boolean): Promise<ExperimentReport> {
  return runPipeline(experiment, { virtual: true, fullSimulation }, () => Promise.reject(new Error("No images")));
}

export async function askOracle(experiment: Experiment): Promise<OracleResult> {
  const abridged = await simulateWithFrozenObjects(experiment);
  if (abridged.runs.every(({ setup }) => setup.simulation === "full")) return { outcome: "full only", differences: [] };
  const full = await simulate(experiment, true);
  const found = differencesOf(abridged, full);
  const differences = found.map(({ text }) => text);
  if (found.length === 0) return { outcome: "agrees", differences };
  const unexplained = new Set(found.map(({ kind }) => kind));
  for (const [seed, scale] of delayScales.entries()) {
    const other = await simulatePerturbed(experiment, seed, scale);
    if (differencesOf(abridged, other).length === 0) return { outcome: "race", differences };
    for (const { kind } of differencesOf(other, full)) if (kind !== "verdicts") unexplained.delete(kind);
    if (isDeepStrictEqual(verdictsOf(abridged), verdictsOf(other))) unexplained.delete("verdicts");
    if (unexplained.size === 0) return { outcome: "race", differences };
  }
  return { outcome: "disagrees", differences };
}

/** The components of an abridged simulation share objects, so one that modifies them must fail here. */
async function simulateWithFrozenObjects(experiment: Experiment): Promise<ExperimentReport> {
  const { of } = ParsedObjects.prototype;
  using _frozen = replace(ParsedObjects.prototype, "of", function (this: ParsedObjects, source) {
    return deepFreeze(of.call(this, source));
  });
  return await simulate(experiment, false);
}

function deepFreeze<T>(value: T): T {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;
  for (const inner of Object.values(value)) deepFreeze(inner);
  return Object.freeze(value);
}

/** Runs the full simulation with other delays of messages, and other random back-offs. */
async function simulatePerturbed(experiment: Experiment, seed: number, scale: number): Promise<ExperimentReport> {
  const random = prng(seed);
  const { delay } = Links.prototype;
  const { schedule } = ProcessLifetime.prototype;
  using _delays = replace(Links.prototype, "delay", function (this: Links, from, to) {
    return delay.call(this, from, to) * 2 * scale * random.next();
  });
  using _backOffs = replace(ProcessLifetime.prototype, "schedule", function (this: ProcessLifetime, ...task) {
    if (this.nowMs > startedMs && random.int(2) === 0) this.random.next();
    return schedule.apply(this, task);
  });
  return await simulate(experiment, true);
}

/** Chooses the operations that a plot shows as dots. */
import { requestErrors, type RequestRow } from "../recording/rows.ts";

/** Operations as two lists of the same length, which take less room in JSON than a list of pairs. */
export interface Dots {
  readonly dueMs: readonly number[];
  readonly latencyMs: readonly number[];
}

export interface OperationDots {
  /** The operations that succeeded, however late, and those that did not. */
  readonly done: Dots;
  readonly failed: Dots;
}

const dotsMax = 1_000;

export function dotsOf(requests: readonly RequestRow[]): OperationDots {
  const isDone = ({ error }: RequestRow) => error === "" || error === requestErrors.late;
  return { done: thinned(requests.filter(isDone)), failed: thinned(requests.filter((row) => !isDone(row))) };
}

/** Thins many operations out to the slowest and the fastest of each group of neighbours, so that no peak is lost. */
function thinned(rows: readonly RequestRow[]): Dots {
  const size = rows.length <= dotsMax ? 1 : Math.ceil(2 * rows.length / dotsMax);
  const kept = [];
  for (let i = 0; i < rows.length; i += size) {
    const group = rows.slice(i, i + size).sort((a, b) => a.latencyMs - b.latencyMs);
    kept.push(...group.filter((_, place) => place === 0 || place === group.length - 1));
  }
  kept.sort((a, b) => a.dueMs - b.dueMs);
  return {
    dueMs: kept.map(({ dueMs }) => Math.round(dueMs)),
    latencyMs: kept.map(({ latencyMs }) => Number(latencyMs.toPrecision(3))),
  };
}

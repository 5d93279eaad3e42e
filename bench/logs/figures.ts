import { percentile } from "../../experiments/report/statistics.ts";

/** Collects samples by figure name, in the order in which each figure was first measured. */
export class Figures {
  readonly #all = new Map<string, { unit: string; samples: number[] }>();

  add(what: string, unit: string, sample: number): void {
    this.#all.getOrInsert(what, { unit, samples: [] }).samples.push(Number(sample.toPrecision(3)));
  }

  async time<T>(what: string, work: () => Promise<T>): Promise<T> {
    const startedAt = performance.now();
    const result = await work();
    this.add(what, "ms", performance.now() - startedAt);
    return result;
  }

  rows() {
    return [...this.#all].map(([what, { unit, samples }]) => {
      const at = (percent: number) => percentile(samples, percent);
      return { what, unit, median: at(50), p95: at(95), least: at(0), most: at(100), samples: samples.length };
    });
  }
}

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
      const sorted = samples.toSorted((a, b) => a - b);
      const at = (part: number) => sorted[Math.ceil(part * sorted.length) - 1];
      return { what, unit, median: at(0.5), p95: at(0.95), least: sorted[0], most: at(1), samples: sorted.length };
    });
  }
}

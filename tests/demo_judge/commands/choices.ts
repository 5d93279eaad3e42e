import { must } from "../../../base/assert.ts";
import { type Prng, prng } from "../../../base/prng.ts";

/** The seeded choices from which commands and objects are generated. */
export class Choices {
  readonly #random: Prng;

  constructor(seed: number) {
    this.#random = prng(seed);
  }

  chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  one<T>(options: readonly T[]): T {
    return must(options[this.#random.int(options.length)], "an option");
  }

  some<T>(options: readonly T[]): T[] {
    return options.filter(() => this.chance(0.4));
  }

  /** Returns an object with some of the fields. */
  fields(all: object): object {
    return Object.fromEntries(this.some(Object.entries(all)));
  }
}

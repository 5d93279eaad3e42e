import { type Prng, prng } from "../../../base/prng.ts";
import { chance, pick } from "../../kit/random.ts";

/** The seeded choices from which commands and objects are generated. */
export class Choices {
  readonly #random: Prng;

  constructor(seed: number) {
    this.#random = prng(seed);
  }

  chance(probability: number): boolean {
    return chance(this.#random, probability);
  }

  one<T>(options: readonly T[]): T {
    return pick(this.#random, options);
  }

  some<T>(options: readonly T[]): T[] {
    return options.filter(() => this.chance(0.4));
  }

  /** Returns an object with some of the fields. */
  fields(all: object): object {
    return Object.fromEntries(this.some(Object.entries(all)));
  }
}

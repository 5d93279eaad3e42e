import type { Json } from "../../../api/json_value.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { between, chance, pick, sample } from "../../kit/random.ts";

/** Makes the random choices of one story. */
export class Draw {
  readonly #random: Prng;

  constructor(seed: number) {
    this.#random = prng(seed);
  }

  chance(probability: number): boolean {
    return chance(this.#random, probability);
  }

  one<T>(...choices: readonly T[]): T {
    return pick(this.#random, choices);
  }

  /** Returns between `least` and `most` distinct choices, in random order. */
  some<T>(least: number, most: number, choices: readonly T[]): T[] {
    return sample(this.#random, choices, between(this.#random, least, most));
  }

  times<T>(least: number, most: number, make: (index: number) => T): T[] {
    return Array.from({ length: between(this.#random, least, most) }, (_, index) => make(index));
  }

  /** Returns one of the sets of fields, or none, for spreading into an object. */
  maybe(probability: number, ...choices: readonly Json[]): Json {
    return this.chance(probability) ? this.one(...choices) : {};
  }
}

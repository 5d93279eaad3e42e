import type { Json } from "../../../api/json_value.ts";
import { must } from "../../../base/assert.ts";
import { type Prng, prng } from "../../../base/prng.ts";

/** Makes the random choices of one story. */
export class Draw {
  readonly #random: Prng;

  constructor(seed: number) {
    this.#random = prng(seed);
  }

  chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  one<T>(...choices: readonly T[]): T {
    return must([...choices.entries()][this.#random.int(choices.length)], "there is a choice")[1];
  }

  /** Returns between `least` and `most` distinct choices, in random order. */
  some<T>(least: number, most: number, choices: readonly T[]): T[] {
    const left = [...choices];
    const count = least + this.#random.int(most - least + 1);
    return Array.from({ length: count }).flatMap(() => left.splice(this.#random.int(left.length), 1));
  }

  times<T>(least: number, most: number, make: (index: number) => T): T[] {
    return Array.from({ length: least + this.#random.int(most - least + 1) }, (_, index) => make(index));
  }

  /** Returns one of the sets of fields, or none, for spreading into an object. */
  maybe(probability: number, ...choices: readonly Json[]): Json {
    return this.chance(probability) ? this.one(...choices) : {};
  }
}

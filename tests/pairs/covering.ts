/** Builds a small set of valid rows in which every two values of different factors meet, if any valid row has both. */
import { prng } from "../../base/prng.ts";

/** A factor's first value is the one that constrains the others least. */
export type Factors<Value> = Readonly<Record<string, readonly Value[]>>;
export type Row<Value> = Readonly<Record<string, Value>>;

export interface Rules<Value> {
  isValid(row: Row<Value>): Promise<boolean>;
  /** Returns whether running the row tests the pair of these two factors. */
  tests(row: Row<Value>, first: string, second: string): boolean;
}

/** The values of one row as indexes into the factors. */
type Choice = readonly number[];

const attemptsPerRow = 4;

/** Each row starts from an uncovered pair, and then changes one value at a time while that covers more pairs. */
export async function coveringRows<Value>(
  factors: Factors<Value>,
  rules: Rules<Value>,
  seed: number,
): Promise<Row<Value>[]> {
  const random = prng(seed);
  const names = Object.keys(factors);
  const values = Object.values(factors);
  const settings = values.flatMap((each, factor) => each.map((_, value) => [factor, value] as const));
  const rowOf = (choice: Choice) =>
    Object.fromEntries(names.map((name, i) => [name, values[i]?.[choice[i] ?? 0] as Value]));
  const verdicts = new Map<string, Promise<boolean>>();
  const isValid = (choice: Choice) => verdicts.getOrInsertComputed(choice.join(), () => rules.isValid(rowOf(choice)));
  const pairOf = (choice: Choice, i: number, j: number) =>
    (((i << 8) + (choice[i] ?? 0) << 8) + j << 8) + (choice[j] ?? 0);
  function pairsOf(choice: Choice): number[] {
    const row = rowOf(choice);
    return names.flatMap((first, i) =>
      names.flatMap((second, j) => i < j && rules.tests(row, first, second) ? [pairOf(choice, i, j)] : [])
    );
  }

  // A pair that is invalid among the first values may need one other setting, such as a runtime.
  const uncovered = new Map<number, Choice>();
  for (const [i, a] of settings) {
    for (const [j, b] of settings.filter(([factor]) => factor > i)) {
      const plain = values.map(() => 0).with(i, a).with(j, b);
      for (const [k, c] of [[i, a] as const, ...settings.filter(([factor]) => factor !== i && factor !== j)]) {
        if (!await isValid(plain.with(k, c))) continue;
        uncovered.set(pairOf(plain, i, j), plain.with(k, c));
        break;
      }
    }
  }

  const gainOf = (choice: Choice) => pairsOf(choice).filter((pair) => uncovered.has(pair)).length;
  async function improve(start: Choice): Promise<Choice> {
    let best = start;
    let gain = gainOf(start);
    for (let before = -1; gain > before;) {
      before = gain;
      const shuffled = settings.map((each) => [random.int(1e9), each] as const).sort(([a], [b]) => a - b);
      for (const [, [factor, value]] of shuffled.filter(([, [factor, value]]) => best[factor] !== value)) {
        const changed = best.with(factor, value);
        const changedGain = gainOf(changed);
        if (changedGain >= gain && await isValid(changed)) {
          best = changed;
          gain = changedGain;
        }
      }
    }
    return best;
  }

  const rows: Choice[] = [];
  while (uncovered.size > 0) {
    const starts = [...uncovered.values()];
    let best: Choice = [];
    for (let attempt = 0; attempt < attemptsPerRow; attempt++) {
      const found = await improve(starts[random.int(starts.length)] ?? []);
      if (attempt === 0 || gainOf(found) > gainOf(best)) best = found;
    }
    if (gainOf(best) === 0) throw new Error("No row tests the remaining pairs");
    for (const pair of pairsOf(best)) uncovered.delete(pair);
    rows.push(best);
  }
  return rows.map(rowOf);
}

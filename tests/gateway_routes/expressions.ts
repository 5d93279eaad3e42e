/** Draws regular expressions, and texts that may match them. */
import type { Prng } from "../../base/prng.ts";
import { pick } from "../kit/random.ts";

export function several<T>(random: Prng, min: number, max: number, draw: (index: number) => T): T[] {
  return Array.from({ length: min + random.int(max - min + 1) }, (_, index) => draw(index));
}

const words = (text: string) => text.split(" ");

const atoms = words(String.raw`a b A Z 1 / - _ . . \. \/ \- \d \D \w \W \s \S \x41 \x2f \Qa.\E \Q[\E ] } é`);
const assertions = words(String.raw`^ $ \A \z \b \B`);
const members = words(
  String.raw`a B a-c A-Z 0-9 X-c / . $ _ \d \w \W \s \S \] \\ \- \x41 [:digit:] [:upper:] [:space:] [:punct:]`,
);
const quantifiers = words("* + ? *? +? {2} {1,2} {0,}");

/** Returns an expression in the syntax that the manual promises. */
export function supportedExpression(random: Prng): string {
  let groups = 0;
  function atom(depth: number): string {
    const kind = random.int(depth < 2 ? 8 : 6);
    if (kind < 4) return pick(random, atoms);
    if (kind >= 6) return `(${pick(random, ["", "?:", `?P<g${++groups}>`])}${alternatives(depth + 1)})`;
    const inner = several(random, 1, 3, () => pick(random, members)).join("");
    return `[${pick(random, ["", "", "^", "-", "^-"])}${inner}${pick(random, ["", "", "", "^", "-"])}]`;
  }
  function term(depth: number): string {
    if (random.int(8) === 0) return pick(random, assertions);
    return atom(depth) + (random.int(3) === 0 ? pick(random, quantifiers) : "");
  }
  function alternatives(depth: number): string {
    const count = random.int(4) === 0 ? 2 : 1;
    return several(random, count, count, () => several(random, 1, 3, () => term(depth)).join("")).join("|");
  }
  return pick(random, ["", "", "", "(?i)", "^(?i)"]) + alternatives(0);
}

const fragments = [
  ...atoms,
  ...assertions,
  ...quantifiers,
  ...words(String.raw`[ [ [ [^ [^ ] ] ] ] ( ) (?: (?i) (?s) (?i: (?s: (?-i: | [:alpha:] [:^alpha:] : , {`),
  ...words(String.raw`\Q \E \pL \a \x{41} \x4 \101 \0 \v \n \r \\ \[`),
];

/** Returns random pieces of RE2's syntax. The add-on may refuse the result, but must not give it another meaning. */
export function arbitraryExpression(random: Prng): string {
  return several(random, 1, 7, () => pick(random, fragments)).join("");
}

/** The manual names the differences in carriage returns, other letters' cases and characters beyond U+FFFF. */
const characters = [..."aaabbAABZz11/-_.[]^$:\\ \n\véà\u00a0\ufeff"];

export function shortText(random: Prng): string {
  return several(random, 0, 3, () => pick(random, characters)).join("");
}

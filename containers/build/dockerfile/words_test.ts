import { deepStrictEqual as deepEqual, strictEqual as equal, throws } from "node:assert/strict";
import fc from "fast-check";
import { expandVariables, removeQuotes, splitWords } from "./words.ts";

const values: Readonly<Record<string, string>> = { X: "x", EMPTY: "", NAME: "a b" };
const said = (word: string) => expandVariables(word, "\\", (name) => values[name]);

Deno.test("expandVariables() substitutes variables by Dockerfile rules", () => {
  const expected = {
    "$X/${X}_$NAME": "x/x_a b",
    "$Xy$": "$",
    "${Y:-${X}z}": "xz",
    "${EMPTY:-y}${EMPTY-y}": "y",
    "${X:+yes}${Y:+no}${EMPTY+yes}": "yesyes",
    "\\$X \\\\ \"$X \\$X \\n\" '$X'": "$X \\ x $X \\n $X",
    "a\"b c\"'d'": "ab cd",
  };
  for (const [word, value] of Object.entries(expected)) equal(said(word), value, word);
  throws(() => expandVariables("${X//\\//_}", "`", () => "a/b"), /ends in a backslash/);
  throws(() => said("${Y:?is needed}"), /Y: is needed/);
  for (const word of ["'a", '"a', "${X", "${}", "${X#a", "${X/a}", "${X^}", "${X:"]) {
    throws(() => said(word), { name: "WordError" }, word);
  }
});

Deno.test("expandVariables() trims and replaces by patterns as bash does", () => {
  const text = fc.string({ unit: fc.constantFrom(..."ab./*"), maxLength: 8 });
  const pattern = fc.string({
    unit: fc.constantFrom("a", "b", ".", "*", "?", "\\*", "\\/"),
    minLength: 1,
    maxLength: 3,
  });
  const word = fc.tuple(fc.constantFrom("#", "##", "%", "%%", "/", "//"), pattern)
    .map(([operator, pattern]) => `\${V${operator}${pattern}${operator.startsWith("/") ? "/x" : ""}}`);
  // Left out: the empty value, and a pattern from `*` to `\*`, which bash takes for one that ends in a wildcard.
  const cases = fc.sample(fc.tuple(text, word), { seed: 5, numRuns: 600 })
    .filter(([value, word]) => value !== "" && !/\/\*.*\\\*\/x/.test(word));
  const script = cases.map(([value, word]) => `V='${value}'; echo "${word}"`).join("\n");
  const printed = new TextDecoder().decode(new Deno.Command("bash", { args: ["-c", script] }).outputSync().stdout);
  const lines = printed.split("\n");
  for (const [i, [value, word]] of cases.entries()) {
    equal(expandVariables(word, "\\", () => value), lines[i], `${value} ${word}`);
  }
});

Deno.test("expandVariables() substitutes variables in a heredoc without removing its quotes", () => {
  equal(expandVariables(`it's "\\"$X\\"" \\$X`, "\\", (name) => values[name], { keepsQuotes: true }), `it's ""x"" $X`);
});

Deno.test("expandVariables() limits its output when a value grows exponentially", () => {
  let value = "x".repeat(1000);
  throws(() => {
    for (let i = 0; i < 30; i++) value = expandVariables("$A$A", "\\", () => value);
  }, /longer than/);
  throws(() => expandVariables("${A//?/$A}", "\\", () => "x".repeat(50_000)), /longer than/);
  throws(() => said("${Y:-".repeat(5000)), { name: "WordError" });
});

Deno.test("splitWords() and removeQuotes() recover quoted words unchanged", () => {
  const quoted = fc.string({ minLength: 1 }).map((text) =>
    [text, `"${text.replaceAll(/["$\\]/g, (each) => `\\${each}`)}"`] as const
  );
  fc.assert(
    fc.property(fc.array(quoted, { maxLength: 5 }), (words) => {
      const split = splitWords(words.map(([, word]) => word).join("  "), "\\");
      deepEqual(split.map((word) => removeQuotes(word, "\\")), words.map(([text]) => text));
      deepEqual(split.map(said), words.map(([text]) => text));
    }),
    { seed: 13, numRuns: 300 },
  );
});

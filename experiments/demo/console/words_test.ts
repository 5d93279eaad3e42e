import { deepStrictEqual as equal, throws } from "node:assert/strict";
import fc from "fast-check";
import { shellWord } from "../../../base/shell.ts";
import { Arguments } from "./arguments.ts";
import { splitCommandLine } from "./words.ts";

const word = fc.string({ unit: fc.constantFrom(..."ab '\"\\$`|#-=\t\né😀") });

const quotings: readonly ((text: string) => string)[] = [
  shellWord,
  (text) => `"${text.replace(/["\\$`]/g, "\\$&")}"`,
  (text) => `${text.replace(/./gsu, (each) => each === "\n" ? "'\n'" : `\\${each}`)}''`,
];

Deno.test("splitCommandLine() returns the words that were quoted, in any of a shell's ways", () => {
  const quotedWords = fc.array(fc.tuple(word, fc.constantFrom(...quotings)));
  fc.assert(
    fc.property(quotedWords, fc.constantFrom(" ", " \t", " \\\n "), (words, blank) => {
      const line = words.map(([text, quote]) => quote(text)).join(blank);
      equal(splitCommandLine(line), words.map(([text]) => text));
    }),
    { seed: 1, numRuns: 500 },
  );
});

Deno.test("splitCommandLine() drops a comment, and refuses open quotes and what needs a shell", () => {
  equal(splitCommandLine(`a#b "\\n" # it's | c\n`), ["a#b", "\\n"]);
  equal(splitCommandLine("a|b", { joinsSides: true }), ["a|b"]);
  throws(() => splitCommandLine("a |b", { joinsSides: true }), /installed version/);
  for (const line of ["'a", '"a\\"', "a\\"]) throws(() => splitCommandLine(line), /not closed|backslash/, line);
  for (const line of ["a|b", "a > b", "a; b", "a && b", "$A", '"$(a)"', "`a`", "a\nb", "a # c\nb"]) {
    throws(() => splitCommandLine(line), /installed version/, line);
  }
});

Deno.test("Arguments finds a flag's value in each of its spellings, wherever it stands among the operands", () => {
  const forms = { fieldSelector: { short: "-s", value: "<selector>" }, all: { short: "-A" } };
  const spellings: readonly ((value: string) => string[])[] = [
    (value) => ["--field-selector", value],
    (value) => [`--field-selector=${value}`],
    (value) => ["-s", value],
    (value) => [`-s=${value}`],
    (value) => [`-s${value}`],
  ];
  const plain = word.map((text) => `a${text}`);
  fc.assert(
    fc.property(
      fc.array(plain),
      plain,
      fc.constantFrom(...spellings),
      fc.array(plain),
      (before, value, spell, after) => {
        const given = new Arguments([...before, ...spell(value), "-A", ...after], forms, { name: "a", code: 1 });
        equal([given.operands, given.text("fieldSelector"), given.isSet("all")], [[...before, ...after], value, true]);
      },
    ),
    { seed: 1, numRuns: 300 },
  );
});

import assert from "node:assert/strict";
import fc from "fast-check";
import { parseRegisterLine } from "./register_lines.ts";

const word = fc.string({ unit: "grapheme", minLength: 1 }).filter((text) => !/\s/.test(text) && text !== "-");
const operation = fc.record({
  key: word,
  value: word,
  startMs: fc.integer({ min: 1_000, max: 4e12 }),
  lengthMs: fc.integer({ min: 1, max: 1e6 }),
  outcome: fc.constantFrom("ok", "fail", "unknown"),
  space: fc.constantFrom(" ", "\t", "   "),
  spell: fc.constantFrom<(seconds: number) => string>(
    (seconds) => seconds.toFixed(9),
    (seconds) => `${seconds}`.replace(".", ","),
    (seconds) => seconds.toExponential(),
  ),
});

Deno.test("parseRegisterLine() reads any operation in any spelling, and none with a word more, less or out of place", () => {
  fc.assert(
    fc.property(operation, ({ key, value, startMs, lengthMs, outcome, space, spell }) => {
      const common = { key, value, startSeconds: startMs / 1_000, endSeconds: (startMs + lengthMs) / 1_000 };
      const start = spell(common.startSeconds);
      const end = spell(common.endSeconds);
      const parse = (words: string[]) => parseRegisterLine(`${space}${words.join(space)}\r`);
      const write = ["write", key, value, start, end, outcome];
      const read = ["read", key, value, start, end];
      assert.deepEqual(parse(write), { word: "write", ...common, outcome });
      assert.deepEqual(parse(read), { word: "read", ...common });
      assert.equal(parse(read.with(2, "-"))?.value, null);
      assert.equal(parse(write.with(2, "-")), undefined);
      for (const words of [write, read]) {
        const shorter = words.map((_, i) => words.toSpliced(i, 1));
        const wrong = [...shorter, [...words, "ok"], words.with(3, end).with(4, start), words.with(4, "1798733795938")];
        for (const each of wrong) assert.equal(parse(each), undefined, each.join(" "));
      }
    }),
    { seed: 1, numRuns: 300 },
  );
});

import { deepStrictEqual as equal } from "node:assert/strict";
import { maxDelimitersInText } from "../limits.ts";
import { cellsOf, lineAt, rejoined, splitRows, type Syntax, syntaxesOf } from "./rows.ts";

Deno.test("a line of dashes gives columns of fixed widths, but only below a line of titles", () => {
  const [fixed] = syntaxesOf("a    b", "---- --");
  equal(fixed && cellsOf("x y  12345", fixed), ["x y", "12"]);
  equal([syntaxesOf(" ", "---- --").length, syntaxesOf("a", "----").length], [4, 4]);
});

Deno.test("splitRows() gives each row with offsets from which it can be read again", () => {
  const cases: [Syntax, string, string[][]][] = [
    [{ delimiter: "," }, 'a,"b\n,"\nc,d', [["a", "b\n,"], ["c", "d"]]],
    [{ delimiter: "|", isUnquoted: true }, '"a|b\n\nc|d\n', [['"a', "b"], [""], ["c", "d"]]],
    [{ delimiter: " " }, ' "a \t b\nc', [['"a', "b"], ["c"]]],
  ];
  for (const [syntax, body, expected] of cases) {
    const text = `head\n${body}`;
    const rows: string[][] = [];
    splitRows(text, 5, syntax, (cells, start, end) => {
      rows.push(cells);
      equal(cellsOf(text.slice(start, end), syntax), cells);
    });
    equal(rows, expected);
  }
});

Deno.test("a line break belongs to the line that it ends", () => {
  equal([0, 1, 2, 3, 4].map((offset) => lineAt("\na\n\nb", offset)), [1, 2, 2, 3, 4]);
});

Deno.test("rejoined() puts surplus delimiters into the free text for which the other cells keep their shapes", () => {
  const shapes = new Map([[0, /^\d$/], [2, /^\d$/], [4, /^\d$/]]);
  const of = (row: string) => rejoined(row.split("|"), { width: 5, delimiter: "|", columns: new Set([1, 3]), shapes });
  equal(of("1|a|b|2|c|3"), ["1", "a|b", "2", "c", "3"]);
  equal(of("1|a|2|b|c|3"), ["1", "a", "2", "b|c", "3"]);
  equal(of("1|a|b|2|c|d|3"), ["1", "a|b", "2", "c|d", "3"]);
  equal([of("x|a|b|2|c|3"), of("1|a|2|c|3|x")], [null, null]);
  const withDelimiters = (count: number) => of(`1|${"|".repeat(count)}|2|c|3`)?.[1]?.length;
  equal([maxDelimitersInText, maxDelimitersInText + 1].map(withDelimiters), [maxDelimitersInText, undefined]);
});

import assert from "node:assert/strict";
import fc from "fast-check";
import { compileTemplate, type TemplateValue } from "./go_template.ts";

function render(source: string, data: Record<string, TemplateValue> = { Index: 7, Count: 20 }): string {
  return compileTemplate(source)(new Map(Object.entries(data)));
}

Deno.test("compileTemplate() fills in fields, calls, pipelines, variables and conditions", () => {
  const cases = {
    "p-{{.Index}} of {{ $.Count }}": "p-7 of 20",
    "8{{ Mod .Index 4 }} {{div 30 .Count}} {{DivideFloat 30 .Count}} {{SubtractInt 1 2.5}}": "83 1 1.5 -1",
    "{{AddInt 1 (MultiplyInt .Index 2 3)}} {{ .Index | SubtractInt 10 }}": "43 3",
    "a \n{{- /* }} */ -}}\n b{{-3}}": "ab-3",
    '{{$n := "x}}\\"y"}}{{$n}}': 'x}}"y',
    "{{if lt .Index 5}}a{{else if and (eq .Index 6 7) (not false)}}b{{else}}c{{end}}": "b",
  };
  for (const [source, expected] of Object.entries(cases)) assert.equal(render(source), expected);
});

Deno.test("compileTemplate() names the line of what it cannot parse or evaluate", () => {
  const cases = {
    "{{.Indx}}": /line 2: .Indx has no value/,
    "{{Mod 1 0}}": /line 2: division by zero/,
    "{{range 3}}{{end}}": /line 2: range is not supported/,
    "{{if 1}}": /line 2: if has no end/,
    "{{end}}": /line 2: end has no if/,
    "{{.Index": /line 2: the action is malformed/,
    [`{{${"(".repeat(10_000)}}}`]: /line 2: the action is malformed/,
    ["{{if 1}}".repeat(10_000)]: /line 2: .* too deeply/,
  };
  for (const [source, expected] of Object.entries(cases)) assert.throws(() => render(`a\n${source}`), expected);
});

Deno.test("compileTemplate() agrees with integer arithmetic on random expressions, and keeps the text around them", () => {
  type Term = readonly [source: string, value: bigint];
  const operators = {
    AddInt: (a: bigint, b: bigint) => a + b,
    SubtractInt: (a: bigint, b: bigint) => a - b,
    MultiplyInt: (a: bigint, b: bigint) => a * b,
    DivideInt: (a: bigint, b: bigint) => a / b,
    Mod: (a: bigint, b: bigint) => a % b,
  };
  const leaf = fc.oneof(fc.constant<Term>([".Index", 7n]), fc.bigInt(-50n, 50n).map((n): Term => [`${n}`, n]));
  const term = (depth: number): fc.Arbitrary<Term> =>
    depth === 0
      ? leaf
      : fc.tuple(fc.constantFrom(...Object.entries(operators)), term(depth - 1), term(depth - 1), fc.boolean())
        .map(([[name, apply], a, b, isPiped]): Term =>
          b[1] === 0n ? a : [isPiped ? `(${b[0]} | ${name} ${a[0]})` : `(${name} ${a[0]} ${b[0]})`, apply(a[1], b[1])]
        );
  const plain = fc.string().filter((text) => !text.includes("{"));
  const property = fc.property(plain, term(3), plain, (before, [source, value], after) => {
    assert.equal(render(`${before}{{ ${source} }}${after}`), `${before}${value}${after}`);
  });
  fc.assert(property, { seed: 1, numRuns: 200 });
});

Deno.test("compileTemplate() compares numbers as Go does, also equal ones", () => {
  const orders = { lt: "100", le: "110", gt: "001", ge: "011", eq: "010", ne: "101" };
  for (const [name, expected] of Object.entries(orders)) {
    assert.equal([6, 7, 8].map((n) => render(`{{if ${name} ${n} .Index}}1{{else}}0{{end}}`)).join(""), expected, name);
  }
});

Deno.test("compileTemplate() gives `and` and `or` the deciding value, and reads each kind of literal", () => {
  const cases = {
    "{{and 1 0 2}} {{and 1 2}} {{or 0 3 4}} {{or false 0}}": "0 2 3 0",
    '{{true}} {{false}} {{"a\\tb\\nc\\\\"}} {{`\\n`}}': "true false a\tb\nc\\ \\n",
    "{{$a := 1}}{{if true}}{{$a := 2}}{{$a}}{{end}}{{$a}}": "21",
    " a {{- 1}} b {{2 -}} c ": " a1 b 2c ",
    "{{- 1}}": "1",
    [`${"{{if 1}}".repeat(32)}a${"{{end}}".repeat(32)}`]: "a",
    [`{{AddInt${" 1".repeat(999)}}}`]: "999",
  };
  for (const [source, expected] of Object.entries(cases)) assert.equal(render(source), expected);
});

Deno.test("compileTemplate() refuses wrong arguments, and the first step beyond each limit", () => {
  const cases = {
    "{{AddInt true}}": /true is not a number/,
    '{{AddInt ""}}': /"" is not a number/,
    "{{lt 1}}": /1 arguments instead of 2/,
    "{{1 2}}": /unexpected 2/,
    "{{1 | 2}}": /2 is not a known function/,
    "{{(1}}": /parenthesis is not closed/,
    "{{.Index := 1}}": /unexpected :=/,
    "{{if 1}}{{else}}{{else}}": /if has no end/,
    ["{{if 1}}".repeat(33)]: /too deeply/,
    [`{{if 1}}${"{{else if 1}}".repeat(32)}{{end}}`]: /too deeply/,
    [`{{AddInt${" 1".repeat(1_000)}}}`]: /malformed/,
  };
  for (const [source, expected] of Object.entries(cases)) assert.throws(() => render(source), expected);
});

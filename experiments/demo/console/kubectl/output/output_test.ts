import { deepStrictEqual as equal, throws } from "node:assert/strict";
import fc from "fast-check";
import { parseYaml } from "../../../../../api/codec/yaml.ts";
import { compileGoTemplate } from "./go_template.ts";
import { compileJsonPath } from "./json_path.ts";
import { yamlText } from "./yaml.ts";

Deno.test("yamlText() writes what the parser reads back", () => {
  const unit = fc.constantFrom(
    ..." \n\t'\"\\#:-?|>*~1.e<=\x7f\x85\u2028好😀",
    "no",
    "null",
    "a few plain words ".repeat(3),
  );
  const text = fc.string({ unit });
  const property = fc.property(text, text, text, (key, a, b) => {
    const value = { list: [a, [b], { [key]: a, empty: {} }], z: b };
    equal(parseYaml(yamlText(value)).value, value);
  });
  fc.assert(property, { seed: 1, numRuns: 1_000 });
});

Deno.test("both kinds of template find the values at the end of a random path", () => {
  const steps = fc.array(fc.oneof(fc.constantFrom("a", "constructor", "b_1"), fc.nat(2)), { maxLength: 6 });
  const property = fc.property(steps, fc.array(fc.string()), fc.string(), (path, leaves, separator) => {
    const wrap = (inner: unknown, step: string | number) =>
      typeof step === "string" ? { [step]: inner } : [0, 0, 0].map((other, at) => at === step ? inner : other);
    const data = { items: leaves.map((leaf) => path.reduceRight<unknown>(wrap, leaf)) };
    const expected = leaves.map((leaf) => leaf + separator).join("");
    const literal = JSON.stringify(separator);
    const go = path.reduce(
      (inner, step) => typeof step === "string" ? `${inner}.${step}` : `(index ${inner} ${step})`,
      "$item",
    );
    equal(compileGoTemplate(`{{range $item := .items}}{{${go}}}{{${literal}}}{{end}}`)(data), expected);
    const json = path.map((step) => typeof step === "string" ? `.${step}` : `[${step}]`).join("");
    equal(compileJsonPath(`{range .items[*]}{@${json}}{${literal}}{end}`)(data), expected);
  });
  fc.assert(property, { seed: 1, numRuns: 300 });
});

Deno.test("templates refuse what they lack, and work without a bound", () => {
  const data = { a: Array.from({ length: 100 }, () => 1) };
  const refusal = /not modelled|is not available in this console/;
  const loops = `${"{{range $.a}}".repeat(9)}${"x".repeat(100)}${"{{end}}".repeat(9)}`;
  const doubling = `{{$a := "x"}}${'{{$a := printf "%s%s" $a $a}}'.repeat(40)}`;
  for (
    const source of [
      "{{html .a}}",
      '{{define "a"}}{{end}}',
      '{{printf "%x" 1}}',
      "{{if .a}}",
      "{{.a-b}}",
      loops,
      doubling,
    ]
  ) {
    throws(() => compileGoTemplate(source)(data), refusal, source);
  }
  for (const source of ["{.a[0,1]}", "{['a','b']}", "{.a[::2]}", "{.a .b}", "{range .a}", "{end}"]) {
    throws(() => compileJsonPath(source)(data), refusal, source);
  }
});

Deno.test("templates may be nested 32 deep, and each else if counts as a level", () => {
  const renderers = [
    (depth: number) => compileJsonPath(`${"{range @}".repeat(depth)}a${"{end}".repeat(depth)}`)(1),
    (depth: number) => compileGoTemplate(`${"{{if 1}}".repeat(depth)}a${"{{end}}".repeat(depth)}`)(1),
    (depth: number) => compileGoTemplate(`{{if 1}}a${"{{else if 1}}".repeat(depth - 1)}{{end}}`)(1),
  ];
  for (const render of renderers) {
    equal(render(32), "a");
    throws(() => render(33), /nested so deeply/);
  }
});

Deno.test("an index or a slice of a JSONPath must lie within its list, unless it means the whole list", () => {
  const of = (path: string) => compileJsonPath(`{${path}}`)({ a: [1, 2], none: [], text: "a" });
  equal([".a[0:2]", ".a[1:]", ".a[-1]", ".none[:]"].map(of), ["1 2", "2", "2", ""]);
  for (const path of [".a[2]", ".a[0:3]", ".a[3:]", ".none[0]"]) throws(() => of(path), /out of bounds/, path);
  for (const path of [".text[0]", ".text[0:1]", ".text[?(@.a)]"]) throws(() => of(path), /not array or slice/, path);
});

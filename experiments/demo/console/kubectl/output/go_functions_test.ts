import { strictEqual as equal, throws } from "node:assert/strict";
import { compileGoTemplate } from "./go_template.ts";

const evaluate = (call: string) => compileGoTemplate(`{{${call}}}`)({ list: [7, 8], empty: [], map: { a: 1 } });

Deno.test("the comparisons of a template order numbers", () => {
  const truth = { eq: "ftf", ne: "tft", lt: "tff", le: "ttf", gt: "fft", ge: "ftt" };
  for (const [name, expected] of Object.entries(truth)) {
    equal([1, 2, 3].map((n) => evaluate(`${name} ${n} 2`)[0]).join(""), expected, name);
  }
});

Deno.test("the functions of a template count bytes, take empty lists for false, and pad values", () => {
  const results = {
    'len "é"': "2",
    "len .list": "2",
    "not .empty": "true",
    "not .map": "false",
    "and 1 0 2": "0",
    "or 0 3 4": "3",
    "eq .absent 1": "false",
    "eq 1 .absent": "false",
    'index .map "a"': "1",
    'printf "%-2s|%2v|%v%%" "a" 1 .list': "a | 1|[7 8]%",
    'base64decode "YQ=="': "a",
  };
  for (const [call, expected] of Object.entries(results)) equal(evaluate(call), expected, call);
});

Deno.test("a template's call with values of the wrong type is refused", () => {
  for (
    const call of [
      "len 1",
      'eq 1 "a"',
      "eq .list .list",
      'lt 1 "a"',
      "index .list 2",
      "index .map 0",
      ".list.a",
      'printf "%v"',
      'printf "%3v" .list',
      'printf "a" 1',
    ]
  ) throws(() => evaluate(call), /the template is wrong/, call);
});

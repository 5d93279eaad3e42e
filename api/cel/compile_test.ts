import assert from "node:assert/strict";
import { compile } from "./compile.ts";
import { ExpressionCache } from "./expressions.ts";
import { isFunction } from "./functions.ts";
import { functionNames } from "./signatures.ts";
import { dyn, int, listOf, mapOf, nameOf, string, structType, typeAt } from "./types.ts";

const engine = await new ExpressionCache().engine();
const text = { ...string, sizeMax: 40 };
const part = structType("Part", { name: text, size: int });
const self = structType("Self", {
  s: text,
  i: int,
  port: dyn,
  parts: { ...listOf(part), sizeMax: 5 },
  labels: { ...mapOf(string, text), sizeMax: 4 },
});

function compiled(expression: string) {
  const sizeAt = (path: readonly string[]) => {
    const type = typeAt(self, path.slice(1));
    return type && (type.sizeMax ?? 0);
  };
  return compile(expression, { variables: { self }, sizeAt }, engine);
}

Deno.test("compile() infers types through loops, optionals and empty literals", () => {
  const cases = {
    "self.parts.map(p, p.size)": "list(int)",
    "self.labels.transformMapEntry(k, v, {v: self.i})": "map(string, int)",
    "self.?s.optMap(x, x.size())": "optional_type(int)",
    "self.i > 0 ? [] : ['a']": "list(string)",
    "self.port + 1": "int",
    "self.port + self.port": "dyn",
    "self.parts[0] != null && self.i < 1.5 && type(self.port) == google.protobuf.Duration": "bool",
  };
  for (const [expression, wanted] of Object.entries(cases)) {
    const { issues, type } = compiled(expression);
    assert.equal(issues ?? nameOf(type), wanted, expression);
  }
});

Deno.test("compile() reports CEL errors with cel-go's messages and positions", () => {
  assert.equal(
    compiled("self.siez > 0").issues,
    "ERROR: <input>:1:5: undefined field 'siez'\n | self.siez > 0\n | ....^",
  );
  const cases = {
    "(self.i) == 1.0": "1:10: found no matching overload for '_==_' applied to '(int, double)'",
    "self.i self.s": "1:8: Syntax error: mismatched input 'self' expecting <EOF>",
    "self.i +": "1:9: Syntax error: mismatched input '<EOF>' expecting {'[',",
    "self.s == null": "1:8: found no matching overload for '_==_' applied to '(string, null)'",
    "true &&\n self.i.size() > 0": "2:13: found no matching overload for 'size' applied to 'int.()'",
    "self.parts.all(p, p.size)": "1:20: expected type 'bool' but found 'int'",
    "cel.bind(x, 1, x)": "1:1: undeclared reference to 'cel'",
    "[self.port, 1]": "1:13: expected type 'dyn' but found 'int'",
    "self.s.matches('(')": "1:16: invalid matches argument",
    "duration('1 day')": "1:10: invalid duration argument",
    "'%d'.format([self.s])":
      "1:18: error during formatting: decimal clause can only be used on integers, was given string",
    [`[1]${".map(x, {x: x})".repeat(40)}`]: "1:1: the expression's type is too complex",
  };
  for (const [expression, wanted] of Object.entries(cases)) {
    const { issues = "" } = compiled(expression);
    assert.ok(issues.startsWith(`ERROR: <input>:${wanted}`), `${expression}: ${issues}`);
  }
  assert.equal(compiled("int('x')").constantProblem, "type conversion error from 'string' to 'int'");
});

Deno.test("compile() estimates a CEL expression's cost from the maximum sizes of the strings and lists that it reads", () => {
  const cases = {
    "has(self.s)": 1,
    "self.s.contains(self.s)": 4 + 4 * 4,
    "self.s.matches('^[a-z]+$')": 2 + 5 * 2,
    "self.parts.all(p, p.name == self.s)": 3 + 5 * (3 + 4 + 4),
    "self.parts.map(p, p.name)": 13 + 5 * (12 + 2),
  };
  for (const [expression, wanted] of Object.entries(cases)) assert.equal(compiled(expression).cost, wanted, expression);
  assert.ok(compiled("'a' + string(self.i)").cost > 1e18, "cel-go knows no bound for a converted number");
});

Deno.test("every CEL function that the type checker accepts is implemented by the evaluator", () => {
  // The evaluator implements these two itself, because their argument is lazy.
  assert.deepEqual(functionNames().filter((name) => !isFunction(name)), ["_.or", "_.orValue"]);
});

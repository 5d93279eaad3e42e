import assert from "node:assert/strict";
import { loadParser } from "../../api/cel/parse.ts";
import { loadRegexEngine } from "../../api/cel/patterns.ts";
import type { JSONSchemaProps } from "../../api/gen/types.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { occurrencesMax, schemaType } from "./cel_types.ts";
import { CompiledRules } from "./compile_rules.ts";
import { compileSchema } from "./schema.ts";

const requestBytes = 3 * 1024 * 1024;
const text = { type: "string" };
const intOrString = { "x-kubernetes-int-or-string": true };

Deno.test("a CEL value is bounded by its schema, or else by what fits in a request", () => {
  const cases: [JSONSchemaProps, number][] = [
    [text, requestBytes - 2],
    [{ ...text, maxLength: 5, enum: ["a"] }, 20],
    [{ ...text, enum: ["a", "éé", "abc"] }, 4],
    [{ ...text, format: "byte" }, requestBytes - 2],
    [{ ...text, format: "byte", maxLength: 5 }, 5],
    [{ type: "array", items: text, maxItems: 5 }, 5],
    [{ type: "array", items: text }, requestBytes / 3 - 1],
    [{ type: "object", additionalProperties: text }, requestBytes / 8 - 1],
  ];
  for (const [props, size] of cases) {
    assert.equal(schemaType(compileSchema(props, null), "self")?.sizeMax, size, JSON.stringify(props));
  }
});

Deno.test("the shortest JSON of an object has its required fields that have a type and no default", () => {
  const cases: [JSONSchemaProps, string][] = [
    [text, '{"a":"",}'],
    [intOrString, '{"a":0,}'],
    [{ type: "number" }, '{"a":0,}'],
    [{ type: "boolean" }, '{"a":true,}'],
    [{ type: "array", items: text }, '{"a":[],}'],
    [{ type: "object", additionalProperties: true }, '{"a":{},}'],
    [{ type: "array", items: {} }, "{}"],
    [{ ...text, default: "" }, "{}"],
  ];
  for (const [a, json] of cases) {
    const schema = compileSchema({ type: "object", properties: { a, b: text }, required: ["a", "unknown"] }, null);
    assert.equal(occurrencesMax(schema), Math.floor(requestBytes / `${json},`.length), json);
  }
});

Deno.test("a resource keeps its own bound on metadata.name only if it declares all standard fields", () => {
  const name = { ...text, maxLength: 1 };
  const metadata = { type: "object", properties: { name, generateName: text } };
  const isBounded = (properties: Record<string, JSONSchemaProps>) =>
    schemaType(compileSchema({ type: "object", properties }, null), "self", true)?.field?.("metadata")?.field?.("name")
      ?.sizeMax === 4;
  assert(isBounded({ apiVersion: text, kind: text, metadata }));
  assert(!isBounded({ kind: text, metadata }));
  assert(!isBounded({ apiVersion: text, metadata }));
  assert(!isBounded({ apiVersion: text, kind: text, metadata: { type: "object", properties: { name } } }));
});

Deno.test("maxLength lowers the cost of a rule on an int-or-string from Kubernetes 1.34 on", async () => {
  const engine = { parse: await loadParser(), patterns: await loadRegexEngine() };
  const schema = compileSchema({
    ...intOrString,
    maxLength: 5,
    "x-kubernetes-validations": [{ rule: "self.contains('a')" }],
  }, null);
  const cost = (kubernetesVersion: "1.33" | "1.34") =>
    new CompiledRules(schema, { ...engine, features: featuresOf({ kubernetesVersion }) }).at(schema)[0]?.cost ?? NaN;
  assert(cost("1.33") > 100_000);
  assert(cost("1.34") < 100);
});

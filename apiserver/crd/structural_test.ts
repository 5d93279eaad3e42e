import assert from "node:assert/strict";
import type { FieldError } from "../../api/field_errors.ts";
import type { JSONSchemaProps } from "../../api/gen/types.ts";
import { structuralErrors } from "./structural.ts";
import { keywordErrors, usesUnsupportedFeature } from "./validate_keywords.ts";

const text = { type: "string" };
const embedded = { "x-kubernetes-embedded-resource": true };
const open = { "x-kubernetes-preserve-unknown-fields": true };
const intOrString = { "x-kubernetes-int-or-string": true };
const object = (properties: Record<string, JSONSchemaProps>) => ({ type: "object", properties });

/** Each case is a schema and its errors, written as the reason and the path without `x-kubernetes-`. */
function check(
  validate: (props: JSONSchemaProps, path: string) => FieldError[],
  cases: [JSONSchemaProps, ...string[]][],
): void {
  for (const [props, ...expected] of cases) {
    const found = validate(props, "").map(({ reason, field }) =>
      `${reason} ${field}`.replace(/FieldValue|x-kubernetes-|\.properties\[spec\]/g, "")
    );
    assert.deepEqual(found, expected, JSON.stringify(props));
  }
}

Deno.test("the root of a structural schema is an object that declares what its branches use", () => {
  check(structuralErrors, [
    [open],
    [text, "Invalid .type"],
    [{ type: "object", additionalProperties: text }, "Forbidden .additionalProperties"],
    [object({ kind: { type: "integer" }, apiVersion: text }), "Invalid .properties[kind].type"],
    [object({ metadata: text }), "Invalid .properties[metadata].type"],
    [object({ metadata: object({ name: text, generateName: text }) })],
    [object({ metadata: object({ name: text, uid: text }) }), "Forbidden .properties[metadata]"],
    [object({ metadata: { type: "object", required: ["name"] } }), "Forbidden .properties[metadata]"],
    [
      { ...object({ a: text }), not: { properties: { b: {}, a: { items: {} } } } },
      "Required .properties[a].items",
      "Required .properties[b]",
    ],
    [{ type: "object", anyOf: [{ properties: { a: {} } }] }, "Required .properties[a]"],
  ]);
});

Deno.test("a field of a structural schema has a type, and branches that only constrain values", () => {
  const anyOf = [{ type: "integer" }, text];
  check((spec, path) => structuralErrors(object({ spec }), path), [
    [{}, "Required .type"],
    [{ type: "array" }, "Required .items"],
    [{ type: "array", items: {} }, "Required .items.type"],
    [{ type: "object", additionalProperties: {} }, "Required .additionalProperties.type"],
    [object({ metadata: text })],
    [{ ...intOrString, anyOf }],
    [{ ...intOrString, allOf: [{ anyOf }, { anyOf: [text] }] }, "Forbidden .allOf[1].anyOf[0].type"],
    [{ ...intOrString, ...open }, "Invalid .preserve-unknown-fields"],
    [{ ...embedded, ...open }, "Required .type"],
    [{ ...embedded, ...open, ...text }, "Invalid .type"],
    [{ ...embedded, type: "object" }, "Required .properties"],
    [{ ...embedded, ...object({ metadata: object({ uid: text }) }) }],
    [{ ...embedded, ...object({ a: text }), additionalProperties: true }, "Forbidden .additionalProperties"],
    [
      { ...text, not: { nullable: false, default: false, items: text } },
      "Forbidden .not.default",
      "Forbidden .not.items.type",
    ],
    [{ ...text, oneOf: [{ properties: { metadata: {} } }] }, "Forbidden .oneOf[0].properties[metadata]"],
  ]);
});

Deno.test("a set has atomic items, and a map list has distinct scalar keys that are always present", () => {
  const list = (kind: string, items: JSONSchemaProps) => ({ type: "array", items, "x-kubernetes-list-type": kind });
  const keyed = (a: JSONSchemaProps, keys = ["a"], required = ["a"]) => ({
    ...list("map", { ...object({ a }), required }),
    "x-kubernetes-list-map-keys": keys,
  });
  check(keywordErrors, [
    [list("set", text)],
    [list("other", text), "NotSupported .list-type"],
    [{ "x-kubernetes-map-type": "atomic" }, "Required .type"],
    [list("atomic", { type: "object", nullable: true })],
    [list("set", { ...text, nullable: true }), "Forbidden .items.nullable"],
    [list("set", list("atomic", text))],
    [list("set", list("set", text)), "Invalid .items.list-type"],
    [list("set", { type: "object" }), "Invalid .items.map-type"],
    [list("map", text), "Required .list-map-keys", "Invalid .items.type"],
    [keyed(text)],
    [{ ...keyed(text), "x-kubernetes-list-type": "atomic" }, "Invalid .list-type"],
    [keyed(text, ["a", "b"]), "Invalid .list-map-keys"],
    [keyed(text, ["a", "a"]), "Invalid .list-map-keys"],
    [keyed({ type: "array" }), "Invalid .items.properties[a].type"],
    [keyed(text, ["a"], []), "Required .items.properties[a].default"],
    [keyed({ ...text, default: "" }, ["a"], [])],
    [keyed({ ...text, nullable: true }), "Forbidden .items.properties[a].nullable"],
  ]);
});

Deno.test("unsupported keywords and malformed rules are reported at their own path", () => {
  const ruled = (more: object) => ({ "x-kubernetes-validations": [{ rule: "true", ...more }] });
  check(keywordErrors, [
    [{ items: [text], uniqueItems: true }, "Forbidden .items", "Forbidden .uniqueItems"],
    [{ ...object({ a: text }), additionalProperties: false }, "Forbidden .additionalProperties"],
    [{ ...embedded, ...object({ kind: { default: "A" } }) }],
    [
      { ...embedded, ...object({ metadata: { additionalProperties: { default: "" } } }) },
      "Forbidden .properties[metadata].additionalProperties.default",
    ],
    [ruled({ rule: "a\nb" }), "Required .validations[0].message"],
    [ruled({ rule: "a\nb", message: "m" })],
    [ruled({ fieldPath: ".a" }), "Invalid .validations[0].fieldPath"],
  ]);
  const unsupported = [{ id: "a" }, { $schema: "a" }, { items: [text] }, {
    "x-kubernetes-preserve-unknown-fields": false,
  }];
  assert.deepEqual([...unsupported, { id: "" }, { items: [] }, open].filter(usesUnsupportedFeature), unsupported);
});

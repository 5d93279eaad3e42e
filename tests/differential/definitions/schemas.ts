/** Every keyword of a schema on every sort of node, and in every sort of place. */
import { stringifyWithBigints } from "../../../api/codec/json.ts";
import type { Json } from "../../../api/json_value.ts";
import { type Case, listOf, objectOf, schemaCase } from "./case.ts";

const text = { type: "string" };
const named = objectOf({ name: text, inner: objectOf({ a: text }) }, { required: ["name"] });
const preserving = { "x-kubernetes-preserve-unknown-fields": true };
const embedded = { "x-kubernetes-embedded-resource": true };

const nodes: Readonly<Record<string, Json>> = {
  string: text,
  integer: { type: "integer", maximum: 5 },
  intOrString: { "x-kubernetes-int-or-string": true },
  untyped: preserving,
  object: named,
  map: { type: "object", additionalProperties: text },
  embedded: { type: "object", ...embedded, ...preserving },
  set: listOf(text, { "x-kubernetes-list-type": "set" }),
  mapList: listOf(named, { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": ["name"] }),
};

const places: Readonly<Record<string, (node: Json) => Json>> = {
  root: (node) => objectOf({ spec: named }, node),
  metadata: (node) => objectOf({ metadata: { type: "object", ...node } }),
  name: (node) => objectOf({ metadata: objectOf({ name: { ...text, ...node } }) }),
  kind: (node) => objectOf({ kind: { ...text, ...node } }),
  embeddedName: (node) => objectOf({ a: objectOf({ metadata: objectOf({ name: { ...text, ...node } }) }, embedded) }),
  embeddedMetadata: (node) => objectOf({ a: objectOf({ metadata: { type: "object", ...node } }, embedded) }),
  rootBranch: (node) => objectOf({ spec: named }, { oneOf: [node] }),
  branch: (node) => objectOf({ a: { ...named, not: node } }),
  item: (node) => objectOf({ a: listOf({ ...text, ...node }) }),
  setItem: (node) => objectOf({ a: { ...nodes.set, items: { ...named, ...node } } }),
  key: (node) => objectOf({ a: { ...nodes.mapList, items: objectOf({ name: { ...text, ...node } }) } }),
  mapValue: (node) => objectOf({ a: { type: "object", additionalProperties: { ...text, ...node } } }),
};

const rules: readonly Json[] = [
  { rule: "true" },
  { rule: " " },
  { rule: "true ||\nfalse" },
  { rule: "self == oldSelf" },
  { rule: "self.name != ''", fieldPath: ".inner.a", reason: "FieldValueRequired" },
  { rule: "true", message: " ", messageExpression: " ", fieldPath: " ", reason: "" },
  { rule: "true", message: "a\nb", messageExpression: "1", reason: "Other" },
  { rule: "true", messageExpression: "'a' + self" },
  { rule: "true", fieldPath: "['name']", optionalOldSelf: false },
  { rule: "true", fieldPath: ".name[0]" },
  { rule: "oldSelf.hasValue()", optionalOldSelf: true },
];

const keywords: Readonly<Record<string, readonly unknown[]>> = {
  "type": [undefined, "null", "text", "string", "object", "array"],
  "format": ["date-time", "other"],
  "default": [null, "", "a/b", 6, 2n ** 63n - 1n, false, [], ["a", "a"], {}, { name: "a" }, { name: 1, other: 1 }, {
    kind: "a b",
  }],
  "nullable": [true, false],
  "description": ["a"],
  "title": ["a"],
  "enum": [[1, "a", null], [2n ** 63n - 1n]],
  "example": [2n ** 63n - 1n, 2n ** 64n],
  "maximum": [2n ** 63n - 1n, 9223372036854775000n],
  "maxItems": [2n ** 63n - 1n],
  "pattern": ["(", "^a(?=b)"],
  "maxLength": [-1, "1", 2n ** 63n - 1n, 2n ** 63n],
  "multipleOf": [0],
  "uniqueItems": [true],
  "required": [["other"]],
  "minProperties": [1],
  "items": [undefined, {}, text, [text], { ...text, unknown: 1, nullable: true }],
  "properties": [{ other: {} }, { kind: { type: "integer" }, metadata: text }, { labels: { type: "object" } }],
  "additionalProperties": [true, false, {}, text, "a"],
  "additionalItems": [true],
  "patternProperties": [{ a: text }],
  "definitions": [{ a: text }],
  "dependencies": [{ a: ["b"] }],
  "$ref": ["#/a"],
  "$schema": ["a"],
  "id": ["a"],
  "anyOf": [[{ type: "integer" }, text], [{ required: ["name"] }, { properties: { other: {} } }]],
  "allOf": [[{ anyOf: [{ type: "integer" }, text] }, { items: { maxLength: 1 } }]],
  "x-kubernetes-preserve-unknown-fields": [true, false],
  "x-kubernetes-embedded-resource": [true],
  "x-kubernetes-int-or-string": [true],
  "x-kubernetes-list-type": [undefined, "", "atomic", "set", "map"],
  "x-kubernetes-list-map-keys": [undefined, ["name", "name"], ["other"], ["inner"]],
  "x-kubernetes-map-type": ["", "atomic", "granular"],
  "x-kubernetes-validations": rules.map((rule) => [rule]),
};

const selectable = ".spec.name .spec.inner .spec.other .spec .metadata.name .spec['name'] spec.name . .spec. .map.a";

export function schemaCases(): Case[] {
  const changes = Object.entries(keywords).flatMap(([keyword, values]) =>
    values.map((value) => ({ name: `${keyword} = ${stringifyWithBigints(value)}`, change: { [keyword]: value } }))
  );
  const withMetadata = objectOf({ spec: named, map: nodes.map, metadata: objectOf({ name: text }) });
  const many = [..."abcdefghi"];
  return [
    ...changes.flatMap(({ name, change }) => [
      ...Object.entries(nodes).map(([sort, node]) =>
        schemaCase("schemas", `${sort} ${name}`, objectOf({ a: { ...node, ...change } }))
      ),
      ...Object.entries(places).map(([place, wrap]) => schemaCase("schemas", `${place} ${name}`, wrap(change))),
      schemaCase("schemas", `statusRoot ${name}`, objectOf({ spec: named }, change), { subresources: { status: {} } }),
    ]),
    ...selectable.split(" ").map((jsonPath) =>
      schemaCase("schemas", `selectable ${jsonPath}`, withMetadata, { selectableFields: [{ jsonPath }] })
    ),
    schemaCase("schemas", "nine selectable fields", objectOf(Object.fromEntries(many.map((name) => [name, text]))), {
      selectableFields: many.map((name) => ({ jsonPath: `.${name}` })),
    }),
  ];
}

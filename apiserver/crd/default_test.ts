import assert from "node:assert/strict";
import type { JSONSchemaProps } from "../../api/gen/types.ts";
import { dropNulls, setDefaults } from "./default.ts";
import { compileSchema } from "./schema.ts";

const one = { default: 1 };

function after(change: typeof setDefaults, props: JSONSchemaProps, value: unknown): unknown {
  change(value, compileSchema(props, null));
  return value;
}

Deno.test("a default replaces an absent field, and a null that is not allowed in a field, list or map", () => {
  const properties = { a: one, b: one, c: one, d: { ...one, nullable: true }, e: {} };
  assert.deepEqual(after(setDefaults, { properties }, { b: null, c: 0, d: null }), { a: 1, b: 1, c: 0, d: null });
  assert.deepEqual(after(setDefaults, { items: one }, [null, 0]), [1, 0]);
  assert.deepEqual(after(setDefaults, { items: { properties: { a: one } } }, [null, {}]), [null, { a: 1 }]);
  assert.deepEqual(after(setDefaults, { additionalProperties: one }, { a: null, b: 0 }), { a: 1, b: 0 });
});

Deno.test("a null is dropped only from a known field that is neither nullable nor defaulted", () => {
  const items = { properties: { a: {}, b: one, c: { nullable: true }, d: {} } };
  const kept = { b: null, c: null, d: 0, unknown: null };
  assert.deepEqual(after(dropNulls, { items }, [{ a: null, ...kept }]), [kept]);
  assert.deepEqual(after(dropNulls, { additionalProperties: {} }, { a: null }), {});
  assert.deepEqual(after(dropNulls, { additionalProperties: true }, { a: null }), { a: null });
});

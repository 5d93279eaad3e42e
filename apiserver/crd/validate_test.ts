import assert from "node:assert/strict";
import type { JSONSchemaProps } from "../../api/gen/types.ts";
import { featuresOf } from "../../api/versions/mod.ts";
import { limits } from "../limits.ts";
import { compileSchema } from "./schema.ts";
import { isKnownFormat, validateValue } from "./validate.ts";

const features = featuresOf({ kubernetesVersion: "1.36" });

function messages(props: JSONSchemaProps, value: unknown): string[] {
  return validateValue(value, compileSchema(props, null), "spec", features).map(({ message }) => message);
}

Deno.test("each schema keyword accepts values up to its boundary and rejects those beyond it", () => {
  const branches = [{ minimum: 2 }, { multipleOf: 2 }];
  const cases: [JSONSchemaProps, valid: unknown[], invalid: unknown[]][] = [
    [{}, [null, 1, "a", [], {}], []],
    [{ type: "integer" }, [1, 2n ** 62n], [1.5, 2 ** 63, "1", null]],
    [{ type: "number" }, [1, 1.5, 1e39], ["1", true]],
    [{ type: "string", nullable: true }, ["", null], [1, []]],
    [{ "x-kubernetes-int-or-string": true }, [1, "a"], [1.5, {}]],
    [{ type: "integer", format: "int32" }, [-(2 ** 31), 2 ** 31 - 1], [-(2 ** 31) - 1, 2 ** 31, []]],
    [{ type: "number", format: "float" }, [1e38], [1e39]],
    [{ type: "string", format: "date" }, ["2020-01-31"], ["soon", 1, null]],
    [{ minLength: 2, maxLength: 3 }, ["ab", "😀😀😀"], ["😀", "abcd"]],
    [{ minimum: 1, maximum: 3 }, [1, 3], [0.5, 3.5, 4n]],
    [{ minimum: 1, maximum: 3, exclusiveMinimum: true, exclusiveMaximum: true }, [2], [1, 3]],
    [{ maximum: 1.5 }, [1.5], [1.6]],
    [{ multipleOf: 3 }, [0, -6, 3n ** 38n], [4, 4.5, 3n ** 38n + 1n]],
    [{ multipleOf: 0.1 }, [0.3], [0.35]],
    [{ multipleOf: 0 }, [], [0]],
    [{ minItems: 1, maxItems: 2, items: { type: "integer" } }, [[1], [1, 2]], [[], [1, 2, 3], [1, "a"]]],
    [{ minProperties: 1, maxProperties: 1 }, [{ a: 1 }], [{}, { a: 1, b: 1 }]],
    [{ required: ["a"] }, [{ a: 0 }], [{ b: 0 }]],
    [{ additionalProperties: true }, [{ a: 1 }], []],
    [{ additionalProperties: false }, [{}], [{ a: 1 }]],
    [{ additionalProperties: { type: "string" } }, [{ a: "" }], [{ a: 1 }]],
    [{ enum: ["a", { b: 1 }] }, ["a", { b: 1 }], ["b", null]],
    [{ anyOf: branches }, [0, 3, 4], [1]],
    [{ oneOf: branches }, [0, 3], [1, 4]],
    [{ allOf: branches }, [4], [0, 1, 3]],
    [{ allOf: branches, anyOf: branches }, [4], [3]],
    [{ anyOf: branches, oneOf: branches }, [3], [4]],
    [{ not: { minimum: 2 } }, [1], [2]],
  ];
  for (const [props, valid, invalid] of cases) {
    const accepted = [...valid, ...invalid].filter((value) => messages(props, value).length === 0);
    assert.deepEqual(accepted, valid, JSON.stringify(props));
  }
});

Deno.test("a schema error names the type that was found and the branch that came closest", () => {
  const branches = [{ minimum: 2 }, { minimum: 4 }];
  const date = { type: "string", format: "date" };
  const cases: [JSONSchemaProps, unknown, RegExp][] = [
    [date, 1, /type date: "int64"$/],
    [date, 1.5, /type date: "float64"$/],
    [date, null, /type string: "null"$/],
    [{ type: "integer", format: "int32" }, "a", /type integer: "string"$/],
    [{ type: "integer", format: "int32" }, 2 ** 31, /with format int32/],
    [{ enum: ["a", 1] }, 2, /values: "a", "1"$/],
    [{ oneOf: branches }, 1, /none valid.*equal to 2$/],
    [{ oneOf: branches }, 5, /2 valid alternatives$/],
    [{ allOf: branches }, 1, /None validated$/],
    [{ allOf: branches }, 3, /equal to 4.*\(allOf\)$/],
    [{ anyOf: [{ minItems: 2 }, { items: { minimum: 7 } }] }, [1], /equal to 7$/],
  ];
  for (const [props, value, expected] of cases) assert.match(messages(props, value).join(), expected);
});

Deno.test("validation stops at the limit of errors", () => {
  const list = new Array(limits.schemaErrors + 2).fill(1);
  assert.equal(messages({ items: { type: "string" } }, list).length, limits.schemaErrors);
  assert.equal(messages({ additionalProperties: false }, { ...list }).length, limits.schemaErrors);
});

Deno.test("a format applies to its own type, and to numbers from Kubernetes 1.36 on", () => {
  const formats = ["int32", "int64", "float", "double", "date", "k8s-short-name", "other"];
  const known = (of: typeof features) =>
    ["integer", "number", "string", "boolean"].map((type) =>
      formats.filter((it) => isKnownFormat(type, it, of)).join()
    );
  assert.deepEqual(known(features), ["int32,int64", "float,double", "date,k8s-short-name", ""]);
  assert.deepEqual(known(featuresOf({ kubernetesVersion: "1.35" })), ["", "", "date,k8s-short-name", ""]);
});

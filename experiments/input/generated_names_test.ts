import assert from "node:assert/strict";
import { objectOf } from "../../tests/kit/objects.ts";
import { GeneratedNames } from "./generated_names.ts";

const pod = (metadata: object) => objectOf("v1", "Pod", "", { metadata });

Deno.test("an object without a name gets the first number that is free in its namespace", () => {
  const names = new GeneratedNames(
    Array.from({ length: 9 }, (_, i) => pod({ name: `a${i + 1}`, namespace: "default" })),
  );
  const given = [
    { generateName: "a", name: "a10" },
    { generateName: "a" },
    { generateName: "a1" },
    { generateName: "a", namespace: "shop" },
  ];
  assert.deepEqual(given.map((each) => names.defers({ object: pod(each), file: "a.yaml" })), [false, true, true, true]);
  assert.deepEqual(names.named().map(({ object }) => object.metadata?.name), ["a11", "a12", "a1"]);
});

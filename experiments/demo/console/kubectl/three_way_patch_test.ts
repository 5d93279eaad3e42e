import { deepStrictEqual as equal } from "node:assert/strict";
import type { Json } from "../../../../api/json_value.ts";
import { deployments, pods } from "../../../../api/resources.ts";
import { patchTypeOf, threeWayPatch } from "./three_way_patch.ts";

type Case = readonly [original: Json, current: Json, wanted: Json, patch: Json];

function check(type: string, field: string, cases: readonly Case[]): void {
  for (const [original, current, wanted, patch] of cases) {
    const versions = { original: { [field]: original }, current: { [field]: current }, wanted: { [field]: wanted } };
    equal(threeWayPatch(versions, type)[field] ?? {}, patch, JSON.stringify(versions));
  }
}

Deno.test("a patch removes only the fields that were applied before, and replaces the lists of unknown kinds", () => {
  equal([patchTypeOf(pods), patchTypeOf({ ...pods, type: "Widget" })], ["strategic", "merge"]);
  check("Widget", "spec", [
    [{ a: 1 }, { a: 1, other: 1 }, { a: 1 }, {}],
    [{ a: 1 }, { a: 2 }, { a: 1 }, { a: 1 }],
    [{ a: 1 }, { a: 1, other: 1 }, {}, { a: null }],
    [{}, { a: 1 }, { a: { b: 1 } }, { a: { b: 1 } }],
    [{}, { a: [1] }, { a: [2] }, { a: [2] }],
  ]);
});

Deno.test("a strategic patch names the changed items of a merged list, and gives their order", () => {
  const a = { name: "a", image: "1" };
  const b = { name: "b", image: "1" };
  const of = (...containers: Json[]) => ({ containers });
  const order = (...names: string[]) => ({ "$setElementOrder/containers": names.map((name) => ({ name })) });
  const ports = [{ containerPort: 53 }, { containerPort: 53, protocol: "UDP" }];
  check(pods.type, "spec", [
    [of(a), of(a), of(a), {}],
    [of(a), of({ ...a, tty: true }), of(a), {}],
    [of(a), of(a), of({ ...a, image: "2" }), { ...of({ ...a, image: "2" }), ...order("a") }],
    [of(a), of(a), of(a, b), { ...of(b), ...order("a", "b") }],
    [of(a, b), of(a, b), of(b, a), order("b", "a")],
    [of(a, b), of(a, b), of(a), { ...of({ $patch: "delete", name: "b" }), ...order("a") }],
    [{}, {}, of(a), of(a)],
    [of(a), of({ ...a, ports }), of({ ...a, ports }), {}],
    [of(a), of({ ...a, ports: [] }), of({ ...a, ports }), {
      ...of({ name: "a", ports: [...ports, { $patch: "replace" }] }),
      ...order("a"),
    }],
  ]);
  check(pods.type, "metadata", [
    [{ finalizers: ["a", "b"] }, { finalizers: ["a", "b", "other"] }, { finalizers: ["b", "c"] }, {
      finalizers: ["c"],
      "$deleteFromPrimitiveList/finalizers": ["a"],
    }],
  ]);
});

Deno.test("a changed union keeps only its wanted keys", () => {
  const rolling = { strategy: { type: "RollingUpdate", rollingUpdate: {} } };
  check(deployments.type, "spec", [
    [{}, rolling, { strategy: { type: "Recreate" } }, { strategy: { type: "Recreate", $retainKeys: ["type"] } }],
    [{}, rolling, { strategy: { rollingUpdate: null } }, { strategy: { rollingUpdate: null } }],
  ]);
});

import { deepStrictEqual as equal, match } from "node:assert/strict";
import type { Json } from "../../api/json_value.ts";
import { diffStates, ignoredText, type IgnoreRule, keptSuffix, maskKeyOf, stateOf } from "./state.ts";

function object(kind: string, fields: Json = {}, metadata: Json = {}): Json {
  return { apiVersion: "v1", kind, metadata: { name: "a", ...metadata }, ...fields };
}

Deno.test("a state leaves out built-in bookkeeping, old ReplicaSets, bare locks and the ignored kinds", () => {
  const owned = { ownerReferences: [] };
  const lock = { annotations: { "control-plane.alpha.kubernetes.io/leader": "me" } };
  const cases: [Json, IgnoreRule[], isKept: boolean][] = [
    [object("Event"), [], false],
    [object("Event", { apiVersion: "example.com/v1" }), [], true],
    [object("ReplicaSet", { spec: { replicas: 0 } }, owned), [], false],
    [object("ReplicaSet", { spec: { replicas: 1 } }, owned), [], true],
    [object("ReplicaSet", { spec: { replicas: 0 } }), [], true],
    [object("StatefulSet", { spec: { replicas: 0 } }, owned), [], true],
    [object("ConfigMap", {}, lock), [], false],
    [object("ConfigMap", { data: { a: "1" } }, lock), [], true],
    [object("Secret", {}, lock), [], true],
    [object("Secret"), [{ kind: "Secret" }], false],
    [object("Secret"), [{ kind: "Pod" }, { kind: "Secret", field: "data" }], true],
  ];
  for (const [each, rules, isKept] of cases) equal(stateOf([each], rules).size, Number(isKept), JSON.stringify(each));
});

Deno.test("generations and node ports are compared by what they mean, and finalizers in any order", () => {
  const fieldsOf = (fields: Json, metadata: Json = {}) => stateOf([object("A", fields, metadata)], []).get("A a");
  const generationAt = (observedGeneration: number) =>
    fieldsOf({ observedGeneration }, { generation: 2 })?.get("observedGeneration");
  equal([generationAt(2), generationAt(1)], ["<current>", "<outdated>"]);
  for (const name of ["nodePort", "healthCheckNodePort"]) equal(fieldsOf({ [name]: 30_001 })?.get(name), `<${name}>`);
  equal(fieldsOf({}, { finalizers: ["b", "a"] }), fieldsOf({}, { finalizers: ["a", "b"] }));
  equal(fieldsOf({ args: ["b", "a"] })?.get("args[0]"), '"b"');
});

Deno.test("objects with generated names are numbered by their content, and an ordinal is no generated name", () => {
  const pod = (name: string, value: number) => object("Pod", { value }, { name, generateName: "web-" });
  const state = stateOf([
    pod("web-bcdfg", 2),
    pod("web-zxwvt", 1),
    pod("web-0", 3),
    object("Pod", { value: 4 }, { name: "plain" }),
  ], []);
  const values = [...state].map(([key, fields]) => [key, fields.get("value")]);
  equal(values, [["Pod web-*", "1"], ["Pod web-* (2)", "2"], ["Pod web-0", "3"], ["Pod plain", "4"]]);
});

Deno.test("a field that is masked for its value must still exist, and only lost data is a difference", () => {
  const stateWith = (field: string, value?: string) =>
    new Map([["A a", new Map(value === undefined ? [] : [[field, value]])]]);
  const one = stateWith("f", "1");
  const two = stateWith("f", "2");
  const absent = stateWith("f");
  const differs = (a = stateWith(""), b = stateWith(""), masked: string[] = []) =>
    diffStates(a, b, new Set(masked)).map(maskKeyOf);
  const valueMask = differs(one, two);
  const presenceMask = differs(absent, one);
  equal([differs(two, one, valueMask), differs(one, absent, valueMask)], [[], presenceMask]);
  equal([differs(two, one, presenceMask), differs(one, absent, presenceMask)], [[], []]);
  const kept = stateWith(`f${keptSuffix}`, "true");
  equal([differs(kept, absent).length, differs(absent, kept).length], [1, 0]);
});

Deno.test("ignoredText() has only the sections that list something", () => {
  equal(ignoredText([], []).match(/^\S.*/gm), ["Never compared:"]);
  const text = ignoredText([{ kind: "Secret" }, { field: "status" }], ["A a f"]);
  match(text, /`ignore`:\n {2}Secret\n {2}any kind status\n.*faults too:\n {2}A a f$/);
});

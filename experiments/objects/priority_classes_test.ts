import assert from "node:assert/strict";
import { objectOf } from "../../tests/kit/objects.ts";
import { classesOfPods, defaultClassOf } from "./priority_classes.ts";

Deno.test("defaultClassOf() takes the lowest of several default classes", () => {
  const classes = [{ value: 1 }, ...[7, 5, 9].map((value) => ({ value, globalDefault: true }))];
  assert.equal(defaultClassOf(classes)?.value, 5);
  assert.equal(defaultClassOf([{ value: 1 }]), undefined);
});

Deno.test("classesOfPods() needs a pod with a class and its value, and leaves out the system's classes", () => {
  const classesOf = (spec: object, kind = "Pod") =>
    classesOfPods([objectOf("v1", kind, "p", { spec })]).map(({ metadata, value }) => [metadata?.name, value]);
  const whole = { priorityClassName: "low", priority: 0 };
  assert.deepEqual(classesOf(whole), [["low", 0]]);
  assert.deepEqual(classesOf(whole, "Database"), []);
  for (
    const spec of [{ priority: 1 }, { priorityClassName: "a" }, { ...whole, priorityClassName: "system-node-critical" }]
  ) {
    assert.deepEqual(classesOf(spec), []);
  }
});

import assert from "node:assert/strict";
import { objectOf } from "../../../tests/kit/objects.ts";
import { hasHelmLabel } from "./releases.ts";
import { sentFormsOf } from "./sent_forms.ts";
import { asHook, releaseWith } from "./testing.ts";

Deno.test("Helm's label goes on a chart's objects except hooks, and in given output only on built-in kinds but Pod", () => {
  const objects = [
    objectOf("v1", "Service", "a"),
    objectOf("v1", "Pod", "a"),
    objectOf("a.example/v1", "Widget", "a"),
    asHook(objectOf("v1", "Secret", "a")),
  ];
  const marked = (isRendered: boolean) =>
    objects.map(sentFormsOf(releaseWith(objects, { isRendered }))).filter(hasHelmLabel).map(({ kind }) => kind);
  assert.deepEqual([marked(true), marked(false)], [["Service", "Pod", "Widget"], ["Service"]]);
});

import assert from "node:assert/strict";
import { selectionOf } from "../selection.ts";
import { app, inputOf } from "../testing.ts";
import { missingWorkloadsOf } from "./missing_workloads.ts";

Deno.test("only a StatefulSet counts as missing when a dump has just its pods", async () => {
  const input = await inputOf([
    app().slice(1),
    app({ kind: "StatefulSet", name: "absent" }).slice(1),
    app({ kind: "StatefulSet", name: "present" }),
  ]);
  assert.deepEqual(missingWorkloadsOf(input, selectionOf([], input)), ["statefulset/absent"]);
});

import assert from "node:assert/strict";
import { lowerBoundOf } from "./lower_bound.ts";

Deno.test("the lower bound uses the kept nodes first, and then the largest others", () => {
  const boundFor = (cpu: number) => lowerBoundOf({ cpu }, [{ cpu: 4 }], [{ cpu: 1 }, { cpu: 8 }]);
  assert.deepEqual([4, 12, 13].map(boundFor), [{ nodes: 1, resource: null }, { nodes: 2, resource: "cpu" }, {
    nodes: 3,
    resource: "cpu",
  }]);
});

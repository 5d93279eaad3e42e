import assert from "node:assert/strict";
import { defaultFeatures } from "../api/versions/mod.ts";
import { ResourceCatalog } from "./catalog.ts";

Deno.test("a built-in group version is local without any CRD, and an unknown one is not", () => {
  const catalog = new ResourceCatalog([], defaultFeatures);
  assert.deepEqual([catalog.hasLocal("", "v1"), catalog.isDynamic("", "v1")], [true, false]);
  assert.deepEqual([catalog.hasLocal("", "v2"), catalog.hasLocal("example.com", "v1")], [false, false]);
});

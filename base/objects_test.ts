import assert from "node:assert/strict";
import { omitUndefined } from "./objects.ts";

Deno.test("omitUndefined() drops undefined properties only, and its result fits exact optional types", () => {
  const port = [80].find((each) => each > 80);
  const options: { name: string; port?: number; owner: null } = omitUndefined({ name: "", port, owner: null });
  assert.deepEqual(Object.entries(options), [["name", ""], ["owner", null]]);
});

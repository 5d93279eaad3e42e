import assert from "node:assert/strict";
import { compareVersions } from "./versions.ts";

Deno.test("API versions are ordered by stability, then by number, and other names come last", () => {
  const ordered = ["v10", "v2", "v11beta2", "v3beta2", "v3beta1", "v12alpha1", "foo1", "foo10"];
  for (const [i, a] of ordered.entries()) {
    for (const [j, b] of ordered.entries()) {
      assert.equal(Math.sign(compareVersions(a, b)), Math.sign(i - j), `${a} ${b}`);
    }
  }
});

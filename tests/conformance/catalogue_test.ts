import assert from "node:assert/strict";
import { defaultKubernetesVersion } from "../../api/versions/mod.ts";
import { behaviours } from "./behaviours.ts";
import { catalogue, catalogueVersion, publishedNames } from "./catalogue.ts";
import { checks } from "./checks.ts";
import { report } from "./run.ts";

Deno.test("every conformance test of the default version is either checked or listed with a reason, exactly once", () => {
  assert.equal(catalogueVersion, defaultKubernetesVersion);
  assert.equal(new Set(publishedNames()).size, 446);
  assert.deepEqual(catalogue().map(({ name }) => name).sort(), publishedNames().sort());
});

Deno.test("every behaviour names a check that exists, and every check belongs to a behaviour", () => {
  assert.deepEqual(new Set(behaviours.map(([, key]) => key)), new Set(Object.keys(checks)));
});

Deno.test("the conformance report counts out of the whole list, and never counts a check that did not run as passed", () => {
  const [first, second] = catalogue().map(({ name }) => name);
  const lines: string[] = [];
  report(
    [{ name: first ?? "", state: "passed", why: "" }, { name: second ?? "", state: "failed", why: "no" }],
    (line) => {
      lines.push(line);
    },
  );
  const [whole = 0, ...parts] = lines.at(-2)?.match(/\d+(?= )/g)?.map(Number) ?? [];
  assert.deepEqual([whole, parts[0], parts.reduce((sum, count) => sum + count)], [446, 2, 446]);
  assert.equal(lines.at(-1), "1 passed, 1 failed");
});

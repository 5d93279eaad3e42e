import assert from "node:assert/strict";
import { defaultKubernetesVersion, kubernetesVersions } from "../../api/versions/mod.ts";
import { behaviours } from "./behaviours.ts";
import { allEntries, catalogue, catalogueVersions, publishedNames } from "./catalogue.ts";
import { checks } from "./checks.ts";
import { report } from "./run.ts";

Deno.test("every conformance test of the default and the newest version is checked or listed with a reason, exactly once", () => {
  assert.deepEqual(catalogueVersions, [defaultKubernetesVersion, kubernetesVersions.at(-1)]);
  const lists = catalogueVersions.map(publishedNames);
  assert.deepEqual(lists.map((names) => new Set(names).size), [446, 462]);
  assert.deepEqual(allEntries().map(({ name }) => name).sort(), [...new Set(lists.flat())].sort());
});

Deno.test("every behaviour names a check that exists, and every check belongs to a behaviour", () => {
  assert.deepEqual(new Set(behaviours.map(([, key]) => key)), new Set(Object.keys(checks)));
});

Deno.test("the conformance report counts out of the whole list, and never counts a check that did not run as passed", () => {
  const [first, second] = catalogue("1.36").map(({ name }) => name);
  const lines: string[] = [];
  report(
    "1.36",
    [{ name: first ?? "", state: "passed", why: "" }, { name: second ?? "", state: "failed", why: "no" }],
    (line) => {
      lines.push(line);
    },
  );
  const [whole = 0, ...parts] = lines.at(-2)?.match(/\d+(?= )/g)?.map(Number) ?? [];
  assert.deepEqual([whole, parts[0], parts.reduce((sum, count) => sum + count)], [446, 2, 446]);
  assert.equal(lines.at(-1), "1 passed, 1 failed");
});

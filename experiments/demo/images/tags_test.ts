import { deepStrictEqual as equal } from "node:assert/strict";
import { releaseOf } from "./tags.ts";

const releases = {
  patches: { "1.2": 4, "1.20": 3 },
  skipped: ["1.2.1"],
  aliases: { stable: "1.2" },
  variants: ["alpine"],
};

Deno.test("a tag stands for the last release that it matches", () => {
  const versions = { latest: "1.20.3", "1": "1.20.3", "1.2": "1.2.4", "1.2.0": "1.2.0", "1.2.4": "1.2.4" };
  for (const [tag, version] of Object.entries(versions)) equal(releaseOf(tag, releases), { version, variant: "" }, tag);
  equal(releaseOf("alpine", releases), { version: "1.20.3", variant: "alpine" });
  equal(releaseOf("stable-alpine", releases), { version: "1.2.4", variant: "alpine" });
});

Deno.test("a plausible tag is unknown, and a misspelt, skipped or far later one does not exist", () => {
  const plausible = "1.2.5 1.2.24 1.40 2 2.2 20260101 edge 1.2b 1.2-perl 1.2-rc1 1.2-alpine-slim";
  const absent = "1.2.1 1.2.25 1.41 2.3 3 lates latest-alpine 1.2-alpin constructor";
  for (const tag of plausible.split(" ")) equal(releaseOf(tag, releases), undefined, tag);
  for (const tag of absent.split(" ")) equal(releaseOf(tag, releases), null, tag);
});

import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { Scratch } from "./dumps/test_layouts.ts";
import { byPath, listTree, mentionsObjects } from "./listing.ts";

Deno.test("listTree() names the links to a directory or to nothing, except those of logs and manifests", async () => {
  using scratch = new Scratch();
  const root = scratch.write(new Map([["sub/a", ""]]));
  const targets = { directory: "sub", file: "sub/a", dangling: "gone", "a.log": "gone", "a.yaml": "gone" };
  for (const [name, target] of Object.entries(targets)) Deno.symlinkSync(target, `${root}/${name}`);
  assert.deepEqual((await listTree(root)).links, ["dangling", "directory"]);
});

Deno.test("listTree() reports a directory that it cannot list", async () => {
  using scratch = new Scratch();
  assert.deepEqual((await listTree(scratch.write("a file"))).unreadable, [""]);
});

Deno.test("byPath() orders by code units, whatever the locale is", () => {
  assert.deepEqual(["B", "a", "b"].map((path) => byPath({ path }, { path: "a" })), [-1, 0, 1]);
});

Deno.test("mentionsObjects() tells manifests, also damaged ones, from values and settings", () => {
  const cases: [string, boolean, encoding?: "utf16le" | "latin1"][] = [
    ["kind: Pod", true],
    ["\ufeffkind: Pod", true, "utf16le"],
    ["kind: Pod\n\0\xff", true, "latin1"],
    ['{"apiVersion": "v1", "kind": ', true],
    ['{"kind": "library"}', false],
    ['{"apiVersion": "v1"}', false],
    ["target:\n  apiVersion: v1\n  kind: Pod", false],
  ];
  for (const [text, expected, encoding] of cases) {
    assert.equal(mentionsObjects(Buffer.from(text, encoding)), expected, text);
  }
});

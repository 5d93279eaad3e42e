import assert from "node:assert/strict";
import { programFile } from "./mod.ts";

Deno.test("programFile() resolves to the TypeScript source when run from source, and to compiled output otherwise", () => {
  assert.equal(programFile("entry/store.ts", "file:///a/platform/program/mod.ts"), "/a/entry/store.ts");
  assert.equal(programFile("entry/store.ts", "file:///a/platform/program/mod.js"), "/a/entry/store.js");
  assert.equal(programFile("deno.json", "file:///a/platform/program/mod.js"), "/a/deno.json");
  assert.equal(programFile("entry/store.ts", "file:///a/.cache/1f.entry/chunk.js"), "/a/entry/store.ts");
});

Deno.test("programFile() gives paths as the disk has them: with spaces, percent signs and letters of any script", () => {
  assert.equal(
    programFile("b.ts", "file:///my%20files/100%25/d%C3%A9p%C3%B4t/platform/program/mod.ts"),
    "/my files/100%/dépôt/b.ts",
  );
});

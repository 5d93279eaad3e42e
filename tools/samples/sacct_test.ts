import assert from "node:assert/strict";
import { repositoryRoot } from "../files.ts";
import { sacctText } from "./sacct.ts";

Deno.test("examples/sacct.txt is up to date with `deno task samples sacct`", () => {
  assert.equal(Deno.readTextFileSync(`${repositoryRoot()}/examples/sacct.txt`), sacctText());
});

import assert from "node:assert/strict";
import { file, report } from "./testing.ts";

Deno.test("report.json holds the whole report", () => {
  assert.deepEqual(JSON.parse(file("report.json", {})), report());
});

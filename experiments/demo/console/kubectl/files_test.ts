import assert from "node:assert/strict";
import { maxFileLength, maxFileObjects } from "../limits.ts";
import { parseFiles } from "./files.ts";

Deno.test("a file may reach its limits of objects and characters, but not pass them", () => {
  const object = '{"apiVersion":"v1","kind":"Pod"}\n';
  const countIn = (text: string) => parseFiles([["a", text]]).length;
  assert.deepEqual(countIn(object.repeat(maxFileObjects)), maxFileObjects);
  assert.throws(() => countIn(object.repeat(maxFileObjects + 1)), /more than 500 objects/);
  assert.deepEqual(countIn(object.padEnd(maxFileLength)), 1);
  assert.throws(() => countIn(object.padEnd(maxFileLength + 1)), /more than 1000000 characters/);
});

import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import { isAlive, readProcessId } from "./process_id.ts";

function procWith(state: string, startTime: number) {
  return { readFile: async () => utf8(`7 (a) b) ${state} ${"0 ".repeat(18)}${startTime} 0`) };
}

Deno.test("isAlive() is false for a zombie, a reused pid and a missing process", async () => {
  const process = await readProcessId(procWith("S", 500), 7);
  assert.deepEqual(process, { pid: 7, startTime: "500" });
  assert.equal(await isAlive(procWith("R", 500), process), true);
  assert.equal(await isAlive(procWith("Z", 500), process), false);
  assert.equal(await isAlive(procWith("S", 501), process), false);
  assert.equal(await isAlive({ readFile: () => Promise.reject(new Error("not found")) }, process), false);
});

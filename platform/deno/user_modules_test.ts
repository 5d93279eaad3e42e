import assert from "node:assert/strict";
import { createUserModules } from "./user_modules.ts";

Deno.test("UserModules reloads a changed module file, and rejects a module that throws or loops forever", async () => {
  const path = await Deno.makeTempFile({ prefix: "a b#", suffix: ".ts" });
  const load = (text: string, loadMs?: number) =>
    Deno.writeTextFile(path, text).then(() => createUserModules(loadMs).load(path));
  try {
    assert.equal(await load("export default 1 as number;"), 1);
    assert.equal(await load("export default 2;"), 2);
    await assert.rejects(load("throw new Error('oops');"), /oops/);
    await assert.rejects(load("for (;;);", 300), /still loading after 300 ms/);
    assert.throws(() =>
      createUserModules().within(20, () => {
        for (;;);
      }), /timed out/);
  } finally {
    await Deno.remove(path);
  }
});

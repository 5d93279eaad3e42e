import assert from "node:assert/strict";
import { fromUtf8 } from "../base/bytes.ts";

Deno.test("asm/score.wasm is what asm/assembly compiles to", async () => {
  const args = ["run", "--allow-all", "--quiet", "build.ts", "--check"];
  const cwd = new URL("compiler", import.meta.url);
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), { args, cwd }).output();
  assert.ok(success, fromUtf8(stdout) + fromUtf8(stderr));
});

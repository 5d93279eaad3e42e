import assert from "node:assert/strict";
import { fromUtf8 } from "../base/bytes.ts";

Deno.test("the checked-in WebAssembly node scorer is up to date with its AssemblyScript source", async () => {
  const args = ["run", "--allow-all", "--quiet", "build.ts", "--check"];
  const cwd = new URL("compiler", import.meta.url);
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), { args, cwd }).output();
  assert.ok(success, fromUtf8(stdout) + fromUtf8(stderr));
});

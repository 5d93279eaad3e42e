import assert from "node:assert/strict";
import { confinedTest } from "./testing.ts";

confinedTest("a confined test has no permission for sockets, programs, FFI or the host's files", async () => {
  const all = [{ name: "net" }, { name: "run" }, { name: "ffi" }, { name: "write", path: "/home" }] as const;
  for (const each of all) assert.notEqual((await Deno.permissions.query(each)).state, "granted", each.name);
});

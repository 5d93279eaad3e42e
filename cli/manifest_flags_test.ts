import assert from "node:assert/strict";
import { CliError } from "../cluster/system/mod.ts";
import { manifestFlags } from "./manifest_flags.ts";

Deno.test("--set without a key is refused by an error that does not quote it", () => {
  assert.throws(
    () => manifestFlags.set.parse("hunter2"),
    (error) => error instanceof CliError && !error.message.includes("hunter2"),
  );
});

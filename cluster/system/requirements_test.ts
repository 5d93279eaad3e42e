import assert from "node:assert/strict";
import { requireUnix } from "./requirements.ts";

Deno.test("requireUnix() refuses Windows in one sentence, and accepts macOS", () => {
  assert.throws(
    () => requireUnix("explore", "windows"),
    /explore needs a POSIX shell and signals, which Windows lacks$/,
  );
  requireUnix("explore", "darwin");
});

import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";

Deno.test("the async leak check passes a retry loop that cleans up, and reports leaked timers, listeners and waiters", async () => {
  // Each count collects all garbage. That takes five times as long under `deno test`, whose heap starts at 85 MB.
  const program = fileURLToPath(new URL("testdata/retry_loops.ts", import.meta.url));
  const args = ["run", "--allow-all", "--no-check", program];
  const { stdout } = await new Deno.Command(Deno.execPath(), { args, stderr: "inherit" }).output();
  assert.match(
    new TextDecoder().decode(stdout),
    /^passed\nError: timers grow [^;\n]+\nError: listeners grow [^;\n]+\nError: waiters grow [^;\n]+\n$/,
  );
});

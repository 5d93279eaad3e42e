import assert from "node:assert/strict";
import { KubernetesProgram } from "./programs.ts";

Deno.test("a program that has exited can be disposed of while its log is still being read", async () => {
  const exited = Promise.withResolvers<void>();
  // The subshell keeps the log open, and speaks once the program has been reaped.
  const script =
    "(while kill -0 $$ 2>/dev/null; do sleep 0.05; done; sleep 0.2; echo gone; sleep 0.2; echo last) >&2 &";
  const program = new KubernetesProgram("sh", ["-c", script], "/", { onLine: () => exited.resolve() });
  await exited.promise;
  await program[Symbol.asyncDispose]();
  assert.equal(program.lastError, "last");
});

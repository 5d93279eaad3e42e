import assert from "node:assert/strict";

Deno.test("runInterruptible() aborts its body when the launcher that started the process is killed", async () => {
  const code = `
    import { runInterruptible } from "${import.meta.resolve("./interruptible.ts")}";
    await runInterruptible((signal) => new Promise(() => {
      signal.onabort = () => (console.log("aborted"), Deno.exit());
      setTimeout(Deno.exit, 10_000);
      Deno.kill(Deno.ppid, "SIGKILL");
    }));`;
  const { stdout } = await new Deno.Command("sh", {
    args: ["-c", 'SAUROPOD_LAUNCHER_PID=$$ "$0" eval "$1" & wait', Deno.execPath(), code],
  }).output();
  assert.equal(new TextDecoder().decode(stdout), "aborted\n");
});

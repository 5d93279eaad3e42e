import assert from "node:assert/strict";

Deno.test("runInterruptible() aborts its body when the launcher that started the process is killed", async () => {
  const code = `
    import { endWithLauncher, runInterruptible } from "${import.meta.resolve("./interruptible.ts")}";
    endWithLauncher();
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

Deno.test("runInterruptible() aborts its body if the launcher was killed while the modules loaded", async () => {
  const code = `
    import "${import.meta.resolve("../cluster/main.ts")}";
    const launcher = Deno.ppid;
    Deno.kill(launcher, "SIGKILL");
    while (Deno.ppid === launcher) await new Promise((resolve) => setTimeout(resolve, 10));
    const { endWithLauncher, runInterruptible } = await import("${import.meta.resolve("./interruptible.ts")}");
    endWithLauncher();
    await runInterruptible((signal) => new Promise(() => {
      signal.onabort = () => (console.log("aborted"), Deno.exit());
      setTimeout(Deno.exit, 10_000);
    }));`;
  const { stdout } = await new Deno.Command("sh", {
    args: ["-c", 'SAUROPOD_LAUNCHER_PID=$$ "$0" eval "$1" & wait', Deno.execPath(), code],
  }).output();
  assert.equal(new TextDecoder().decode(stdout), "aborted\n");
});

Deno.test("a command without a handler ends when its launcher is killed", async () => {
  const code = `
    import { runVerb } from "${import.meta.resolve("./frame.ts")}";
    import { defineVerb } from "${import.meta.resolve("./verb.ts")}";
    async function run() {
      console.log("began");
      Deno.kill(Deno.ppid, "SIGKILL");
      await new Promise((resolve) => setTimeout(resolve, 10_000));
      console.log("went on");
    }
    await runVerb([defineVerb({ name: "work", summary: "", flags: {}, run })], ["work"]);`;
  const { stdout } = await new Deno.Command("sh", {
    args: ["-c", 'SAUROPOD_LAUNCHER_PID=$$ "$0" eval "$1" & wait', Deno.execPath(), code],
  }).output();
  assert.equal(new TextDecoder().decode(stdout), "began\n");
});

import assert from "node:assert/strict";

Deno.test("runInterruptible() aborts its body when the launcher that started the process is killed", async () => {
  const code = `
    import { endWithLauncher } from "${import.meta.resolve("../cluster/system/launcher.ts")}";
    import { runInterruptible } from "${import.meta.resolve("./interruptible.ts")}";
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

Deno.test("a command without a handler ends when its launcher is killed", async () => {
  // The preloaded module prolongs the command: where that would exit, it kills the launcher and waits.
  const preload = `
    const exit = Deno.exit;
    Object.defineProperty(Deno, "exit", { value() {
      console.log("began");
      Deno.kill(Deno.ppid, "SIGKILL");
      setTimeout(() => (console.log("went on"), exit()), 10_000);
    } });`;
  const script = 'SAUROPOD_LAUNCHER_PID=$$ "$0" run -A --quiet --no-check --preload "$1" "$2" --help & wait';
  const main = new URL("../cluster/main.ts", import.meta.url).pathname;
  const args = ["-c", script, Deno.execPath(), `data:text/javascript,${encodeURIComponent(preload)}`, main];
  const { stdout } = await new Deno.Command("sh", { args }).output();
  assert.match(new TextDecoder().decode(stdout), /began\n$/);
});

Deno.test("a clean-up that fails after an interruption is reported with its hint", async () => {
  const code = `
    import { failedError } from "${import.meta.resolve("../cluster/system/mod.ts")}";
    import { runInterruptible } from "${import.meta.resolve("./interruptible.ts")}";
    Deno.exit(await runInterruptible(async (signal) => {
      using _objects = { [Symbol.dispose]() { throw failedError("Cannot remove it", { hint: "do it yourself" }); } };
      await new Promise((_, reject) => {
        signal.onabort = () => reject(signal.reason);
        setTimeout(Deno.exit, 10_000);
        Deno.kill(Deno.pid, "SIGINT");
      });
    }));`;
  const ran = await new Deno.Command(Deno.execPath(), { args: ["eval", code] }).output();
  assert.equal(ran.code, 130);
  assert.match(new TextDecoder().decode(ran.stderr), /broken\n.*Cannot remove it\n +do it yourself\n$/);
});

import assert from "node:assert/strict";
import { wrapInRestartLoop } from "./respawn.ts";

async function until(condition: () => Promise<boolean>): Promise<void> {
  for (const deadline = Date.now() + 10_000; !await condition();) {
    if (Date.now() > deadline) throw new Error(`Still waiting for ${condition}`);
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}

Deno.test("wrapInRestartLoop() restarts a killed program, and one that exits immediately only a few times", async () => {
  const directory = await Deno.makeTempDir({ prefix: "kept-" });
  const start = (script: string) => {
    const { program, args } = wrapInRestartLoop({ program: "sh", args: ["-c", script, "sh", `${directory}/pids`] });
    return new Deno.Command(program, { args: [...args], stderr: "null", detached: true }).spawn();
  };
  const pids = async () => (await Deno.readTextFile(`${directory}/pids`).catch(() => "")).split("\n").slice(0, -1);
  const keeper = start('echo $$ >>"$1"; exec sleep 100');
  try {
    for (const count of [1, 2]) {
      await until(async () => (await pids()).length === count);
      Deno.kill(Number((await pids()).at(-1)), "SIGKILL");
    }
    await until(async () => (await pids()).length === 3);
    Deno.kill(-keeper.pid, "SIGTERM"); // whoever ends them ends both
    await keeper.status;
    assert.equal((await pids()).length, 3);

    await Deno.remove(`${directory}/pids`);
    await start('echo $$ >>"$1"; exit 1').status;
    assert.equal((await pids()).length, 5);
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("wrapInRestartLoop() moves to the next program when one keeps exiting, and passes arguments unchanged", async () => {
  const echo = (word: string) => ({ program: "echo", args: [word] });
  const { program, args } = wrapInRestartLoop(echo("first"), echo('$HOME "second"'));
  const { stdout } = await new Deno.Command(program, { args: [...args] }).output();
  assert.equal(new TextDecoder().decode(stdout), "first\n".repeat(5) + '$HOME "second"\n'.repeat(5));
});

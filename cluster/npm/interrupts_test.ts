import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";

/** The child prints a line for each SIGINT, until it gets SIGTERM. */
const launcher = `
  import { spawn } from "node:child_process";
  import { forwardInterrupts } from "${import.meta.resolve("./interrupts.ts")}";
  const script = 'trap "echo interrupted" INT; trap exit TERM; read -r _; echo ready; while :; do sleep 0.05; done';
  const child = spawn("/bin/sh", ["-c", script], { stdio: ["pipe", "inherit", "inherit"] });
  const stop = forwardInterrupts(child);
  const kill = child.kill.bind(child);
  child.kill = (signal) => (console.log("forwarded"), kill(signal));
  child.stdin.write("\\n");
  await new Response(Deno.stdin.readable).text();
  await stop();
  Deno.kill(child.pid, "SIGTERM");
  child.on("exit", () => Deno.exit());`;

Deno.test("the npm launcher passes on a SIGINT to its pid, but not one that its whole process group got", async () => {
  const child = new Deno.Command(Deno.execPath(), {
    args: ["eval", launcher],
    stdin: "piped",
    stdout: "piped",
    detached: true,
  }).spawn();
  const watchdog = setTimeout(() => Deno.kill(-child.pid, "SIGKILL"), 60_000);
  const reader = child.stdout.pipeThrough(new TextDecoderStream()).getReader();
  let output = "";
  async function readLines(count: number): Promise<void> {
    while (output.split("\n").length <= count) {
      const { value } = await reader.read();
      if (value === undefined) return;
      output += value;
    }
  }
  await readLines(1);
  Deno.kill(child.pid, "SIGINT");
  await readLines(3);
  Deno.kill(-child.pid, "SIGINT");
  await readLines(4);
  await child.stdin.close();
  await readLines(Infinity);
  const { success } = await child.status;
  clearTimeout(watchdog);
  assert.equal(output, "ready\nforwarded\ninterrupted\ninterrupted\n");
  assert.ok(success);
});

Deno.test("the npm launcher exits with 130 and a message if a signal ends its child before that handles it", async () => {
  const root = await Deno.makeTempDir();
  try {
    // The launcher finds the CLI by its own path, so a copy of it runs a stand-in.
    const source = (await Deno.readTextFile(new URL("launcher.ts", import.meta.url)))
      .replaceAll(/(?<=from ")\.[^"]+/g, (path) => import.meta.resolve(path));
    await Deno.mkdir(`${root}/cluster/npm`, { recursive: true });
    await Deno.writeTextFile(`${root}/cluster/npm/launcher.ts`, source);
    await Deno.writeTextFile(
      `${root}/cluster/main.js`,
      'Deno.kill(Deno.pid, "SIGTERM"); setTimeout(() => {}, 10_000);',
    );
    await Deno.writeTextFile(`${root}/deno.json`, "{}");
    const config = fileURLToPath(new URL("../../deno.json", import.meta.url));
    const { code, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "--allow-all", "--no-check", `--config=${config}`, `${root}/cluster/npm/launcher.ts`],
    }).output();
    assert.match(new TextDecoder().decode(stderr), /Interrupted/);
    assert.equal(code, 130);
  } finally {
    await Deno.remove(root, { recursive: true });
  }
});

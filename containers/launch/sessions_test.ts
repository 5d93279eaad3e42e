import { deepStrictEqual as deepEqual, rejects, strictEqual as equal } from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { containerTest, type TestWorld } from "./testing.ts";
import type { ExecSpec } from "./types.ts";

/** A container that waits, and a command's spec for it. */
async function waiting(world: TestWorld) {
  const spec = world.spec(["sleep", "1000"]);
  const { pid, ended } = await world.launcher.start(spec);
  return {
    command: (command: string, change: Partial<ExecSpec> = {}): ExecSpec => ({
      ...world.spec(command),
      pid,
      terminal: null,
      stdin: false,
      ...change,
    }),
    async end() {
      await world.launcher.signal([pid], "SIGKILL");
      await ended;
    },
  };
}

/** Reads until `text` has come. */
async function readUntil(reader: ReadableStreamDefaultReader<Uint8Array>, text: string): Promise<string> {
  for (let read = "";;) {
    if (read.includes(text)) return read;
    const { value, done } = await reader.read();
    if (done) throw new Error(`The stream ended before ${JSON.stringify(text)}: ${JSON.stringify(read)}`);
    read += fromUtf8(value);
  }
}

containerTest(
  "Launcher.exec runs a command among a container's processes, with its streams and its exit code",
  async (world) => {
    const { command, end } = await waiting(world);
    const script = "cat; cat /proc/1/cmdline; echo no >&2; exit 5";
    const session = await world.launcher.exec(command(script, { stdin: true, uid: 7 }));
    const writer = session.stdin?.getWriter();
    await writer?.write(utf8("from outside\n"));
    await writer?.close();
    const [stdout, stderr] = await Promise.all([session.stdout, session.stderr].map((s) => new Response(s).text()));
    deepEqual([stdout, stderr, await session.exitCode], ["from outside\nsleep\x001000\0", "no\n", 5]);
    await end();
  },
);

containerTest(
  "Launcher.exec fails for a command that is not in PATH, and kill() ends a running command with 137",
  async (world) => {
    const { command, end } = await waiting(world);
    const missing = await world.launcher.exec({ ...command(""), argv: ["nosuch"] });
    await Promise.all([
      rejects(missing.exitCode, { message: 'exec: "nosuch": executable file not found in $PATH' }),
      missing.stdout.cancel(),
      missing.stderr.cancel(),
    ]);
    const asUser = await world.launcher.exec(command("echo to >/dev/stdout", { uid: 7, gid: 7 }));
    const [said] = await Promise.all([new Response(asUser.stdout).text(), asUser.stderr.cancel(), asUser.exitCode]);
    deepEqual([said, Deno.statSync("/dev/null").uid], ["to\n", 0]); // its input was the machine's /dev/null

    const endless = await world.launcher.exec(command("echo ready; exec sleep 1000"));
    const reader = endless.stdout.getReader();
    await readUntil(reader, "ready");
    endless.kill();
    equal(await endless.exitCode, 137);
    equal((await reader.read()).done, true); // the command held the other end
    await endless.stderr.cancel();
    await end();
  },
);

containerTest("Launcher.exec with a TTY supports resizing, and delivers Ctrl-C as SIGINT", async (world) => {
  const { command, end } = await waiting(world);
  const terminal = { rows: 33, columns: 111 };
  const script = "trap 'echo interrupted; exit 9' INT; tty; stty size; read line; stty size; while :; do sleep 1; done";
  const session = await world.launcher.exec(command(script, { stdin: true, terminal }));
  const reader = session.stdout.getReader();
  const writer = session.stdin?.getWriter();
  equal(await readUntil(reader, "111\r\n"), "/dev/pts/0\r\n33 111\r\n");
  await session.resize(50, 200);
  await writer?.write(utf8("go on\n"));
  equal(await readUntil(reader, "200\r\n"), "go on\r\n50 200\r\n");
  await writer?.write(utf8("\x03"));
  equal(await readUntil(reader, "interrupted\r\n"), "^Cinterrupted\r\n");
  while (!(await reader.read()).done);
  equal(await session.exitCode, 9);
  await writer?.close().catch(() => {}); // nobody reads it any more
  await session.stderr.cancel();
  await end();
});

containerTest(
  "Launcher.attachStdin can attach to a container's stdin repeatedly, until one attachment closes it",
  async (world) => {
    const spec = world.spec("cat; echo over", { stdin: true });
    const { ended } = await world.launcher.start(spec);
    const first = world.launcher.attachStdin(spec.directory).getWriter();
    await first.write(utf8("one\n"));
    await until(() => Deno.readTextFileSync(`${spec.directory}/stdout`) === "one\n");
    await first.abort();
    const second = world.launcher.attachStdin(spec.directory).getWriter();
    await second.write(utf8("two\n"));
    await second.close();
    await ended;
    equal(Deno.readTextFileSync(`${spec.directory}/stdout`), "one\ntwo\nover\n");
  },
);

containerTest(
  "a container with a TTY writes to one file, reads typed input, and gets resizes",
  async (world) => {
    const script = "tty; read line; stty size; echo got $line >/dev/console; echo no >&2";
    const spec = world.spec(script, { stdin: true, terminal: true });
    const { pid, ended } = await world.launcher.start(spec);
    const output = () => Deno.readTextFileSync(`${spec.directory}/stdout`);
    await until(() => output() === "/dev/pts/0\r\n");
    await world.launcher.resizeTerminal(pid, 40, 120);
    const writer = world.launcher.attachStdin(spec.directory).getWriter();
    await writer.write(utf8("text\n"));
    await writer.close();
    await ended;
    equal(output(), "/dev/pts/0\r\ntext\r\n40 120\r\ngot text\r\nno\r\n");
  },
);

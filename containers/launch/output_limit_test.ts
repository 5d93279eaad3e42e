import { ok, strictEqual as equal } from "node:assert/strict";
import { until } from "../../platform/deno/test_wait.ts";
import { containerTest, openLauncher } from "./testing.ts";

const maxOutputBytes = 64 * 1024;

containerTest(
  "a container blocks when its output file is full, and resumes without loss once the file is truncated",
  async (world) => {
    const spec = world.spec(["seq", "1000000"], { maxOutputBytes });
    const path = `${spec.directory}/stdout`;
    const { pid, ended } = await world.launcher.start(spec);
    let text = "";
    for (let round = 0; round < 3; round++) {
      await until(() => Deno.statSync(path).size >= maxOutputBytes);
      await until(() => Deno.readTextFileSync(`/proc/${pid}/stat`).includes(") S ")); // blocked on its pipe
      ok(Deno.statSync(path).size < maxOutputBytes + 8192);
      text += Deno.readTextFileSync(path);
      Deno.truncateSync(path);
    }
    ok(Array.from({ length: 50_000 }, (_, index) => `${index + 1}\n`).join("").startsWith(text));
    await world.launcher.signal([pid], "SIGKILL");
    await ended;
  },
);

containerTest("a container's final output is kept even beyond the output size limit", async (world) => {
  const { stdout } = await world.run("head -c 20000 /dev/zero; echo last", { maxOutputBytes: 100 });
  equal(stdout.length, 20_005);
});

containerTest("a launcher that first runs on a full disk can still unmount", async (world) => {
  const small = `${world.directory}/small`;
  const mounted = `${world.directory}/mounted`;
  try {
    for (const directory of [small, mounted]) {
      Deno.mkdirSync(directory);
      await world.launcher.mountMemory(directory, { sizeBytes: 256 * 1024, mode: 0o700 });
    }
    await Deno.writeFile(`${small}/filler`, new Uint8Array(1 << 20)).catch(() => {});
    await openLauncher(small).unmount(mounted);
    equal((await world.launcher.below(mounted)).length, 0);
  } finally {
    await world.launcher.unmount(small, mounted);
  }
});

containerTest("a container can be killed when the launcher's disk is full", async (world) => {
  const small = `${world.directory}/small`;
  Deno.mkdirSync(small);
  await world.launcher.mountMemory(small, { sizeBytes: 256 * 1024, mode: 0o700 });
  try {
    const launcher = openLauncher(small);
    await launcher.signal([], "SIGKILL"); // writes its program
    const { pid, ended } = await world.launcher.start(world.spec(["sleep", "100"]));
    await Deno.writeFile(`${small}/filler`, new Uint8Array(1 << 20)).catch(() => {});
    await launcher.signal([pid], "SIGKILL");
    await ended;
  } finally {
    await world.launcher.unmount(small);
  }
});

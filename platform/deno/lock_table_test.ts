import assert from "node:assert/strict";
import { createLockTable } from "./lock_table.ts";
import { until } from "./test_wait.ts";

Deno.test("createLockTable() tracks a process's liveness by a file lock, even when stopped, and is not fooled by pid reuse", async () => {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-locks-" });
  const parent = createLockTable(() => directory);
  const other = createLockTable(() => directory);
  const script = `const { createLockTable } = await import(${JSON.stringify(import.meta.resolve("./lock_table.ts"))});
    globalThis.table = createLockTable(() => ${JSON.stringify(directory)});
    table.register(["SHOWN"]);
    setInterval(gc, 10);`;
  const args = ["eval", "--no-config", "--v8-flags=--expose-gc", script];
  const child = parent.spawn(Deno.execPath(), { args, env: { SHOWN: "yes", HIDDEN: "no" } });
  try {
    const process = parent.identify(child.pid);
    assert.ok(process !== null);
    await until(() => other.identify(child.pid) !== null, { description: "the child registers", timeoutMs: 60_000 });
    child.kill("SIGSTOP");
    assert.deepEqual(other.identify(child.pid), process);
    assert.deepEqual(other.pids(), [child.pid]);
    assert.deepEqual([other.variable(child.pid, "SHOWN"), other.variable(child.pid, "HIDDEN")], ["yes", null]);
    assert.equal(other.uid(child.pid), Deno.uid());
  } finally {
    child.kill("SIGKILL");
    await child.status;
  }
  assert.deepEqual([parent.identify(child.pid), other.identify(child.pid)], [null, null]);
  // After a reboot the file is still there, and its pid belongs to another running process.
  await Deno.writeTextFile(`${directory}/${Deno.ppid}-1700000000000`, "{}");
  assert.equal(other.identify(Deno.ppid), null);
  assert.deepEqual([...Deno.readDirSync(directory)], []);
  await Deno.remove(directory);
});

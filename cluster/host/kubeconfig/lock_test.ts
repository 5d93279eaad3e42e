import assert from "node:assert/strict";
import { ScratchHome } from "../../testing.ts";
import { withKubeconfigLock } from "./lock.ts";

Deno.test("a kubeconfig lock left by a killed command is taken over, and kubectl's lock is respected", async () => {
  using home = new ScratchHome({ "foreign.lock": "" });
  const ours = `${home.path}/ours`;
  const foreign = `${home.path}/foreign`;
  const killed = await new Deno.Command(Deno.execPath(), {
    args: [
      "eval",
      `import { withKubeconfigLock } from ${JSON.stringify(import.meta.resolve("./lock.ts"))};
       await withKubeconfigLock(${JSON.stringify(ours)}, async () => Deno.kill(Deno.pid, "SIGKILL"));`,
    ],
  }).output();
  assert.equal(killed.signal, "SIGKILL");
  assert.throws(() => Deno.openSync(`${ours}.lock`, { write: true, createNew: true }), Deno.errors.AlreadyExists);
  const [result] = await Promise.all([
    withKubeconfigLock(ours, () => Promise.resolve("changed")),
    assert.rejects(withKubeconfigLock(foreign, () => Promise.resolve()), /another program is changing it/),
  ]);
  assert.equal(result, "changed");
  assert.deepEqual([...Deno.readDirSync(home.path)].map(({ name }) => name), ["foreign.lock"]);
});

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { must } from "../../../base/assert.ts";
import { hostSystem } from "../../../cluster/system/mod.ts";
import { skipIf } from "../../../platform/deno/test_tools.ts";
import { ProcessTree } from "./process_tree.ts";

const name = "a process tree counts a child's CPU time once, while it runs and after it has ended";

Deno.test(skipIf(hostSystem.hasProcfs ? null : "there is no /proc", name), async () => {
  // The child computes and then waits for a line, as its parent does after it.
  const script = `(i=0; while [ $i -lt 100000 ]; do i=$((i+1)); done; echo; read line); echo; read line`;
  const shell = spawn("sh", ["-c", script], { detached: true, stdio: ["pipe", "pipe", "ignore"] });
  const closed = once(shell, "close");
  try {
    const tree = new ProcessTree(must(shell.pid, "the shell has started"), "/no/marker");
    await once(shell.stdout, "data");
    const running = tree.scan();
    assert.deepEqual(running.groups, [shell.pid]);
    assert.ok(running.cpuSeconds >= 0.03, `${running.cpuSeconds} s`);
    const assertUnchanged = () => {
      const { cpuSeconds } = tree.scan();
      assert.ok(Math.abs(cpuSeconds - running.cpuSeconds) < 0.025, `${cpuSeconds} s after ${running.cpuSeconds} s`);
    };
    assertUnchanged();
    shell.stdin.write("\n");
    await once(shell.stdout, "data");
    assertUnchanged();
    shell.stdin.end();
    await closed;
    assertUnchanged();
    assert.deepEqual(tree.scan().groups, []);
  } finally {
    shell.stdin.end();
    await closed;
  }
});

import assert from "node:assert/strict";
import { root, run, succeeded } from "../e2e/harness.ts";
import { rewritingTasks } from "../tasks/forms.ts";

Deno.test("tasks that generate or format files change nothing in a clean copy of the repository", async (t) => {
  const cwd = await Deno.makeTempDir({ prefix: "sauropod-tasks-" });
  try {
    const copy =
      'tar -c -C "$1" --exclude=./.git --exclude=./.cache --exclude=./dist . | tar -x && git init -q && git add -A';
    succeeded(await run("sh", ["-c", copy, "sh", root], { cwd }));
    for (const task of rewritingTasks) {
      await t.step(task, async () => {
        succeeded(await run(Deno.execPath(), ["task", "--quiet", task], { cwd, timeoutMs: 300_000 }));
        assert.equal(succeeded(await run("git", ["diff", "--stat"], { cwd })), "");
      });
    }
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
});

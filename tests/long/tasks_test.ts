import assert from "node:assert/strict";
import { skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { run } from "../e2e/harness.ts";
import { smallestForms } from "../tasks/forms.ts";

for (const [task, form] of Object.entries(smallestForms)) {
  const { args = [], env, prints, exitCodes = [0], needsRoot, programs = [] } = form;
  const obstacle = needsRoot && Deno.uid() !== 0 ? "this test runs as root" : null;
  testWith(programs, skipIf(obstacle, `deno task ${task} passes a minimal smoke run`), async () => {
    const home = await Deno.makeTempDir({ prefix: "sauropod-tasks-" });
    await using cleanUp = new AsyncDisposableStack();
    cleanUp.defer(() => Deno.remove(home, { recursive: true }));
    const options = { env: { SAUROPOD_HOME: home, KUBECONFIG: `${home}/kubeconfig`, ...env }, timeoutMs: 400_000 };
    const { code, stdout, stderr } = await run(Deno.execPath(), ["task", "--quiet", task, ...args], options);
    assert.ok(exitCodes.includes(code) && prints.test(stdout + stderr), `exit code ${code}\n${stdout}\n${stderr}`);
  });
}

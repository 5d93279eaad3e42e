import assert from "node:assert/strict";
import { processesUnder, root, TestHome } from "./harness.ts";

const scenario = `${root}examples/operator/scenario.yaml`;

Deno.test("the operator fault tester (`explore`) reports why it cannot run an operator, and leaves no process behind", async (t) => {
  await using test = await TestHome.make();
  const cwd = `${test.home}/work`;
  await Deno.mkdir(cwd);
  const isClean = async () => (await processesUnder(cwd)).length === 0;
  const cases: [string, string[], number, RegExp][] = [
    ["one that crashes", ["sleep 60 & echo 'no such flag'; exit 3"], 1, /ended with exit code 3.*no such flag/s],
    ["one that never connects", ["sleep 60"], 1, /sent no request within 0.5 s/],
  ];
  for (const [name, script, code, message] of cases) {
    await t.step(name, async () => {
      const wait = name.includes("never") ? "500ms" : "60s";
      const ran = await test.cluster(["explore", "--setup", scenario, "--wait", wait, "--", "sh", "-c", ...script], {
        cwd,
        env: { TMPDIR: cwd },
      });
      assert.deepEqual([ran.code, message.test(ran.stderr)], [code, true], ran.stderr);
      await test.until("the operator has ended", isClean);
      assert.deepEqual([...Deno.readDirSync(cwd)], []);
    });
  }
  await t.step("when explore is killed, so is the operator", async () => {
    const child = test.start([
      "explore",
      "--setup",
      scenario,
      "--",
      "sh",
      "-c",
      'cd "$0"; dirname "$KUBECONFIG" >started; sleep 60',
      cwd,
    ]);
    await test.until("the operator runs", () => Deno.readTextFile(`${cwd}/started`).then(Boolean, () => false));
    child.kill("SIGKILL");
    await child.output();
    await test.until("the operator has ended", isClean);
    await Deno.remove((await Deno.readTextFile(`${cwd}/started`)).trim(), { recursive: true });
  });
});

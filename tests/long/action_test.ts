import assert from "node:assert/strict";
import { parse, stringify } from "yaml";
import { testWith } from "../../platform/deno/test_tools.ts";
import { root, run, succeeded } from "../e2e/harness.ts";
import { action } from "./github_action.ts";

/** package_test.ts runs the action's script. */
testWith(["actionlint"], "actionlint accepts the action, and the manual's workflow", async () => {
  const project = await Deno.makeTempDir({ prefix: "sauropod-action-" });
  async function lint(workflow: string) {
    await Deno.writeTextFile(`${project}/.github/workflows/test.yml`, workflow);
    return await run("actionlint", ["-no-color"], { cwd: project });
  }
  try {
    succeeded(
      await run("sh", ["-c", 'mkdir -p .git .github/workflows && cp -r "$0" .', `${root}action`], { cwd: project }),
    );
    const manual = await Deno.readTextFile(`${root}docs/kind.md`);
    const workflow = /```yaml\n(on: .*?)```/s.exec(manual)?.[1]?.replace(/uses: \S+\/action@.*/, "uses: ./action") ??
      "";
    succeeded(await lint(workflow));
    const ofSurvey = /```yaml\n(on: .*?)```/s.exec(await Deno.readTextFile(`${root}docs/survey.md`))?.[1] ?? "";
    succeeded(await lint(ofSurvey.replace(/uses: \S+\/action@.*/, "uses: ./action")));
    assert.match((await lint(workflow.replace("cluster_name", "name"))).stdout, /input "name" is not defined/);

    // actionlint reads an action's metadata but not its steps, so these become a workflow with the same inputs.
    const inputs = Object.fromEntries(Object.keys(action.inputs).map((name) => [name, { type: "string" }]));
    const jobs = { steps: { "runs-on": "ubuntu-24.04", steps: action.runs.steps } };
    succeeded(await lint(stringify({ on: { workflow_call: { inputs } }, jobs })));
  } finally {
    await Deno.remove(project, { recursive: true });
  }
});

testWith(
  ["actionlint"],
  "actionlint accepts the repository's workflows, which publish only after the tests",
  async () => {
    const directory = `${root}.github/workflows`;
    const files = [...Deno.readDirSync(directory)].map(({ name }) => `${directory}/${name}`);
    succeeded(await run("actionlint", ["-no-color", ...files], { cwd: root }));
    for (const name of ["pages.yml", "release.yml"]) {
      const { test, ...others } = parse(await Deno.readTextFile(`${directory}/${name}`)).jobs;
      assert.equal(test.uses, "./.github/workflows/test.yml");
      // actionlint refuses cycles, so every chain of `needs` ends at the tests.
      for (const job of Object.keys(others)) assert.ok(others[job].needs, `${name}: ${job} waits for nothing`);
    }
  },
);

import { deepStrictEqual as equal, doesNotMatch, match } from "node:assert/strict";
import { parse } from "yaml";
import { must } from "../../../base/assert.ts";
import { ScratchHome } from "../../../cluster/testing.ts";
import { readExperiment } from "../experiment_file/read.ts";
import { maxSteps } from "../limits.ts";
import { groupsOf, planRuns } from "../plan/runs.ts";
import { nemesisFileOf } from "./nemesis_file.ts";

const source = "apiVersion: sauropod.dev/v1alpha1\nkind: Experiment\nsteps: [{ nemesis: 1m }]\n";

async function fileOf(directory: string, fields: string, stepCount: number): Promise<string> {
  const experiment = await readExperiment(source, `${directory}/a.yaml`);
  const run = must(planRuns(groupsOf(experiment, ["live"]), experiment)[0], "a run is planned");
  return nemesisFileOf(
    { ...experiment, source: source + fields },
    run,
    [Array(stepCount).fill({ sleep: "1s" })],
    `${directory}/out`,
  ) ?? "";
}

Deno.test("a nemesis's file adapts only the relative paths that exist to its own directory", async () => {
  using home = new ScratchHome({ "app/a.yaml": "", "out/b.yaml": "" });
  const text = await fileOf(home.path, `cluster: { name: app, manifests: [app, out, missing, ${home.path}/app] }`, 1);
  equal(parse(text).cluster, { name: "app", manifests: ["../app", ".", "missing", `${home.path}/app`] });
});

Deno.test("a nemesis's file says so if it has more steps than a file may have", async () => {
  doesNotMatch(await fileOf(".", "", maxSteps), /remove the others/);
  match(await fileOf(".", "", maxSteps + 1), /remove the others/);
});

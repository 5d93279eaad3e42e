import assert from "node:assert/strict";
import { parse } from "yaml";
import { experimentText } from "../../experiments/engine/report/text.ts";
import { examples, run } from "./virtual_experiment.ts";

Deno.test("replicas.yaml compares one replica with three in points, and judges only the three", async () => {
  const fields = parse(await Deno.readTextFile(`${examples}experiments/replicas.yaml`));
  const cluster = { ...fields.cluster, manifests: ["experiments/hello-single.yaml"] };
  const report = await run({ ...fields, cluster, repeat: 1 });
  assert.equal(report.verdict, "green");
  assert.deepEqual(report.expectations.map(({ variant }) => variant), ["steps.0.replicas=3", "steps.0.replicas=3"]);
  assert.ok((report.runs[0]?.traffic[0]?.outageMs ?? 0) > 300_000, "one replica would not meet the limits");
  assert.match(experimentText(report), /^steps\.0\.replicas=3 .* -\d+ points in one run$/m);
});

import assert from "node:assert/strict";
import { parseAllDocuments, stringify } from "yaml";
import { allowOneEviction, rollOneByOne } from "../../experiments/survey/remedies/remedies.ts";
import { app, budget, fixture } from "../../experiments/survey/testing.ts";
import { manifestText } from "../kit/objects.ts";
import { web } from "../sim/survey/manifests.ts";
import { findKubectl, run, succeeded, TestHome } from "./harness.ts";

Deno.test("the real Kustomize takes the files of a remedy that has two patches and a new budget", async () => {
  await using test = await TestHome.make();
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const spec = { maxReplicas: 3, scaleTargetRef };
  const autoscaler = { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name: "web" }, spec };
  const manifest = `${test.home}/app.yaml`;
  await Deno.writeTextFile(manifest, manifestText([web(), autoscaler]));
  const small = ["--control-planes", "1", "--workers", "2", "--zones", "2", "--only", "node"];
  await test.cluster(["chaos", "survey", "-f", manifest, ...small, "--out", `${test.home}/out`]);
  const page = await Deno.readTextFile(`${test.home}/out/report.html`);
  const namedAs = (what: string) =>
    [...page.matchAll(RegExp(`the ${what} \\S+/(out/remedies/\\S+\\.yaml)`, "g"))].map(([, path]) => path);
  const kustomization = {
    resources: ["app.yaml", ...namedAs("new object")],
    patches: namedAs("patch").map((path) => ({ path })),
  };
  await Deno.writeTextFile(`${test.home}/kustomization.yaml`, JSON.stringify(kustomization));
  const built = succeeded(await run(await findKubectl(), ["kustomize", test.home]));
  const specs = Object.fromEntries(parseAllDocuments(built).map((each) => [each.get("kind"), each.toJS().spec]));
  assert.equal(specs.Deployment.template.spec.topologySpreadConstraints.length, 2);
  assert.equal(specs.HorizontalPodAutoscaler.minReplicas, 2);
  assert.equal(specs.PodDisruptionBudget.maxUnavailable, 1);
  // `kubectl patch` reads only a file's first document.
  for (const { path } of kustomization.patches) {
    assert.equal(parseAllDocuments(await Deno.readTextFile(`${test.home}/${path}`)).length, 1);
  }
});

Deno.test("the real Kustomize makes no quoted number of a patch for a quoted percentage", async () => {
  await using test = await TestHome.make();
  const strategy = { rollingUpdate: { maxUnavailable: "100%", maxSurge: "0%" } };
  const loose = budget({ maxUnavailable: "51%" });
  const { workload } = await fixture([app({ spec: { strategy } }), loose]);
  const patches = [rollOneByOne(workload), ...workload.budgets.map(allowOneEviction)].flatMap((each) => each.patches)
    .map((each) => ({ patch: stringify(each, { compat: "yaml-1.1" }) }));
  await Deno.writeTextFile(`${test.home}/kustomization.yaml`, stringify({ resources: ["app.yaml"], patches }));
  // The percentages of a dump may be defaults that the manifest lacks.
  for (const spec of [{ strategy }, {}]) {
    const texts = [app({ spec })[0], loose].map((each) => stringify(each).replace(/\d+%/g, '"$&"'));
    await Deno.writeTextFile(`${test.home}/app.yaml`, texts.join("---\n"));
    const built = succeeded(await run(await findKubectl(), ["kustomize", test.home]));
    const specs = Object.fromEntries(parseAllDocuments(built).map((each) => [each.get("kind"), each.toJS().spec]));
    assert.deepEqual(specs.Deployment.strategy.rollingUpdate, { maxUnavailable: 0, maxSurge: 1 });
    assert.equal(specs.PodDisruptionBudget.maxUnavailable, "1%");
  }
});

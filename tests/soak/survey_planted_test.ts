import assert from "node:assert/strict";
import { must } from "../../base/assert.ts";
import { VirtualPool } from "../../experiments/engine/run/virtual_pool.ts";
import { objectsOfText } from "../../experiments/input/portable.ts";
import { causes } from "../../experiments/survey/causes/mod.ts";
import { examine } from "../../experiments/survey/examination.ts";
import { casesOf, sightingsOf } from "../../experiments/survey/findings.ts";
import { type SurveyInput, surveyInputOf } from "../../experiments/survey/input/input.ts";
import { plainCluster } from "../../experiments/survey/of_files.ts";
import { selectionOf } from "../../experiments/survey/selection.ts";
import type { Finding } from "../../experiments/survey/survey.ts";
import type { Cause } from "../../experiments/survey/weakness.ts";
import { manifestText } from "../kit/objects.ts";
import { seedsOfVariable } from "../kit/seeds.ts";
import { inNamespace, surveyOf } from "../sim/survey/manifests.ts";
import { type Planted, planted } from "../sim/survey/planted.ts";

/** `SURVEY_SEEDS=20` repeats the surveys with that many seeds, and `SURVEY_ALONE=1` gives each application its own. */
const seeds = seedsOfVariable("SURVEY_SEEDS", 1);
const isAlone = Deno.env.get("SURVEY_ALONE") !== undefined;

/** No patch can widen a required node affinity, since only its author knows where the pods may run. */
const withoutRemedy = ["majority-in-one-zone"];

async function* findingsOf(
  applications: readonly Planted[],
  version: "weak" | "twin",
): AsyncGenerator<{ readonly application: Planted; readonly findings: readonly Finding[]; readonly seed: number }> {
  const surveys = Map.groupBy(applications, ({ name, dump }) => isAlone || dump !== undefined ? name : "");
  for (const seed of seeds) {
    for (const some of surveys.values()) {
      const objects = some.flatMap((each) => inNamespace(each.name, each[version]));
      const report = await surveyOf(objects, { dump: some[0]?.dump, seed });
      assert.equal(report.isComplete, true, report.coverage.notCovered.join("\n"));
      for (const application of some) {
        const isOwn = ({ namespace, workload }: Finding) =>
          namespace === application.name || workload.includes(`/${application.name}/`);
        yield { application, findings: report.findings.filter(isOwn), seed };
      }
    }
  }
}

Deno.test("a survey names each planted weakness and nothing else, and its patches remove them", async () => {
  const found: Record<string, object> = {};
  const wanted: Record<string, object> = {};
  for await (const { application: { name, findings: expected }, findings, seed } of findingsOf(planted, "weak")) {
    const key = `${name}, seed ${seed}`;
    const causes = findings.map(({ severity, cause }) => `${severity}: ${cause}`);
    found[key] = { causes, isPatchRejected: findings.some((each) => each.isPatchRejected) };
    wanted[key] = { causes: expected, isPatchRejected: withoutRemedy.includes(name) };
    for (const { line } of findings) assert.ok(line !== null && line > 0);
  }
  assert.deepEqual(found, wanted);
});

Deno.test("a survey finds nothing in the sound twin of any planted weakness", async () => {
  const distinct = [...new Map(planted.map((each) => [JSON.stringify(each.twin), each])).values()];
  for await (const { application, findings, seed } of findingsOf(distinct, "twin")) {
    assert.deepEqual(findings.map(({ explanation }) => explanation), [], `${application.name}, seed ${seed}`);
  }
});

async function weakInputOf(applications: readonly Planted[], dump: Planted["dump"]): Promise<SurveyInput> {
  const read = (objects: readonly object[]) => objectsOfText(manifestText(objects), "input.yaml");
  const fields = { timers: "upstream", ...dump ? { controlPlanes: 1 } : { controlPlanes: 3, workers: 6, zones: 3 } };
  return surveyInputOf({
    paths: ["input.yaml"],
    read: await read(applications.flatMap(({ name, weak }) => inNamespace(name, weak))),
    ...dump && { source: { file: "cluster.yaml" }, dump: await read(dump) },
    plain: await plainCluster(fields),
    fields,
    pathOf: (path) => path,
  });
}

Deno.test("without the cause that explains it, a planted weakness is still an error", async () => {
  using pool = new VirtualPool();
  const passed: string[] = [];
  for (const [dump, some] of Map.groupBy(planted, (each) => each.dump)) {
    const input = await weakInputOf(some, dump);
    const selection = selectionOf([], input);
    const options = {
      seed: 1,
      signal: new AbortController().signal,
      selection,
      pool,
      copyResults: new Map(),
      onProgress() {},
    };
    const examination = must(await examine(input, options), "nothing interrupts it");
    const weaknessesBy = (list: readonly Cause[]) =>
      Map.groupBy(
        casesOf(sightingsOf(examination, selection, list)).map(({ weakness }) => weakness),
        ({ workload, blamed }) => (workload ?? blamed).namespace,
      );
    const usual = weaknessesBy(causes);
    assert.deepEqual(new Set(usual.keys()), new Set(some.map(({ name }) => name)));
    for (const omitted of causes) {
      const left = weaknessesBy(causes.filter((each) => each !== omitted));
      for (const [name, own] of usual) {
        const errors = left.get(name)?.filter(({ severity }) => severity === "error") ?? [];
        for (const { damage, severity } of own.filter(({ cause }) => cause === omitted.name)) {
          // The damage itself must be reported, since another error of the same application could hide its silence.
          const isReported = damage === undefined
            ? severity === "warning" || errors.length > 0
            : errors.some((each) => each.cause === "unexplained" && each.blamed === damage.object);
          if (!isReported) passed.push(`${name} without ${omitted.name}`);
        }
      }
    }
  }
  assert.deepEqual(passed, []);
});

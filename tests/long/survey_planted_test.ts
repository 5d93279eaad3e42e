import assert from "node:assert/strict";
import type { Finding } from "../../experiments/survey/survey.ts";
import { inNamespace, surveyOf } from "../sim/survey/manifests.ts";
import { type Planted, planted } from "../sim/survey/planted.ts";

/** `SURVEY_SEEDS=20` repeats the surveys with that many seeds, and `SURVEY_ALONE=1` gives each application its own. */
const seeds = Array.from({ length: Number(Deno.env.get("SURVEY_SEEDS") ?? 1) }, (_, i) => i + 1);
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

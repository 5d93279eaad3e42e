import { deepStrictEqual as equal, ok } from "node:assert/strict";
import { defaultCluster } from "../../../engine/experiment_file/read.ts";
import { virtualSubject } from "../../../engine/subjects/virtual.ts";
import { TestConsole } from "../testing.ts";

Deno.test("kubectl wait ends as soon as its condition holds, and otherwise at its timeout", async () => {
  const { request } = await defaultCluster();
  await using subject = await virtualSubject({ ...request, workers: 1 }, [], 1, { isAbridged: true });
  using shell = new TestConsole(subject);
  const { clock } = subject.platform;
  await subject.drive(() => shell.ok("kubectl create deployment web --image=a:1 --image=b:1"));
  await subject.drive(() => shell.ok("kubectl wait deploy/web --for=condition=Available --timeout=-1s"));
  const met = "deployment.apps/web condition met";
  const timedOut = "error: timed out waiting for the condition";
  const unmet = `${timedOut} on deployments/web`;
  const unrecognized = (goal: string) =>
    [`deploy/web --for=${goal}`, `error: unrecognized condition: "${goal}"`] as const;
  const cases: (readonly [string, string])[] = [
    ["deploy/web --for=condition=available=TRUE", met],
    ["deploy/web --for=condition=Available=false", unmet],
    ["deploy/web --for=condition=Absent", unmet],
    ["deploy/web --for=jsonpath={.spec.replicas}", met],
    ["deploy/web --for=jsonpath={.spec.replicas}=1", met],
    ["deploy/web --for=jsonpath={.spec.replicas}=2", unmet],
    ["deploy/web --for=jsonpath={.spec.absent}", unmet],
    ["deploy/web --for=jsonpath={.spec.absent}=undefined", unmet],
    [`deploy/web --for='jsonpath={.status.conditions[?(@.type=="Available")].status}="True"'`, met],
    ["deploy/web --for=jsonpath={.spec}=1", "error: jsonpath leads to a nested object or list which is not supported"],
    [
      "deploy/web --for='jsonpath={.spec.template.spec.containers[*].name}=a'",
      "error: given jsonpath expression matches more than one value",
    ],
    ...["condition", "other=a", "jsonpath=", "jsonpath=.a=", "jsonpath=.a=1=2"].map(unrecognized),
    ["deploy/web --for=create", met],
    ["deploy/absent --for=create", timedOut],
    ["deploy -l a=b --for=create", timedOut],
    ["deploy/web --for=delete", unmet],
    ["deploy/absent --for=delete", ""],
    ["deploy -l a=b --for=condition=Available", "error: no matching resources found"],
    ["deploy/absent --for=condition=Available", 'Error from server (NotFound): deployments.apps "absent" not found'],
  ];
  for (const [words, text] of cases) {
    const startMs = clock.monotonic();
    const outcome = await subject.drive(() => shell.run(`kubectl wait ${words} --timeout=1s`));
    equal(outcome, { code: text === met || text === "" ? 0 : 1, text }, words);
    const tookMs = clock.monotonic() - startMs;
    ok(text.startsWith(timedOut) ? tookMs >= 900 && tookMs < 2_000 : tookMs < 500, `${words} took ${tookMs} ms`);
  }
  const atOnce = await subject.drive(() => shell.run("kubectl wait deploy/web --for=delete --timeout=0"));
  equal(atOnce, { code: 1, text: unmet });
});

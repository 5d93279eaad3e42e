import assert from "node:assert/strict";
import { objectOf, requesting } from "../../tests/kit/objects.ts";
import { VirtualPool } from "../engine/run/virtual_pool.ts";
import { headlessNoteOf, ignoredSettingsOf } from "../engine/traffic/service_notes.ts";
import { parseAccepted } from "./accepted.ts";
import type { SurveyInput } from "./input/input.ts";
import { surveyText } from "./report/text.ts";
import { Runner } from "./runs/runner.ts";
import { judge, type JudgeOptions, type SurveyResult } from "./survey.ts";
import { app, autoscaler, budget, inputOf, manifestInputOf, quotaOn, service } from "./testing.ts";

/** Surveys by placement alone, with a pool that skips every run. */
function judged(input: SurveyInput, options: Partial<JudgeOptions> = {}): Promise<SurveyResult> {
  const pool = Object.assign(new VirtualPool(), { run: async () => null });
  return judge(input, { seed: 1, signal: new AbortController().signal, onProgress() {}, ...options }, {
    paths: [],
    pool,
    version: "1",
  });
}

Deno.test("a survey is incomplete if it is interrupted, or if a resource that it needs was not read", async () => {
  const input = await inputOf([app(), budget()]);
  const without = (...resources: string[]) =>
    judged({ ...input, gaps: resources.map((resource) => ({ resource, text: `No ${resource}.` })) });
  const incomplete = { isComplete: false, green: false };
  assert.partialDeepStrictEqual(await without("ingresses"), { isComplete: true, green: true });
  assert.partialDeepStrictEqual(await without("ingresses", "pods"), { ...incomplete, whyIncomplete: ["No pods."] });
  assert.partialDeepStrictEqual(await judged(input, { signal: AbortSignal.abort() }), incomplete);
});

Deno.test("a survey says that it drained without budgets only if it drained and knows none", async () => {
  const input = await inputOf([app()]);
  assert.ok((await judged(input, { only: ["drain"] })).drainedWithoutBudgets);
  assert.ok(!(await judged(input, { only: ["zone"] })).drainedWithoutBudgets);
  assert.ok(!(await judged({ ...input, knowsBudgets: true })).drainedWithoutBudgets);
});

Deno.test("a patch's file says whether it is a new object, and the report has the files of its experiments", async () => {
  for (const [budgets, isNewObject] of [[[], true], [[budget({ maxUnavailable: 2 })], false]] as const) {
    const files = { "a.yaml": "" };
    const { findings, inputFiles } = await judged({ ...await inputOf([app(), budgets]), knowsBudgets: true, files });
    const { patch, isPatchRejected, dependsOnOrder } = findings.find(({ cause }) => cause.includes("budget")) ?? {};
    assert.partialDeepStrictEqual(patch?.files, [{ name: patch?.name, isNewObject }]);
    assert.deepEqual([isPatchRejected, dependsOnOrder, patch?.isPreference, inputFiles], [
      false,
      undefined,
      undefined,
      files,
    ]);
  }
});

Deno.test("an accepted finding passes without a patch, and an entry that matches nothing is named", async () => {
  const input = await inputOf([app({ on: ["n0"] }), service()]);
  const accepted = parseAccepted(
    "- { object: deployment/web, reason: known }\n- { cause: no room }\n- budgets-unknown",
    "a.yaml",
  );
  const report = await judged(input, { accepted });
  assert.partialDeepStrictEqual(report, { green: true, findings: [{ accepted: "known", patch: null }] });
  assert.deepEqual(report.notes.join().match(/line \d/g), ["line 2"]);
  assert.deepEqual((await judged(input, { accepted, only: ["zone"] })).notes, []);
  const earlier = parseAccepted("findings: [{ object: deployment/web, severity: warning }]", "report.json");
  assert.equal((await judged(input, { accepted: earlier })).green, false);
});

Deno.test("a report marks the outage of a Job as excused, and not that of a Deployment", async () => {
  const input = await inputOf([app({ on: ["n0"] }), app({ kind: "Job", name: "batch", on: ["n0"] })]);
  const { impacts } = await judged(input, { only: ["drain"] });
  assert.deepEqual(Object.fromEntries(impacts.map((each) => [each.workload, each.isExcused])), {
    "deployment/web": undefined,
    "job/batch": true,
  });
});

Deno.test("a budget that makes a StatefulSet count as a quorum announces the error that follows", async () => {
  async function nextErrorsOn(...on: string[]) {
    const { findings } = await judged({ ...await inputOf([app({ kind: "StatefulSet", on })]), knowsBudgets: true });
    return findings.find(({ cause }) => cause === "no budget")?.patch?.nextErrors;
  }
  assert.deepEqual(await nextErrorsOn("n0", "n0", "n1"), [{ object: "statefulset/web", cause: "quorum lost" }]);
  assert.deepEqual(await nextErrorsOn("n0", "n1", "n2"), []);
});

Deno.test("a warning fails a survey only with --fail-on warning", async () => {
  const input = await inputOf([app(), service({ selector: { app: "none" } })]);
  for (const failOn of ["error", "warning"] as const) {
    const { green, isComplete, whyIncomplete } = await judged(input, { failOn, only: ["installation"] });
    assert.deepEqual([green, isComplete, whyIncomplete], [failOn === "error", true, undefined]);
  }
});

Deno.test("a survey needs a workload with replicas, and is incomplete if it judges nothing", async () => {
  const off = app({ name: "off", on: [] });
  await assert.rejects(judged(await inputOf([off])), /dump.yaml has none/);
  assert.equal((await judged(await inputOf([off, app({ unready: 2 })]))).isComplete, false);
  assert.equal((await judged(await inputOf([app()]), { only: ["scale"] })).isComplete, false);
});

Deno.test("a report has no impact for a blocked drain, and names what got no requests", async () => {
  const report = await judged(await inputOf([app(), service(), budget({ maxUnavailable: 0 })]), { only: ["drain"] });
  assert.deepEqual([report.impacts, report.unmeasured], [[], ["deployment/web", "service/web"]]);
  assert.deepEqual(report.triedLosses.map(({ notEvicted }) => notEvicted), [
    ["deployment/web"],
    ["deployment/web"],
    [],
  ]);
  assert.deepEqual(report.nodes?.map(({ canDrain }) => canDrain), [false, false, true]);
});

Deno.test("a finding numbers the files of its patch, marks a preference, and says why a patch is withheld", async () => {
  const findingOn = async (on: string[], spec = {}) =>
    (await judged({ ...await inputOf([app({ on, spec })]), knowsBudgets: true }, { only: ["node"] })).findings[0];
  const { patch } = await findingOn(["n0"]) ?? {};
  assert.deepEqual(patch?.files.map(({ name, isNewObject }) => [name, isNewObject]), [[
    "remedies/deployment-web-single-replica.yaml",
    false,
  ], ["remedies/deployment-web-single-replica.2.yaml", true]]);
  assert.equal(patch?.isPreference, undefined);
  assert.partialDeepStrictEqual(patch?.after.impact, { before: 2, lowest: 1 });
  assert.equal((await findingOn(["n0", "n1"]))?.patch?.isPreference, true);
  assert.partialDeepStrictEqual(await findingOn(["n0", "n0"], { paused: true }), {
    patch: null,
    isPatchRejected: true,
    whyPatchUnsafe: "the workload is paused, partitioned or updated by hand",
  });
});

Deno.test("a workload that does not start gets a patch, which is tried beside the other manifests", async () => {
  const container = { readinessProbe: { tcpSocket: { port: "http" } } };
  const report = await judged(await manifestInputOf([app({ container }), app({ name: "other" })]), {
    only: ["installation"],
  });
  assert.deepEqual(report.findings.map(({ cause, patch }) => [cause, patch?.files.length]), [[
    "probe port matches nothing",
    1,
  ]]);
  assert.deepEqual([report.coverage.unjudged, report.nodes], [["deployment/web"], undefined]);
});

Deno.test("a budget of manifests is named without its namespace, and is accepted by either name", async () => {
  const objects = [...app(), budget({ maxUnavailable: 0 }), objectOf("example.com/v1", "Certificate", "tls")];
  const input = await manifestInputOf(
    objects.map((each) => ({ ...each, metadata: { ...each.metadata, namespace: "shop" } })),
  );
  for (const name of ["web", "shop/web"]) {
    const accepted = parseAccepted(`- { object: poddisruptionbudget/${name}, reason: known }`, "a.yaml");
    const { findings, skippedKinds } = await judged(input, { accepted, only: ["drain"] });
    assert.deepEqual(findings.map((each) => [each.object, each.accepted]), [["poddisruptionbudget/web", "known"]]);
    assert.deepEqual(skippedKinds, ["Certificate"]);
  }
});

Deno.test("a report names what it judged, its excuses, and a drain without budgets among other losses", async () => {
  const input = await inputOf([app({ kind: "DaemonSet" })]);
  const report = await judged(input, { only: ["n0"], accepted: parseAccepted("- { cause: no room }", "a.yaml") });
  assert.deepEqual([report.coverage.judged, report.green, report.drainedWithoutBudgets, report.notes], [
    ["daemonset/web"],
    true,
    true,
    [],
  ]);
  assert.match(report.excuses.join(), /DaemonSet/);
  assert.equal((await judged(input, { only: ["installation"] })).drainedWithoutBudgets, undefined);
});

Deno.test("an interrupted survey keeps its findings, but tries no remedy and is incomplete", async () => {
  const controller = new AbortController();
  const phases: string[] = [];
  const report = await judged(await inputOf([app({ on: ["n0"] })]), {
    only: ["loss of n0"],
    signal: controller.signal,
    onProgress(_done, _all, phase) {
      phases.push(phase);
      controller.abort();
    },
  });
  assert.deepEqual([report.isComplete, phases.includes("remedies")], [false, false]);
  assert.match(report.findings[0]?.explanation ?? "", /^It has one pod/);
});

Deno.test("a report merges the notes about headless Services, and drops one that a finding covers", async () => {
  const input = await inputOf([
    app(),
    service({ internalTrafficPolicy: "Local" }),
    service({ selector: { app: "none" } }, "empty"),
  ]);
  const notes = [
    headlessNoteOf("service/a", "5 s"),
    headlessNoteOf("service/b", "5 s"),
    "service/empty has hints.",
    ...ignoredSettingsOf(service({ internalTrafficPolicy: "Local" }), {}),
  ];
  const accepted = parseAccepted("- { cause: local traffic policy }", "a.yaml");
  const { run } = Runner.prototype;
  Runner.prototype.run = async () => ({ evidence: [], missed: [], notes, problem: undefined });
  try {
    const report = await judged(input, { only: ["installation", "loss of n2"], fullSimulation: true, accepted });
    assert.match(report.notes.join("\n"), /^Each of service\/a.* service\/b is headless.*\nservice\/empty has hints.$/);
  } finally {
    Runner.prototype.run = run;
  }
});

Deno.test("--only may select a budget or a Service that has no workload", async () => {
  const input = await inputOf([
    app(),
    app({ name: "down", unready: 2 }),
    budget({ selector: { matchLabels: { app: "none" } }, maxUnavailable: 1 }, "orphan"),
    service({ selector: { app: "none" } }, "orphan"),
    service({ selector: { app: "down" } }, "down"),
  ]);
  for (const word of ["pdb/orphan", "service/orphan"]) {
    assert.partialDeepStrictEqual(await judged(input, { only: [word] }), { green: true, isComplete: true });
  }
  const accepted = parseAccepted("- object: deployment/down\n- object: service/down", "a.yaml");
  assert.deepEqual((await judged(input, { only: ["service/down"], accepted })).whyIncomplete, [
    "No workload was judged.",
  ]);
});

Deno.test("a survey is incomplete if --only selects an object that has no pods and is not examined", async () => {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const input = await inputOf([
    app(),
    objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "web", { spec: { scaleTargetRef, maxReplicas: 3 } }),
    objectOf("v1", "ConfigMap", "settings"),
  ]);
  for (const word of ["horizontalpodautoscaler/web", "configmap/settings"]) {
    assert.deepEqual((await judged(input, { only: [word] })).whyIncomplete, ["No workload was judged."]);
  }
});

Deno.test("a survey is incomplete if --only selects nothing but a Job or an operator's resource in manifests", async () => {
  const input = await manifestInputOf([
    app(),
    objectOf("batch/v1", "Job", "once", { spec: { template: { spec: { ...requesting(1), restartPolicy: "Never" } } } }),
    objectOf("postgresql.cnpg.io/v1", "Cluster", "db", { spec: { instances: 3 } }),
  ]);
  for (const word of ["job/once", "cluster/db"]) {
    assert.deepEqual((await judged(input, { only: [word] })).whyIncomplete, ["No workload was judged."]);
  }
});

Deno.test("a workload whose slow rollout was cut short completes a survey if another loss was judged", async () => {
  const input = await manifestInputOf([app(), service(), budget()]);
  const state = { before: 2, spared: 2, lowest: 2, after: 2, isServed: true, obstacle: null, refusals: [] };
  const times = { downMs: 0, requests: [], hasStoppedPod: false, isEstimate: false };
  const { run } = Runner.prototype;
  Runner.prototype.run = async function (this: Runner, plan) {
    const { loss, workloads } = plan;
    if (loss.kind !== "rollout") return await run.call(this, plan);
    const evidence = workloads.map((workload) => ({ ...state, times, shortMs: 0, loss, workload, isUnfinished: true }));
    return { evidence, missed: [], notes: [], problem: "it is slow" };
  };
  try {
    const { isComplete, coverage, findings } = await judged(input, { only: ["rollout", "node", "not judged"] });
    assert.deepEqual([isComplete, coverage.unjudged, findings.length], [true, ["deployment/web"], 1]);
    assert.deepEqual((await judged(input, { only: ["rollout"] })).whyIncomplete, ["No workload was judged."]);
  } finally {
    Runner.prototype.run = run;
  }
});

/** A binding without its policy may deny any request, and so every eviction. */
const denyingBinding = objectOf("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", "keep", {
  spec: { policyName: "p", validationActions: ["Deny"] },
});
const agent = app({ name: "agent", kind: "DaemonSet", on: ["n0", "n1", "n2"] });

Deno.test("a survey that has judged no workload does not pass, even if its findings are accepted", async () => {
  const input = await inputOf([app(), budget(), denyingBinding]);
  for (const options of [{}, { only: ["drain"] }, { accepted: parseAccepted("- cause: not judged", "a.yaml") }]) {
    const report = await judged(input, options);
    assert.match(surveyText(report, { out: null }), /^Failed.*Incomplete: No workload was judged/s);
    assert.deepEqual([report.green, report.isComplete], [false, false]);
  }
});

Deno.test("a survey of drains alone does not pass if it has judged none of them", async () => {
  const input = await inputOf([app({ on: ["n0", "n1", "n2"] }), agent, budget(), denyingBinding]);
  const { green, whyIncomplete } = await judged(input, { only: ["drain"] });
  assert.deepEqual([green, whyIncomplete], [false, ["No drain was judged, and no other loss was tried."]]);
  assert.partialDeepStrictEqual(await judged(input), { isComplete: true, doubts: [{ code: "workload-not-judged" }] });
});

Deno.test("a drain that evicts nothing does not make up for the drains that were not judged", async () => {
  const objects = [app(), agent, budget(), denyingBinding];
  for (const input of [await inputOf(objects), await manifestInputOf(objects)]) {
    const report = await judged(input, { only: ["drain"] });
    assert.deepEqual(report.whyIncomplete, ["No drain was judged, and no other loss was tried."]);
    assert.match(surveyText(report, { out: null }), /^Failed.* 2 of 3 drains not judged\./s);
  }
  assert.equal((await judged(await inputOf([agent, denyingBinding]), { only: ["drain"] })).green, true);
});

Deno.test("the first line of a partial survey counts the workloads and drains that it has judged", async () => {
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": "default" } };
  const spec = { policyName: "p", validationActions: ["Deny"], matchResources: { namespaceSelector } };
  const elsewhere = app({ name: "other", on: ["n2", "n2"] })
    .map((each) => ({ ...each, metadata: { ...each.metadata, namespace: "shop" } }));
  const binding = objectOf("admissionregistration.k8s.io/v1", "ValidatingAdmissionPolicyBinding", "keep", { spec });
  const report = await judged(await inputOf([app(), elsewhere, budget(), binding]), { only: ["drain", "not judged"] });
  assert.match(
    surveyText(report, { out: null }),
    /^Inconclusive.* 1 of 2 workloads judged.* 2 of\s3 drains not\sjudged\./s,
  );
});

Deno.test("a scaling counts from the pods that exist, although the workload wants its maximum already", async () => {
  const causesOf = async (...objects: Parameters<typeof inputOf>[0]) =>
    (await judged(await inputOf(objects), { only: ["scale"] })).findings.map(({ cause }) => cause);
  assert.deepEqual(await causesOf(app({ spec: { replicas: 3 } }), autoscaler(3), quotaOn("pods", 2, 2)), [
    "quota blocks",
  ]);
  assert.deepEqual(await causesOf(app({ spec: { replicas: 3 } }), autoscaler(4), quotaOn("pods", 3, 2)), [
    "quota blocks",
  ]);
  assert.deepEqual(await causesOf(app({ cpu: 5, on: ["n0", "n1", "n2", ""] }), autoscaler(4)), ["cannot scale"]);
});

Deno.test("a scaling is not judged if the workload lacks ready pods for an unknown reason", async () => {
  for (const shape of [{ spec: { replicas: 3 } }, { on: ["n0", "n1", "n2"], unready: 1 }]) {
    const input = await inputOf([app(shape), autoscaler(3), app({ name: "other" })]);
    const { coverage, whyIncomplete } = await judged(input, { only: ["scale"] });
    assert.deepEqual(coverage.unjudged, ["deployment/web"]);
    assert.match(coverage.notCovered.join(), /scaling was not judged: deployment.web/);
    assert.deepEqual(whyIncomplete, ["No scaling was judged, and no other loss was tried."]);
    assert.equal((await judged(input, { only: ["scale", "drain", "deployment/web"] })).isComplete, true);
  }
});

Deno.test("a survey says why it is incomplete if every workload has its autoscaler's maximum", async () => {
  const { coverage, whyIncomplete } = await judged(await inputOf([app(), autoscaler(2)]), { only: ["scale"] });
  assert.deepEqual(whyIncomplete, ["--only selected no loss."]);
  assert.match(coverage.notCovered.join(), /maximum already.*deployment.web/);
});

Deno.test("a scaling is not judged during a rollout, also if that has no new pod yet", async () => {
  const unjudgedWith = async (status: object) => {
    const [deployment = {}, ...pods] = app();
    const withStatus = { ...deployment, status };
    const input = await inputOf([withStatus, pods, autoscaler(3)]);
    return (await judged(input, { only: ["scale"] })).coverage.unjudged;
  };
  const status = { observedGeneration: 1, replicas: 2 };
  assert.deepEqual(await unjudgedWith(status), ["deployment/web"]);
  assert.deepEqual(await unjudgedWith({ ...status, updatedReplicas: 1 }), ["deployment/web"]);
  assert.deepEqual(await unjudgedWith({ ...status, updatedReplicas: 2 }), []);
});

Deno.test("the new pods of a scaling get a LimitRange's raised default limit", async () => {
  const requests = { cpu: "1" };
  const [deployment = {}] = app({ container: { name: "c", resources: { requests } } });
  const pods = app({
    annotations: { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container c" },
    container: { name: "c", resources: { requests, limits: { cpu: "1" } } },
  }).slice(1);
  const causesWith = async (cpu: string) => {
    const range = objectOf("v1", "LimitRange", "l", { spec: { limits: [{ type: "Container", default: { cpu } }] } });
    const input = await inputOf([deployment, pods, range, autoscaler(3), quotaOn("limits.cpu", 3, 2)]);
    return (await judged(input, { only: ["scale"] })).findings.map(({ cause }) => cause);
  };
  assert.deepEqual([await causesWith("1"), await causesWith("2")], [[], ["quota blocks"]]);
});

Deno.test("the new pods of a scaling keep their larger request when a LimitRange's default limit has grown", async () => {
  const [deployment = {}] = app({ container: { name: "c", resources: {} } });
  const text = "LimitRanger plugin set: cpu request for container c; cpu limit for container c";
  const pods = app({
    annotations: { "kubernetes.io/limit-ranger": text },
    container: { name: "c", resources: { requests: { cpu: "2" }, limits: { cpu: "2" } } },
  }).slice(1);
  const limits = [{ type: "Container", default: { cpu: "3" }, defaultRequest: { cpu: "1" } }];
  const range = objectOf("v1", "LimitRange", "l", { spec: { limits } });
  const input = await inputOf([deployment, pods, range, autoscaler(3), quotaOn("requests.cpu", 5, 4)]);
  assert.deepEqual((await judged(input, { only: ["scale"] })).findings.map(({ cause }) => cause), ["quota blocks"]);
});

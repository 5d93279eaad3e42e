import assert from "node:assert/strict";
import { readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import { parseAccepted } from "../../../experiments/survey/accepted.ts";
import { surveyFiles } from "../../../experiments/survey/report/files.ts";
import { surveyText } from "../../../experiments/survey/report/text.ts";
import { hostLabel } from "../../kit/objects.ts";
import { budget, node, service, spreadOver, surveyOf, web } from "./manifests.ts";

const small = { controlPlanes: 1, workers: 2, zones: 1 };
const hookless = { container: { lifecycle: undefined } };

Deno.test("a warning fails a survey only with failOn, and an accepted error never does", async () => {
  const objects = [web(hookless), service({ selector: { app: "wbe" } }, "stray"), service(), budget()];
  const options = { ...small, only: ["rollout", "installation"] };
  const red = await surveyOf(objects, options);
  assert.deepEqual(red.findings.map(({ severity, object }) => `${severity} ${object}`), [
    "error service/stray",
    "warning deployment/web",
  ]);
  assert.equal(red.green, false);
  const { patch, outage } = red.findings[1] ?? assert.fail();
  assert.ok(outage !== null && outage.failed > 0 && patch?.after.outage?.failed === 0);

  const accepted = parseAccepted("- { object: svc/default/stray, reason: a <b>test</b> | @team }", "accepted.yaml");
  const green = await surveyOf(objects, { ...options, accepted });
  assert.equal(green.green, true);
  assert.match(surveyText(green, { out: "out" }), /0 errors, 1 warning, 1 accepted\.$/);
  const files = surveyFiles(green, "out");
  const { results } = JSON.parse(files["report.sarif"] ?? "").runs[0];
  assert.equal(results.length, 1, "an accepted finding opens no alert");
  assert.deepEqual([results[0].level, results[0].locations[0].physicalLocation.region], ["warning", { startLine: 1 }]);
  assert.match(files["junit.xml"] ?? "", /failures="0"[^]*name="no readiness probe"\/>/);
  assert.doesNotMatch(files["summary.md"] ?? "", /<b>|@team| \| @/);
  assert.equal((await surveyOf(objects, { ...options, accepted, failOn: "warning" })).green, false);
});

Deno.test("a file of accepted findings refuses what would accept more than was meant", () => {
  assert.throws(() => parseAccepted("- { objekt: deployment/web, cause: single replica }", "a"), /line 1.*has objekt/);
  assert.throws(() => parseAccepted("- { cause: single replika }", "a"), /Not one of: /);
  assert.throws(() => parseAccepted("- deployment/web", "a"), /needs an object or a cause/);
  assert.deepEqual(parseAccepted("# nothing yet\n", "a"), []);
  const report = JSON.stringify({ findings: [{ severity: "error", object: "deployment/web", cause: "no preStop" }] });
  assert.deepEqual(parseAccepted(report, "a"), [{
    object: "deployment/web",
    cause: "no preStop",
    reason: "",
    line: 1,
  }]);
});

Deno.test("a survey refuses a word of only that names nothing, and does not pass without a loss", async () => {
  await assert.rejects(surveyOf([web()], { only: ["deployment/wbe"] }), /--only deployment\/wbe names nothing/);
  assert.equal((await surveyOf([web()], { ...small, only: ["zone"] })).green, false, "a single zone is never lost");
});

function pod(name: string, nodeName: string, { cpu = "1", owner = "web-1" } = {}): object {
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "ReplicaSet", name: owner, uid: owner, controller: true }];
  const containers = [{ name: "c", image: "a", resources: { requests: { cpu } } }];
  const metadata = { name, labels: { app: owner }, ownerReferences };
  return { apiVersion: "v1", kind: "Pod", metadata, spec: { nodeName, containers } };
}

Deno.test("a survey of a cluster judges the present placement, in the room that other pods leave", async () => {
  const nodes = [node("one", "a", "4"), node("two", "b", "4")];
  const dump = [...nodes, pod("a", "one"), pod("b", "one"), pod("big", "two", { cpu: "3", owner: "big-1" })];
  const { findings, impacts } = await surveyOf([], { dump, only: ["node", "one"] });
  assert.deepEqual(findings.map(({ severity, object, cause }) => `${severity} ${object}: ${cause}`), [
    "error replicaset/web-1: replicas on one node",
    "error replicaset/web-1: no room",
  ]);
  assert.deepEqual(impacts.map(({ before, lowest, after }) => [before, lowest, after]), [[2, 0, 1]]);
});

Deno.test("the experiment of a worst placement starts the workload in the place that is lost", async () => {
  const objects = [web({ pod: { topologySpreadConstraints: undefined } })];
  const { findings: [finding] } = await surveyOf(objects, { ...small, only: ["node"] });
  assert.equal(finding?.cause, "replicas on one node");
  assert.match(finding.patch?.text ?? "", RegExp(hostLabel));
  const text = finding.experiment.text.replace(/ +manifests:\n.*\n/, "");
  const [variant] = (await readExperiment(text, "a.yaml")).variants;
  assert.equal(`kill ${variant?.cluster?.places?.[0]?.target}`, variant?.steps[0]?.text);
});

Deno.test("a survey of only the drains names a pod without a controller, and a budget that keeps unready pods", async () => {
  const status = { phase: "Running", conditions: [{ type: "Ready", status: "False" }] };
  const exhausted = {
    ...budget({ minAvailable: 1, selector: { matchLabels: { app: "web-1" } } }),
    status: { disruptionsAllowed: 0, currentHealthy: 0, desiredHealthy: 1 },
  };
  const bare = { ...pod("debug", "two"), metadata: { name: "debug" } };
  const dump = [node("one", "a", "4"), node("two", "b", "4"), { ...pod("a", "one"), status }, bare, exhausted];
  const namesWith = async (only: string[]) => (await surveyOf([], { dump, only })).findings.map(({ object }) => object);
  assert.deepEqual(await namesWith(["drain"]), ["poddisruptionbudget/web", "pod/debug"]);
  assert.deepEqual(await namesWith(["upgrade", "two"]), ["pod/debug"]);
});

Deno.test("a patch copies no header of a probe, and sets no replicas beside an autoscaler", async () => {
  const livenessProbe = { httpGet: { port: "http", httpHeaders: [{ name: "Authorization", value: "hunter2" }] } };
  const slow = web({ annotations: { "sauropod.dev/start-time": "40s" }, container: { livenessProbe } });
  const report = await surveyOf([slow], { ...small, only: ["installation"] });
  assert.deepEqual(report.findings.map(({ cause }) => cause), ["slow start"]);
  assert.doesNotMatch(JSON.stringify(report), /hunter2/);

  const spec = { maxReplicas: 3, scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" } };
  const autoscaler = { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name: "web" }, spec };
  const { findings: [finding] } = await surveyOf([web(), autoscaler], { ...small, only: ["node"] });
  assert.match(finding?.patch?.text ?? "", /minReplicas: 2/);
  assert.doesNotMatch(finding?.patch?.text ?? "", /\breplicas:/);
});

Deno.test("a patch quotes the labels that kubectl would read as booleans", async () => {
  const labels = { on: "yes" };
  const objects = [
    web({ labels, spec: { selector: { matchLabels: labels } }, pod: { topologySpreadConstraints: [] } }),
  ];
  const { findings: [finding] } = await surveyOf(objects, { ...small, only: ["node"] });
  assert.match(finding?.patch?.text ?? "", /"on": "yes"/);
});

Deno.test("a survey blames no probe that is there when a control plane is lost in a rollout", async () => {
  const only = ["loss of control-plane-2 in a rollout"];
  assert.deepEqual((await surveyOf([web(), service(), budget()], { seed: 13, only })).findings, []);
});

Deno.test("a pod with matchLabelKeys is restored as it was, and so is replaced after its node's loss", async () => {
  const topologySpreadConstraints = [spreadOver(hostLabel, { matchLabelKeys: ["pod-template-hash"] })];
  const { impacts } = await surveyOf([web({ pod: { topologySpreadConstraints } })], {
    ...small,
    only: ["loss of worker-1"],
  });
  assert.deepEqual(impacts.map(({ lowest, after }) => [lowest, after]), [[1, 2]]);
});

Deno.test("the text gives single replicas one line, and leaves the warning about a lone pod's disk to the page", async () => {
  const single = (name: string, shape: Parameters<typeof web>[0] = {}) =>
    JSON.parse(JSON.stringify(web({ ...shape, spec: { replicas: 1 } })).replaceAll('"web"', `"${name}"`));
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec };
  const stored = single("c", { pod: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] } });
  const report = await surveyOf([single("a"), single("b"), stored, claim], { ...small, only: ["node"] });
  assert.deepEqual([...report.overview.informational].map(({ object, cause }) => `${object}: ${cause}`), [
    "deployment/c: volume blocks",
  ]);
  const text = surveyText(report, { out: "out", width: Infinity });
  assert.deepEqual(text.match(/^(error|warning): [^:]*/gm), ["error: single replica"]);
  assert.match(text, /1 more warning.* tested patches for 2 findings/);
});

import assert from "node:assert/strict";
import { deployment, manifestText } from "../../../tests/kit/objects.ts";
import { runBench } from "../../bench_command.ts";
import { experimentFormat } from "../../engine/experiment_file/fields.ts";
import { readExperiment } from "../../engine/experiment_file/read.ts";
import { redactedExperiment } from "../../engine/experiment_file/redact.ts";
import { surveyInputOf } from "../../survey/input/input.ts";
import { plainCluster, survey, type SurveyOptions } from "../../survey/of_files.ts";
import { conclusionOf } from "../../survey/report/sentences.ts";
import { selectionOf } from "../../survey/selection.ts";
import { restoredCluster } from "../completion/restored_cluster.ts";
import { dumpText, nameOf, readCluster } from "../mod.ts";
import { inputOf } from "../testing.ts";
import { generateCluster } from "./test_cluster.ts";
import { clusterInfoDirectory, kubectlGet, Scratch, supportBundle } from "./test_layouts.ts";

const signal = new AbortController().signal;

function surveyOf(options: Partial<SurveyOptions> & Pick<SurveyOptions, "out">): ReturnType<typeof survey> {
  const cluster = { controlPlanes: 1, workers: 2, zones: 1, timers: "upstream" };
  return survey({ paths: [], ...cluster, seed: 1, signal, onProgress() {}, only: ["installation"], ...options });
}

Deno.test("a survey of a dump that may lack pods is incomplete, and an experiment on it knows why", async () => {
  using scratch = new Scratch();
  const file = scratch.write(clusterInfoDirectory(generateCluster(1), "json", ["kube-system", "zoo"]));
  const { isComplete, green, coverage } = await surveyOf({ cluster: { file }, out: scratch.root });
  assert.deepEqual([isComplete, green], [false, false]);
  assert.match(coverage.notCovered.join(), /only some namespaces.*no StatefulSets/);
  const source = JSON.stringify({ ...experimentFormat, cluster: { from: file }, steps: [{ sleep: "1s" }] });
  const { variants: [variant] } = await readExperiment(source, "a.yaml");
  assert.match(variant?.cluster?.missingPods?.join() ?? "", /only some namespaces/);
});

Deno.test("a finding's experiment reads the manifests with the survey's namespace and -R", async () => {
  using scratch = new Scratch();
  const spec = { selector: { app: "wbe" }, ports: [{ port: 80 }] };
  const objects = [deployment("web"), { apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec }];
  const paths = [scratch.write(new Map([["a/web.yaml", manifestText(objects)]]))];
  const { findings: [finding] } = await surveyOf({ paths, namespace: "shop", recursive: true, out: scratch.root });
  const { variants: [variant] } = await readExperiment(finding?.experiment.text ?? "", `${scratch.root}/a.yaml`);
  assert.deepEqual(variant?.cluster?.objects.map(({ object }) => nameOf(object)), [
    "deployment/shop/web",
    "service/shop/web",
  ]);
});

Deno.test("a finding's experiment repeats the values, or reads a redacted copy if --set may hold a password", async () => {
  const containers = [{ name: "c", image: "a", env: [{ name: "PASSWORD", value: "hunter2" }] }];
  const given = { paths: ["chart"], read: await inputOf([deployment("web", { containers })]), fields: {} };
  const plain = await plainCluster({});
  const inputWith = (set: string) =>
    surveyInputOf({ ...given, plain, options: { values: ["a.yaml"], set: [set] }, pathOf: (path) => `../${path}` });
  assert.deepEqual(inputWith("n=2").clusterFields, { manifests: ["../chart"], values: ["../a.yaml"], set: ["n=2"] });
  const { clusterFields, files } = inputWith("n=2,password=hunter2");
  assert.deepEqual(clusterFields, { manifests: ["rendered-manifests.yaml"] });
  assert.match(files["rendered-manifests.yaml"] ?? "", /name: web/);
  assert.doesNotMatch(JSON.stringify(files), /hunter2/);
});

Deno.test("the reports quote an experiment without the values of its set that may be passwords", () => {
  const text = redactedExperiment(
    "cluster: { set: [replicas=2, auth.password=hunter2] }\nvary: { cluster.set: [a=b] }",
  );
  assert.match(text, /replicas=2.*auth\.password=redacted.*\n.*a=redacted/);
});

Deno.test("bench counts a suspended Job's manifest, and names a suspended CronJob", async () => {
  using scratch = new Scratch();
  const containers = [{ name: "c", image: "a", resources: { requests: { cpu: "3" } } }];
  const spec = { parallelism: 2, template: { spec: { restartPolicy: "Never", containers } } };
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { generateName: "a-" },
    spec: { ...spec, suspend: true },
  };
  const cron = { ...job, kind: "CronJob", spec: { suspend: true, schedule: "0 0 * * *", jobTemplate: { spec } } };
  const add = [scratch.write(manifestText([job, job, cron]))];
  const { capacity: [answer], assumptions } = await runBench({ add, nodes: 3 }, {
    signal,
    onStatus() {},
    onFinished() {},
  });
  assert.deepEqual([answer?.pods.placed, answer?.pods.unfit], [3, 1]);
  const named = assumptions.filter(({ field }) => field === "spec.suspend").map(({ object }) => object);
  assert.deepEqual(named, ["job/a-1", "job/a-2", "cronjob/a-1"]);
});

Deno.test("a finding's experiment reads copies of pipes, and the copy of a cluster keeps its gaps", async () => {
  const gaps = [{ text: "No budgets.", resource: "poddisruptionbudgets", isForbidden: true }];
  const text = dumpText(generateCluster(1).objects, { gaps, isListed: true });
  const source = { file: "pipe" };
  const dump = await readCluster({ ...source, text });
  const given = { read: await inputOf([deployment("web")]), plain: await plainCluster({}), fields: {}, pathOf: String };
  const piped = surveyInputOf({ ...given, paths: ["a.yaml"], source, dump, streams: new Set(["a.yaml", "pipe"]) });
  assert.deepEqual(piped.clusterFields, { from: "input/cluster.yaml", manifests: ["piped-manifests.yaml"] });
  assert.match(piped.files["piped-manifests.yaml"] ?? "", /name: web/);
  const copy = await readCluster({ file: "copy", text: piped.files["input/cluster.yaml"] ?? "" });
  assert.deepEqual([copy.gaps, copy.isListed, copy.assumptions[0]?.object], [gaps, true, "poddisruptionbudgets"]);
  const valued = surveyInputOf({
    ...given,
    paths: ["chart"],
    options: { values: ["pipe"] },
    streams: new Set(["pipe"]),
  });
  assert.deepEqual(valued.clusterFields, { manifests: ["rendered-manifests.yaml"] });
});

/** Returns a dump of ready pods, each given by its namespace, its controller's kind and its node. */
function dumpOfPods(pods: readonly (readonly [string, string, string])[]): string {
  const ready = [{ type: "Ready", status: "True" }];
  const status = { allocatable: { cpu: "4", memory: "8Gi", pods: "110" }, conditions: ready };
  const nodes = [...new Set(pods.map(([, , node]) => node))];
  const tolerations = [{
    key: "node.kubernetes.io/unreachable",
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds: 300,
  }];
  const objects = pods.map(([namespace, kind, nodeName]) => {
    const ownerReferences = [{ apiVersion: "apps/v1", kind, name: "a", uid: "1", controller: true }];
    return {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "a-0", namespace, labels: { app: "a" }, ownerReferences },
      spec: { nodeName, tolerations, containers: [{ name: "c", image: "a" }] },
      status: { phase: "Running", conditions: ready },
    };
  });
  return kubectlGet([
    ...nodes.map((name) => ({ apiVersion: "v1", kind: "Node", metadata: { name }, status })),
    ...objects,
  ], "yaml");
}

Deno.test("a survey is incomplete if a selected pod's workload is not in the dump, and says if budgets are unknown", async () => {
  using scratch = new Scratch();
  const file = scratch.write(dumpOfPods([["web", "ReplicaSet", "n1"], ["db", "StatefulSet", "n2"]]));
  const surveyed = (...only: string[]) => surveyOf({ cluster: { file }, out: scratch.root, only });
  const { isComplete, coverage } = await surveyed("installation");
  assert.equal(isComplete, false);
  assert.match(coverage.notCovered.join(), /not judged: statefulset\/db\/a\./);
  assert.match(coverage.notCovered.join(), /The input has no Gateway routes/);
  assert.equal((await surveyed("installation", "namespace/web")).isComplete, true);
  const drained = await surveyed("drain", "n1", "no-budget");
  assert.equal(drained.isComplete, true);
  assert.match(conclusionOf(drained), /Drains were tried without PodDisruptionBudgets/);
});

Deno.test("a pod that outstays its toleration on the only node is not blamed for that toleration", async () => {
  using scratch = new Scratch();
  const file = scratch.write(dumpOfPods([["web", "ReplicaSet", "n1"]]));
  const { findings, losses } = await surveyOf({
    cluster: { file },
    out: scratch.root,
    only: ["node", "never-replaced"],
  });
  assert.deepEqual([losses, findings.map(({ cause }) => cause)], [1, []]);
});

Deno.test("--only takes KIND/NAME outside default if the name is unique or --namespace decides", async () => {
  const objects = [["a", "shop"], ["b", "shop"], ["b", "test"]] as const;
  const read = await inputOf(objects.map(([name, namespace]) => deployment(name, {}, { namespace })));
  const input = surveyInputOf({ paths: ["a.yaml"], read, plain: await plainCluster({}), fields: {}, pathOf: String });
  const selected = (word: string, namespace?: string) =>
    input.application.workloads.filter(selectionOf([word], input, namespace).hasWorkload).map(({ name }) => name);
  assert.deepEqual([selected("deploy/a"), selected("deployment/b", "test")], [["deployment/shop/a"], [
    "deployment/test/b",
  ]]);
  assert.throws(() => selected("deployment/b"), /several namespaces/);
  assert.throws(() => selected("deployment/default/a"), /names nothing/);
});

Deno.test("a support bundle with redacted labels is restored, with an assumption", async () => {
  using scratch = new Scratch();
  const files = [...supportBundle(generateCluster(1), "lists")].map(([path, text]) =>
    [path, String(text).replaceAll(/(?<="(site|app|kubernetes.io\/hostname)": ")[^"]+/g, "***HIDDEN***")] as const
  );
  const { nodes, assumptions } = restoredCluster(await readCluster({ file: scratch.write(new Map(files)) }));
  assert.equal(new Set(nodes.map(({ labels }) => labels["kubernetes.io/hostname"])).size, nodes.length);
  assert.match(JSON.stringify(assumptions), /Redacted values of labels/);
  assert.doesNotMatch(JSON.stringify(assumptions), /refuses it/);
});

Deno.test("the reports quote no comment about a credential, and none beside a replaced value", () => {
  const text = redactedExperiment(
    "# The db password is hunter2\n# A note.\ntraffic:\n- body: a=b # was hunter2\n  rate: 1 # Slow.",
  );
  assert.doesNotMatch(text, /hunter2/);
  assert.match(text, /# A note\.[^]*# Slow\./);
});

Deno.test("a ReplicaSet that is reconstructed has the file of its pod", async () => {
  using scratch = new Scratch();
  const cluster = generateCluster(1);
  const objects = cluster.objects.filter(({ kind }) => kind !== "ReplicaSet" && kind !== "Deployment");
  const source = { file: scratch.write(supportBundle({ ...cluster, objects }, "lists")) };
  const given = { paths: [], read: await inputOf([]), plain: await plainCluster({}), fields: {}, pathOf: String };
  const { application } = surveyInputOf({ ...given, source, dump: await readCluster(source) });
  assert.match(application.workloads.find(({ object }) => object.kind === "ReplicaSet")?.file ?? "", /\/pods\//);
});

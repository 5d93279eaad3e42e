import assert from "node:assert/strict";
import { experimentFormat } from "../../file/fields.ts";
import { readExperiment } from "../../file/read.ts";
import { redactedExperiment } from "../../file/redact.ts";
import { runBench } from "../../../bench/pipeline.ts";
import { surveyInputOf } from "../../../survey/input.ts";
import { plainCluster, survey, type SurveyOptions } from "../../../survey/of_files.ts";
import { nameOf } from "../mod.ts";
import { deployment, inputOf, manifestText } from "../testing.ts";
import { generateCluster } from "./test_cluster.ts";
import { clusterInfoDirectory, Scratch } from "./test_layouts.ts";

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

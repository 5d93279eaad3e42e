import assert from "node:assert/strict";
import { plainCluster } from "../../../experiments/survey/of_files.ts";
import { surveyOfText } from "../../../experiments/survey/of_text.ts";

const deployment = `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 1
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec: { containers: [{ name: web, image: nginx }] }
`;

Deno.test("surveyOfText() reports a pasted weakness with its patch and no file, and names the line of a mistake", async () => {
  const cluster = await plainCluster({ controlPlanes: 3, workers: 3, zones: 3, timers: "upstream" });
  const { signal } = new AbortController();
  const options = { name: "pasted.yaml", cluster, version: "1", seed: 1, signal, onProgress() {} };
  const report = await surveyOfText(deployment, options);
  assert.match(report, /deployment\/web \(pasted\.yaml/);
  assert.match(report, /tested this patch[^]*\n {6}replicas: 2\n/);
  assert.doesNotMatch(report, /chaos run|remedies\//);
  await assert.rejects(
    surveyOfText(deployment.replace("replicas: 1", "replicas: -1"), options),
    /Cannot use pasted\.yaml.*1: Deployment web: .*spec\.replicas/,
  );
});

/** The seeds from 25,001 on of `tests/soak/installation_test.ts` compare such updates with Kubernetes. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { deployment, node, objectOf } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";

/** Returns the verdict and the summary for an update of `before`, which gets the given metadata. */
async function update(before: KubeObject, metadata: object, manifest: KubeObject): Promise<string> {
  const cluster = [node("n0"), { ...before, metadata: { ...before.metadata, uid: "1", generation: 2, ...metadata } }];
  const files = { "app.yaml": [manifest, deployment("other")] };
  const { verdict, summary } = answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), files));
  return `${verdict}: ${summary}`;
}

const ofRelease = { annotations: { "meta.helm.sh/release-name": "a", "meta.helm.sh/release-namespace": "default" } };

function managedByHelm(operation: string, edited?: object): object {
  const helm = { manager: "helm", operation, fieldsV1: { "f:spec": { "f:selector": {} } } };
  const patch = { manager: "kubectl-patch", operation: "Update", fieldsV1: { "f:spec": edited } };
  return { ...ofRelease, managedFields: edited === undefined ? [helm] : [helm, patch] };
}

function lastApplied(manifest: KubeObject): object {
  return { annotations: { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify(manifest) } };
}

const budget = (spec: object) =>
  objectOf("policy/v1", "PodDisruptionBudget", "web", { spec: { selector: { matchLabels: { a: "b" } }, ...spec } });
const withMinimum = budget({ minAvailable: 1 });
const withMaximum = budget({ maxUnavailable: 1 });
const withContainer = (fields: object) => deployment("web", { containers: [{ name: "c", image: "a", ...fields }] });

Deno.test("an update does not fit if an edited field certainly stays and makes the object invalid", async () => {
  for (const metadata of [managedByHelm("Apply", { "f:maxUnavailable": {} }), lastApplied(withMinimum)]) {
    assert.match(await update(withMaximum, metadata, withMinimum), /^does not fit.*cannot be both set.*Undo that edit/);
  }
  const variable = (source: object) => withContainer({ env: [{ name: "X", ...source }] });
  const fromField = variable({ valueFrom: { fieldRef: { fieldPath: "metadata.name" } } });
  const applied = lastApplied(withContainer({}));
  assert.match(await update(variable({ value: "a" }), applied, fromField), /^does not fit.*valueFrom/);
  assert.match(await update(variable({ value: "a" }), applied, withContainer({})), /^fits/);
});

Deno.test("the edits of an autoscaler that kubectl has applied count too", async () => {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const scaler = (spec: object) =>
    objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "web", { spec: { scaleTargetRef, ...spec } });
  const before = scaler({ minReplicas: 4, maxReplicas: 5 });
  const answer = await update(before, lastApplied(scaler({ maxReplicas: 5 })), scaler({ maxReplicas: 3 }));
  assert.match(answer, /^does not fit.*maxReplicas/);
});

Deno.test("the verdict is unknown if only some ways of applying keep the field", async () => {
  const byHelm3 = managedByHelm("Update", { "f:maxUnavailable": {} });
  assert.match(await update(withMaximum, byHelm3, withMinimum), /^unknown.*depends on the tool/);
  const container = { 'k:{"name":"c"}': { "f:livenessProbe": { "f:periodSeconds": {} } } };
  const byHelm4 = managedByHelm("Apply", { "f:template": { "f:spec": { "f:containers": container } } });
  const probed = withContainer({ livenessProbe: { tcpSocket: { port: 80 }, periodSeconds: 3 } });
  assert.match(await update(probed, byHelm4, withContainer({})), /^unknown.*must specify a handler/);
  const volume = (source: object) => deployment("web", { volumes: [{ name: "v", ...source }] });
  const applied = lastApplied(volume({ emptyDir: {} }));
  const answer = await update(volume({ hostPath: { path: "/a" } }), applied, volume({ emptyDir: {} }));
  assert.match(answer, /^unknown.*more than 1 volume type/);
});

Deno.test("a field that the manifest replaces is doubted only if the dump may hide an edit", async () => {
  assert.match(await update(withMaximum, ofRelease, withMinimum), /^unknown.*--show-managed-fields/);
  for (const metadata of [{ ...ofRelease, generation: 1 }, managedByHelm("Apply"), lastApplied(withMaximum)]) {
    assert.match(await update(withMaximum, metadata, withMinimum), /^fits/);
  }
  const listening = (containerPort: number) => withContainer({ ports: [{ name: "http", containerPort }] });
  assert.match(await update(listening(80), ofRelease, listening(81)), /^fits/);
});

Deno.test("a field that the last apply stated as empty is the manifest's, although somebody has filled it in", async () => {
  const variable = (source: object) => withContainer({ env: [{ name: "X", ...source }] });
  const fromField = variable({ valueFrom: { fieldRef: { fieldPath: "metadata.name" } } });
  assert.match(await update(variable({ value: "a" }), lastApplied(variable({ value: "" })), fromField), /^fits/);
});

Deno.test("a CronJob's edited start time does not make the verdict unknown", async () => {
  const template = { spec: { restartPolicy: "Never", containers: [{ name: "c", image: "a" }] } };
  const cronJob = (spec: object) =>
    objectOf("batch/v1", "CronJob", "web", {
      spec: { schedule: "0 0 * * *", jobTemplate: { spec: { template } }, ...spec },
    });
  const edited = cronJob({ startingDeadlineSeconds: 30, timeZone: "Etc/UTC" });
  assert.match(await update(edited, lastApplied(cronJob({})), cronJob({})), /^fits/);
});

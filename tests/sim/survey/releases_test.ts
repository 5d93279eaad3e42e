/** A survey of a chart on a cluster follows Helm's rules. A script stands in for Helm. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { readExperiment } from "../../../experiments/engine/experiment_file/read.ts";
import { app, budget, disk, ingress, type Objects, service } from "../../../experiments/survey/testing.ts";
import { zonedNodes } from "../../kit/objects.ts";
import { surveyOf, type TestOptions } from "./manifests.ts";

function withMetadata(objects: Objects, more: object): KubeObject[] {
  return objects.flat().map((each) =>
    each.kind === "Pod" ? each : { ...each, metadata: { ...each.metadata, ...more } }
  );
}

function labelsOf(release: string): Record<string, string> {
  return { "helm.sh/chart": "a-1.0.0", "app.kubernetes.io/instance": release };
}

function installed(...objects: Objects): KubeObject[] {
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
  return withMetadata(objects, { annotations, labels: labelsOf("shop") });
}

async function withChart<T>([workload = {}]: KubeObject[], use: (path: string) => Promise<T>): Promise<T> {
  const [object] = withMetadata([workload], { labels: labelsOf("'$2'") });
  const script = `#!/bin/sh\nprintf '%s\\n' --- '# Source: a/templates/a.yaml' '${JSON.stringify(object)}'\n`;
  const root = await Deno.makeTempDir();
  const path = Deno.env.get("PATH") ?? "";
  try {
    await Deno.writeTextFile(`${root}/Chart.yaml`, "");
    await Deno.writeTextFile(`${root}/helm`, script, { mode: 0o755 });
    Deno.env.set("PATH", `${root}:${path}`);
    return await use(root);
  } finally {
    Deno.env.set("PATH", path);
    await Deno.remove(root, { recursive: true });
  }
}

async function upgrade(cluster: Objects, chart: KubeObject[], options: TestOptions = {}): Promise<string> {
  const dump = [...zonedNodes(3), ...cluster.flat()];
  const settings = { dump, only: ["installation"], releaseName: "shop", resetValues: true, ...options };
  const { findings } = await withChart(chart, (path) => surveyOf([], { paths: [path], ...settings }));
  return findings.map(({ severity, object, cause, explanation }) => `${severity} ${object}: ${cause}: ${explanation}`)
    .join("\n");
}

Deno.test("an upgrade deletes the release's budget, and keeps another's", async () => {
  const blocking = budget({ maxUnavailable: 0 });
  assert.doesNotMatch(await upgrade(installed(app(), blocking), app(), { only: ["drain"] }), /budget blocks/);
  assert.match(await upgrade([installed(app()), blocking], app(), { only: ["drain"] }), /budget blocks/);
});

Deno.test("what an upgrade deletes frees its room, and leaves the cluster's Services and routes empty", async () => {
  const found = await upgrade([installed(app({ cpu: 7 })), service()], app({ name: "next", cpu: 7 }));
  assert.match(found, /^error service\/web: selector matches nothing/);
  assert.match(found, /^warning .*Not modelled: deployment\/web \(the release has it/m);
  assert.match(await upgrade([installed(app(), service()), ingress("web", { number: 80 })], app()), /^error .*ingress/);
});

Deno.test("a claim that goes with its deleted StatefulSet is a finding", async () => {
  const [claim = {}, volume = {}] = disk();
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "db", uid: "db" }];
  const present = [installed(app(), app({ kind: "StatefulSet", name: "db" })), volume];
  const found = await upgrade([...present, withMetadata([claim], { ownerReferences })], app());
  assert.match(found, /^warning persistentvolumeclaim\/data: update incomplete: .*data may be lost/m);
  assert.doesNotMatch(await upgrade([...present, claim], app()), /persistentvolumeclaim/);
});

Deno.test("a mounted claim that the chart lacks is listed as not covered", async () => {
  const user = app({ pod: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] } });
  const dump = [...zonedNodes(3), ...installed(user), ...disk("ReadWriteMany")];
  const settings = { dump, only: ["installation"], releaseName: "shop", resetValues: true };
  const { overview } = await withChart(user, (path) => surveyOf([], { paths: [path], ...settings }));
  assert.match(overview.omissions.join(), /some ways to lose data/);
  assert.doesNotMatch(overview.omissions.join(), /unready pods/);
});

Deno.test("what Helm refuses is an error, and what it may refuse or reuse is a warning", async () => {
  assert.equal(await upgrade(installed(app()), app()), "");
  assert.match(await upgrade(installed(app()), app(), { releaseName: "other" }), /^error .*refuse to take over/);
  assert.match(await upgrade(installed(app()), app({ cpu: 2 }), { resetValues: false }), /^warning .*--reset-values/);
  const managedFields = [
    { manager: "helm", operation: "Apply", fieldsV1: { "f:spec": { "f:selector": {} } } },
    { manager: "kubectl", operation: "Update", fieldsV1: { "f:spec": { "f:replicas": {} } } },
  ];
  const scaled = withMetadata(installed(app({ on: ["n0"] })), { managedFields });
  assert.match(
    await upgrade(scaled, app()),
    /^warning deployment\/web: update incomplete: Not modelled: .*spec.replicas/,
  );
});

Deno.test("a second installation without a release name is pointed out, also if it does not start", async () => {
  const second = (cpu: number, releaseName?: string) =>
    upgrade(installed(app()), app({ name: "second", cpu }), { releaseName });
  assert.match(await second(1), /^warning .*shop.*--release-name/);
  await assert.rejects(second(9), { hint: /shop.*--release-name/ });
  assert.equal(await second(1, "second"), "");
});

Deno.test("a finding's experiment has the release name, and lacks what the upgrade deletes", () =>
  withChart(app(), async (out) => {
    const dump = [...zonedNodes(3), ...installed(app(), budget())];
    const result = await surveyOf([], { paths: [out], out, dump, only: ["installation"], releaseName: "shop" });
    await Deno.mkdir(`${out}/input`);
    for (const [name, text] of Object.entries(result.inputFiles)) await Deno.writeTextFile(`${out}/${name}`, text);
    const { variants: [variant] } = await readExperiment(result.findings[0]?.experiment.text ?? "", `${out}/a.yaml`);
    assert.deepEqual(variant?.cluster?.objects[0]?.object.metadata?.labels, labelsOf("shop"));
    assert.equal(variant.cluster.restored.some(({ object }) => object.kind === "PodDisruptionBudget"), false);
  }));

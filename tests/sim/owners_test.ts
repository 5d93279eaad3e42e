/** A run tells the pods of workloads apart by their owners, whatever their labels and names are. */
import assert from "node:assert/strict";
import { asRecord, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { controllerOf } from "../../api/pods.ts";
import { must } from "../../base/assert.ts";
import { experimentFormat } from "../../experiments/engine/experiment_file/fields.ts";
import { readExperiment } from "../../experiments/engine/experiment_file/read.ts";
import type { ClusterDescription } from "../../experiments/engine/experiment_file/types.ts";
import { driveRun } from "../../experiments/engine/run/run.ts";
import { virtualSubject } from "../../experiments/engine/subjects/virtual.ts";
import { restoredCluster } from "../../experiments/input/completion/restored_cluster.ts";
import { listCluster, nameOf } from "../../experiments/input/portable.ts";
import { inputOf } from "../../experiments/input/testing.ts";
import { deployment } from "../kit/objects.ts";
import { runWith } from "./virtual_experiment.ts";

const cluster = { controlPlanes: 1, workers: 2 };

/** All these workloads have the same selector and the same template. */
function workload(kind: string, name: string, replicas?: number): object {
  return { ...deployment("shop", {}, replicas === undefined ? {} : { replicas }), kind, metadata: { name } };
}

async function record(contents: Partial<ClusterDescription>, steps: readonly object[], seed = 1) {
  const text = JSON.stringify({ ...experimentFormat, cluster, traffic: [{ workload: "deployment/api" }], steps });
  const variant = must((await readExperiment(text, "a.yaml")).variants[0], "a file has a variant");
  const described = { ...must(variant.cluster, "the file has a cluster"), ...contents };
  await using subject = await virtualSubject(described.request, [], seed, { isAbridged: true });
  const { signal } = new AbortController();
  const recording = await driveRun(subject, { ...variant, cluster: described }, { seed, signal });
  assert.deepEqual(recording.problems, []);
  return { recording, objects: (await subject.drive(() => listCluster(subject.client))).objects };
}

function ownersIn(objects: readonly KubeObject[]): string[] {
  return objects.filter(({ kind }) => kind === "Pod" || kind === "ReplicaSet").map((each) => {
    const { apiVersion, kind, name } = controllerOf(each.metadata) ?? {};
    return `${nameOf(each)} of ${apiVersion} ${kind} ${name}`;
  }).sort();
}

Deno.test("a workload's recording counts and names only the pods that it has controlled", async () => {
  const { objects } = await inputOf([workload("Deployment", "api", 1), workload("Deployment", "web", 3)]);
  const { recording } = await record({ objects }, [{ restart: "deployment/api" }, { wait: "deployment/api" }]);
  const { counts, pods } = must(recording.traffic[0]?.replicas, "it is workload traffic");
  assert.equal(counts[0]?.ready, 1);
  assert.deepEqual(pods.map((name) => name.split("-")[0]), ["api", "api"]);
});

Deno.test("a pod without an owner does not count for a Deployment whose labels it has", async () => {
  const { metadata, spec } = asRecord(getPath(deployment("shop"), "spec", "template"));
  const bare = { apiVersion: "v1", kind: "Pod", metadata: { ...asRecord(metadata), name: "bare" }, spec };
  const { objects } = await inputOf([bare, workload("Deployment", "api", 1)]);
  const { recording } = await record({ objects }, [{ restart: "deployment/api" }, { wait: "deployment/api" }]);
  const { counts, pods } = must(recording.traffic[0]?.replicas, "it is workload traffic");
  assert.equal(counts[0]?.ready, 1);
  assert.ok(!pods.includes("bare"));
});

Deno.test("a restored dump gives every pod and ReplicaSet to its owner, although all selectors are the same", async () => {
  const { objects } = await inputOf([
    workload("Deployment", "api", 1),
    workload("Deployment", "web", 3),
    workload("ReplicaSet", "plain", 2),
    {
      apiVersion: "v1",
      kind: "ReplicationController",
      metadata: { name: "old" },
      spec: { template: getPath(deployment("shop"), "spec", "template") },
    },
    workload("StatefulSet", "db", 2),
    workload("StatefulSet", "cache", 1),
    workload("DaemonSet", "logs"),
    workload("DaemonSet", "metrics"),
  ]);
  const steps = [{ sleep: "30s" }];
  const { objects: dumped } = await record({ objects }, steps);
  const dump = { objects: dumped.map((object) => ({ object, file: "dump" })), assumptions: [] };
  const restored = await record({ restored: restoredCluster(dump).objects }, steps, 2);
  assert.deepEqual(ownersIn(restored.objects), ownersIn(dumped));
  assert.deepEqual(restored.recording.timeline.filter(({ event }) => event === "deleted"), []);
});

Deno.test("a workload is not given the obstacle of another whose name begins with its own", async () => {
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  const { runs: [result] } = await runWith([
    { apiVersion: "v1", kind: "Namespace", metadata: { name: "strict", labels } },
    deployment("api", { hostPID: true }, { namespace: "strict" }),
    { ...deployment("api-zz", { hostIPC: true }, { namespace: "strict" }), kind: "DaemonSet" },
  ], (file) => ({ cluster: { ...cluster, manifests: [file] }, steps: [{ sleep: "1s" }] }));
  assert.match(result?.problems[0] ?? "", /deployment\/strict\/api cannot start: [^;]*hostPID/);
});

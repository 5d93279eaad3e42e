/** Runs a whole simulated cluster at each version of Kubernetes. */
import assert from "node:assert/strict";
import type { Node, Pod } from "../../../api/gen/types.ts";
import { controllerRevisions, jobs, namespaces, nodes, pods, replicaSets } from "../../../api/resources.ts";
import { kubernetesVersions } from "../../../api/versions/mod.ts";
import { Cluster, type SimCluster } from "../../../mod.ts";
import { parseMetrics } from "../../../platform/deno/test_metrics.ts";

const namespace = "default";

function workload(kind: string, name: string, spec: object) {
  const labels = { app: name };
  const containers = [{ name: "c", image: "pause", resources: { requests: { cpu: "100m" } } }];
  const template = { metadata: { labels }, spec: { containers, ...kind === "Job" && { restartPolicy: "Never" } } };
  return kind === "Job"
    ? { apiVersion: "batch/v1", kind, metadata: { name, namespace }, spec: { template, ...spec } }
    : {
      apiVersion: "apps/v1",
      kind,
      metadata: { name, namespace },
      spec: { selector: { matchLabels: labels }, template, ...spec },
    };
}

function core(kind: string, name: string, spec: object) {
  return { apiVersion: "v1", kind, metadata: { name, namespace }, spec };
}

const storage = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
const quota = core("ResourceQuota", "all", { hard: { pods: "20", "count/resourceclaims.resource.k8s.io": "1" } });
const manifests = [
  workload("Deployment", "web", { replicas: 2 }),
  workload("StatefulSet", "db", { replicas: 2 }),
  workload("DaemonSet", "agent", {}),
  workload("Job", "work", {}),
  core("Service", "web", { selector: { app: "web" }, ports: [{ port: 80 }] }),
  core("PersistentVolumeClaim", "data", { ...storage, resources: { requests: { storage: "1Gi" } } }),
  {
    ...core("PersistentVolume", "data", { ...storage, capacity: { storage: "1Gi" }, hostPath: { path: "/data" } }),
    metadata: { name: "data" },
  },
];

/** Returns the apiserver's request counts. They include writes that change nothing, which no watch would show. */
async function requestCounts({ client }: SimCluster) {
  const samples = parseMetrics(await (await client.raw("/metrics")).text());
  return [...samples.get("apiserver_request_total") ?? []].filter(([labels]) => !labels.includes('resource="leases"'));
}

for (const kubernetesVersion of kubernetesVersions) {
  Deno.test(`a cluster of Kubernetes ${kubernetesVersion} settles without writes, refused requests or errors`, async () => {
    const logged: string[] = [];
    const onLog = (line: string) => void logged.push(line);
    await using sim = await Cluster.sim({
      seed: 1,
      kubernetesVersion,
      controlPlanes: 1,
      workers: 2,
      onLog,
      logLevel: "warn",
    });
    const { client } = sim;
    await client.create(namespaces, { metadata: { name: "gone" } });
    await sim.apply(quota);
    await sim.clock.advance("1s"); // Pods are refused until there is a ServiceAccount, and the quota has a status.
    await client.delete(namespaces, "gone");
    for (const manifest of manifests) await sim.apply(manifest);
    for (const target of ["deploy/web", "sts/db", "ds/agent"]) await sim.ready(target);
    await client.patch(jobs, { name: "work", namespace }, "merge", { spec: { suspend: true } });
    await sim.clock.advance("10s");

    const writes = async () => (await requestCounts(sim)).filter(([labels]) => !/verb="(GET|LIST|WATCH)"/.test(labels));
    const settled = await writes();
    assert.ok(settled.some(([labels]) => /"replicasets".*"status"/.test(labels)));
    await sim.clock.advance("20s");
    assert.deepEqual(await writes(), settled);
    const refused = (await requestCounts(sim)).filter(([labels]) =>
      /code="(40[035]|422|500)"|code="404".*verb="(LIST|WATCH)"/.test(labels)
    );
    assert.deepEqual([refused, logged], [[], []]);
    await assert.rejects(client.get(namespaces, "gone"), { code: 404 });
    const versions = (await client.list<Node>(nodes)).items.map(({ status }) => status?.nodeInfo?.kubeletVersion);
    assert.deepEqual(
      [(await (await client.raw("/version")).json()).gitVersion, ...versions],
      Array(3).fill(`v${kubernetesVersion}.0`),
    );
  });
}

const outcomes = {
  "1.33": { message: /taint \{a: b\}.* 1 No preemption victims/, replicaSetCount: 0, hasNullTimestamp: true },
  "1.34": { message: /taint\(s\).* 2 Preemption is not helpful/, replicaSetCount: 1, hasNullTimestamp: false },
};

for (const kubernetesVersion of ["1.33", "1.34"] as const) {
  Deno.test(`the scheduler's messages, ReplicaSet names and revisions are those of ${kubernetesVersion}`, async () => {
    await using sim = await Cluster.sim({ seed: 1, kubernetesVersion, controlPlanes: 1, workers: 2 });
    const { client } = sim;
    const name = (await client.list(nodes)).items[0]?.metadata?.name ?? "";
    await client.patch(nodes, { name }, "merge", {
      spec: { taints: [{ key: "a", value: "b", effect: "NoSchedule" }] },
    });
    await sim.clock.advance("1s");
    const containers = [{ name: "c", image: "pause", resources: { requests: { cpu: "9000" } } }];
    await sim.apply(core("Pod", "big", { containers }));
    await sim.apply({ ...workload("Deployment", "web", {}), metadata: { name: "a".repeat(250), namespace } });
    await sim.apply(workload("StatefulSet", "db", {}));
    await sim.clock.advance("2s");

    const { message, replicaSetCount, hasNullTimestamp } = outcomes[kubernetesVersion];
    assert.match((await client.get<Pod>(pods, "big", namespace)).status?.conditions?.[0]?.message ?? "", message);
    assert.equal((await client.list(replicaSets, { namespace })).items.length, replicaSetCount);
    const [revision] = (await client.list(controllerRevisions, { namespace })).items;
    assert.equal(JSON.stringify(revision).includes('"creationTimestamp":null'), hasNullTimestamp);
  });
}

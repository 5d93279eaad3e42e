/** Manifests on a cluster's nodes meet that cluster's rules, Services and pods, and update what it has. */
import assert from "node:assert/strict";
import {
  app,
  autoscaler,
  budget,
  disksInZones,
  type Objects,
  quorum,
  service,
  withOwnDisks,
} from "../../../experiments/survey/testing.ts";
import { objectOf, zonedNodes } from "../../kit/objects.ts";
import { surveyOf } from "./manifests.ts";

async function findingsOf(manifests: Objects, cluster: Objects, ...only: string[]): Promise<string[]> {
  const objects = manifests.flat().filter(({ kind }) => kind !== "Pod");
  const { findings } = await surveyOf(objects, { dump: [...zonedNodes(3), ...cluster.flat()], only });
  return findings.map(({ severity, object, cause, remedy }) => `${severity} ${object}: ${cause}. ${remedy}`);
}

Deno.test("the Pod Security level of a cluster's namespace holds for the manifests", async () => {
  const metadata = { name: "default", labels: { "pod-security.kubernetes.io/enforce": "restricted" } };
  const cluster = [objectOf("v1", "Namespace", "", { metadata }), app({ name: "older" })];
  await assert.rejects(findingsOf([app()], cluster, "installation"), /does not start.*PodSecurity/);
});

Deno.test("a budget that blocks is an error, whether it or its pods come from the manifests", async () => {
  const strict = budget({ maxUnavailable: 0 });
  const expected = ["error poddisruptionbudget/web: budget blocks. Set its maxUnavailable to 1."];
  assert.deepEqual(await findingsOf([app({ name: "other" }), strict], [app()], "drain"), expected);
  assert.deepEqual(await findingsOf([app()], [app(), strict], "drain"), expected);
});

Deno.test("a cluster's Service is judged with the workload that the manifests update", async () => {
  const withPort = (name: string) => app({ container: { ports: [{ name, containerPort: 80 }] } });
  const cluster = [
    withPort("http"),
    service({ ports: [{ name: "a", port: 80, targetPort: "http" }, { name: "b", port: 81, targetPort: 80 }] }),
  ];
  const [finding = ""] = await findingsOf([withPort("web")], cluster, "installation");
  assert.match(finding, /^error service\/web: port matches nothing/);
});

Deno.test("a manifest removes the fields of the cluster's object that it leaves out", async () => {
  const manifests = [app({ spec: { strategy: { type: "Recreate" } } }), budget({ maxUnavailable: 1 })];
  const findings = await findingsOf(manifests, [app(), budget({ minAvailable: 2 })], "drain");
  // Changes of a strategy or a budget are not on the list of understood updates.
  assert.deepEqual(findings.filter((each) => !/^warning \S+ update incomplete/.test(each)), []);
});

Deno.test("a pod without a node does not hide the quota that stops a scaling", async () => {
  const quota = objectOf("v1", "ResourceQuota", "pods", { spec: { hard: { pods: "4" } } });
  assert.deepEqual(await findingsOf([app({ cpu: 5 }), autoscaler(5)], [quota], "scale"), [
    "error deployment/web: quota blocks. Raise the quota, or lower maxReplicas.",
  ]);
});

Deno.test("the worst placement of an update leaves each replica in the zone of its volume", async () => {
  const set = withOwnDisks(app(quorum));
  assert.deepEqual(await findingsOf([set], [set, disksInZones(["a", "b", "c"])], "zone"), []);
});

Deno.test("slow rollouts may take turns in a quota", async () => {
  const readinessProbe = { tcpSocket: { port: 80 }, initialDelaySeconds: 30 };
  const appsWith = (image: string) => ["a", "b"].map((name) => app({ name, container: { image, readinessProbe } }));
  const cluster = appsWith("app:1");
  const pods = cluster.flat().filter(({ kind }) => kind === "Pod").length;
  const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { pods: `${pods + 1}` } } });
  assert.deepEqual(await findingsOf(appsWith("app:2"), [...cluster, quota], "installation"), []);
});

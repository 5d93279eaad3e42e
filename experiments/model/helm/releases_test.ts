/** These cases are Helm's output, so they need no Helm. `tests/soak/installation_test.ts` compares charts with it. */
import assert from "node:assert/strict";
import { setPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { node, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { Redactor } from "../../input/redact.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { releaseIn } from "./releases.ts";
import { withMetadata } from "./testing.ts";

async function add(cluster: readonly object[], application: readonly object[]): Promise<string> {
  const text = application.map((each) => `---\n# Source: a/templates/a.yaml\n${JSON.stringify(each)}\n`).join("");
  const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": text });
  const { verdict, summary } = answerIn(outcome);
  return `${verdict}: ${summary}`;
}

function job(spec: object, annotations: Record<string, string> = {}): KubeObject {
  const fields = { spec: { template: { spec: { ...spec, restartPolicy: "Never" } } } };
  return { apiVersion: "batch/v1", kind: "Job", metadata: { name: "task", annotations }, ...fields };
}

const withEnv = (cpu: number, env: object) => ({
  containers: requesting(cpu).containers.map((c) => ({ ...c, ...env })),
});
const inMode = (value: string) => withEnv(5, { env: [{ name: "MODE", value }] });
const web = workload("Deployment", "web", 1, inMode("a"));
const running = [
  { ...web, status: { replicas: 1, updatedReplicas: 1, availableReplicas: 1 } },
  ...podsOf("Deployment", "web", ["n0"], inMode("a")),
];
const hook = (events: string, spec: object) => job(spec, { "helm.sh/hook": events });

Deno.test("a hook runs before or after the workloads, also if another has its name", async () => {
  assert.match(await add([node("n0")], [web, hook("pre-install", requesting(5))]), /^fits/);
  const twins = [hook("post-install", requesting(5)), hook("pre-install", requesting(1))];
  assert.match(await add([node("n0")], [web, ...twins]), /^does not fit/);
});

Deno.test("a hook does not fit if it needs a Secret that Helm creates later", async () => {
  const secret = { apiVersion: "v1", kind: "Secret", metadata: { name: "a" } };
  const spec = withEnv(1, { envFrom: [{ secretRef: { name: "a" } }] });
  assert.match(await add([node("n0")], [web, secret, hook("pre-install", spec)]), /^does not fit.*secret\/a/);
  assert.match(await add([node("n0")], [web, secret, hook("post-install", spec)]), /^fits/);
});

Deno.test("only a changed template needs a node, and room for a rollout's extra pod", async () => {
  const changed = workload("Deployment", "web", 1, inMode("b"));
  const cordoned = node("n0", { spec: { unschedulable: true } });
  assert.match(await add([cordoned, ...running], [web]), /^fits/);
  const unobserved = { ...running[0], metadata: { ...web.metadata, generation: 2 } };
  assert.match(await add([cordoned, unobserved, ...running.slice(1)], [web]), /^does not fit/);
  assert.match(await add([cordoned, ...running], [changed]), /^does not fit/);
  assert.match(await add([node("n0"), ...running], [changed]), /^unknown: These workloads may get stuck/);
  assert.match(await add([node("n0"), node("n1"), ...running], [changed]), /^fits/);
});

Deno.test("a Job's variable cannot change", async () => {
  const present = { ...job(inMode("a")), metadata: { name: "task", uid: "a" } };
  assert.match(await add([node("n0"), present], [job(inMode("b"))]), /^does not fit.*the variable MODE/);
  const recorded = new Redactor().published(job(inMode("a")));
  assert.match(await add([node("n0"), recorded], [job(inMode("b"))]), /^unknown: Not modelled: job\/task/);
});

Deno.test("an object of no release, and an unknown field, are doubted", async () => {
  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "a", uid: "a" } };
  assert.match(await add([node("n0"), account], [web, account]), /^unknown: Not modelled.*serviceaccount\/a/);
  assert.match(await add([node("n0")], [web, { ...account, colour: "red" }]), /^unknown: Unknown fields/);
});

Deno.test("a PodSecurityPolicy does not fit a cluster that no longer serves its kind", async () => {
  const policy = { apiVersion: "policy/v1beta1", kind: "PodSecurityPolicy", metadata: { name: "a" } };
  const nodeAt = (kubeletVersion: string) => ({
    ...node("n0"),
    status: { ...node("n0").status, nodeInfo: { kubeletVersion } },
  });
  assert.match(await add([nodeAt("v1.25.0")], [web, policy]), /^does not fit.*no longer serves/);
  assert.match(await add([nodeAt("v1.24.9")], [web, policy]), /^unknown: Not modelled/);
});

Deno.test("a hook that exists is doubted unless Helm deletes it first", async () => {
  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "a", uid: "a" } };
  const hookWith = (policy: string) => ({
    ...account,
    metadata: { name: "a", annotations: { "helm.sh/hook": "pre-upgrade", "helm.sh/hook-delete-policy": policy } },
  });
  const cluster = [node("n0"), ...running, account];
  assert.match(await add(cluster, [web, hookWith("hook-failed")]), /^unknown.*a hook that exists/);
  assert.match(await add(cluster, [web, hookWith("before-hook-creation")]), /^fits/);
});

Deno.test("a change of a hook's command or a probe's path starts a rollout, although a dump would hide both", async () => {
  const changes = [
    (value: string) => ({ lifecycle: { preStop: { exec: { command: ["sh", "-c", `sleep ${value}`] } } } }),
    (value: string) => ({ readinessProbe: { httpGet: { port: 80, path: `/private/check${value}` } } }),
  ];
  for (const change of changes) {
    const webWith = (value: string) => workload("Deployment", "web", 1, withEnv(5, change(value)));
    const cluster = [node("n0"), { ...running[0], ...webWith("5") }, ...running.slice(1)];
    assert.match(await add(cluster, [webWith("5")]), /^fits/);
    assert.match(await add(cluster, [webWith("30")]), /^unknown: These workloads may get stuck/);
    const recorded = cluster.map((each) => new Redactor().published(each));
    assert.match(await add(recorded, [webWith("5")]), /^unknown: These workloads may get stuck/);
  }
});

Deno.test("replicas below an autoscaler's minimum end pods, whose successors need nodes", async () => {
  const webOf = (replicas: number) => workload("Deployment", "web", replicas, requesting(1));
  const spec = {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
    minReplicas: 2,
    maxReplicas: 3,
  };
  const cluster = [
    node("n0", { spec: { unschedulable: true } }),
    { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name: "a" }, spec },
    { ...webOf(2), status: { replicas: 2, updatedReplicas: 2 } },
    ...podsOf("Deployment", "web", ["n0", "n0"], requesting(1)),
  ];
  assert.match(await add(cluster, [webOf(2)]), /^fits/);
  assert.match(await add(cluster, [webOf(1)]), /^does not fit/);
});

Deno.test("a running Job that does not change keeps its pods, despite the labels that the API has given it", async () => {
  const present = { ...job(inMode("a")), status: { active: 1 } };
  setPath(present, ["spec", "template", "metadata"], { labels: { "job-name": "task" } });
  const cluster = [
    node("n0", { spec: { unschedulable: true } }),
    present,
    ...podsOf("Job", "task", ["n0"], inMode("a")),
  ];
  const answer = await add(cluster, [job(inMode("a"))]);
  assert.match(answer, /^fits/);
  assert.doesNotMatch(answer, /deleted first|differ from/);
});

Deno.test("a release is an upgrade if any workload exists", () => {
  const of = (name: string, chart: string) =>
    withMetadata(workload("Deployment", name, 1, requesting(1)), { labels: { chart } });
  const given = uncheckedInput([of("a", "shop-2"), of("b", "shop-2")]);
  const cases: [KubeObject[], isUpgrade: boolean, isInstalled: boolean][] = [
    [[], false, false],
    [[of("a", "shop-2")], true, false],
    [[of("a", "shop-2"), of("b", "shop-2")], true, false],
    [podsOf("Deployment", "a", [""], requesting(1)), true, true],
  ];
  for (const [cluster, ...expected] of cases) {
    const { isUpgrade, isInstalled } = releaseIn(given, {}, cluster, contentsOf(uncheckedInput(cluster)));
    assert.deepEqual([isUpgrade, isInstalled], expected);
  }
});

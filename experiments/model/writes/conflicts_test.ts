import assert from "node:assert/strict";
import { node, objectOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { hostLabel } from "../../objects/shapes.ts";

Deno.test("an existing bare pod stays if its manifest is unchanged, and is otherwise unknown", async () => {
  const spec = { nodeName: "n0", containers: [{ name: "c", image: "i" }] };
  const podOf = (app: string) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "default", labels: { app } },
    spec,
  });
  const cluster = [node("n0"), { ...podOf("old"), status: { phase: "Running" } }];
  for (const [app, expected] of [["old", /^fits.*pods are unchanged/], ["new", /^unknown.*pod\/p/]] as const) {
    const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [podOf(app)] });
    const { verdict, summary } = answerIn(outcome);
    assert.match(`${verdict}: ${summary}`, expected);
  }
});

Deno.test("an existing bare pod is doubted if a redacted dump hides whether its variables change", async () => {
  const podOf = (value: string) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "default" },
    spec: { nodeName: "n0", containers: [{ name: "c", image: "i", env: [{ name: "MODE", value }] }] },
  });
  const cases = [["a", /^fits.*pods are unchanged/], ["b", /^does not fit/], [
    "redacted-1",
    /^unknown.*pod\/p/,
  ]] as const;
  for (const [value, expected] of cases) {
    const cluster = [node("n0"), { ...podOf(value), status: { phase: "Running" } }];
    const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [podOf("a")] });
    const { verdict, summary } = answerIn(outcome);
    assert.match(`${verdict}: ${summary}`, expected);
  }
});

Deno.test("an injected container is no change of a bare pod's requests", async () => {
  const spec = requesting(1, { nodeName: "n0" });
  const containers = [...spec.containers, ...spec.containers.map((each) => ({ ...each, name: "proxy" }))];
  const running = objectOf("v1", "Pod", "p", { metadata: { uid: "1" }, spec: { ...spec, containers } });
  const manifests = { "app.yaml": [objectOf("v1", "Pod", "p", { spec })] };
  const outcome = await benchOn([node("n0"), running], (at) => ({ add: [`${at}/app.yaml`] }), manifests);
  assert.equal(answerIn(outcome).verdict, "unknown", "the earlier manifest may have had that container");
});

Deno.test("a bare pod is doubted for each field that only its earlier manifest explains", async () => {
  const podOf = (container: object, spec: object = {}, metadata: object = {}) =>
    objectOf("v1", "Pod", "p", { metadata, spec: { containers: [{ name: "c", image: "i", ...container }], ...spec } });
  const token = { name: "kube-api-access-abcde" };
  const admitted = {
    nodeName: "n0",
    priority: 0,
    preemptionPolicy: "PreemptLowerPriority",
    serviceAccountName: "default",
    volumes: [{ ...token, projected: { sources: [{ serviceAccountToken: { path: "token" } }] } }],
    tolerations: [{ key: "node.kubernetes.io/not-ready", operator: "Exists", effect: "NoExecute" }],
  };
  const limited = { resources: { requests: { cpu: "0" }, limits: { cpu: "1" } } };
  const annotations = { "kubernetes.io/limit-ranger": "LimitRanger plugin set: cpu limit for container c" };
  const unlimited = { resources: { requests: { cpu: "0" } } };
  const cases = [
    ["fits", unlimited, {}, {}],
    ["fits", limited, {}, { annotations }],
    ["unknown", limited, {}, {}],
    ["unknown", { ...unlimited, ports: [{ containerPort: 80 }] }, {}, {}],
    ["unknown", unlimited, { nodeSelector: { [hostLabel]: "n0" } }, {}],
    ["unknown", { ...unlimited, securityContext: {} }, {}, {}],
    ["unknown", unlimited, { affinity: {} }, {}],
    ["unknown", unlimited, {}, { managedFields: [{ manager: "m", fieldsV1: { "f:spec": { "f:nodeName": {} } } }] }],
    ["unknown", unlimited, { serviceAccountName: "own" }, {}],
    ["unknown", unlimited, { tolerations: [{ key: "own", operator: "Exists" }] }, {}],
    ["unknown", unlimited, { volumes: [...admitted.volumes, { name: "own", emptyDir: {} }] }, {}],
  ] as const;
  for (const [expected, container, spec, metadata] of cases) {
    const volumeMounts = [{ ...token, mountPath: "/token" }];
    const running = podOf({ ...container, volumeMounts }, { ...admitted, ...spec }, metadata);
    const manifests = { "app.yaml": [podOf(unlimited)] };
    const outcome = await benchOn([node("n0"), running], (at) => ({ add: [`${at}/app.yaml`] }), manifests);
    assert.equal(answerIn(outcome).verdict, expected, JSON.stringify([container, spec, metadata]));
  }
});

Deno.test("a bare pod is doubted for an added field that resembles what it has", async () => {
  const spec = (more: object) => ({ containers: [{ name: "c", image: "i" }], ...more });
  const tolerations = [{ key: "node.kubernetes.io/not-ready", operator: "Exists", effect: "NoExecute" }];
  const option = (more: object) => ({ dnsConfig: { options: [{ name: "edns0", ...more }] } });
  const lastApplied = JSON.stringify({ spec: { nodeName: "" } });
  const cases = [
    ["fits", option({}), {}],
    ["unknown", option({ value: "" }), {}],
    ["unknown", { ...option({}), tolerations: [{ operator: "Exists" }] }, {}],
    ["unknown", { ...option({}), nodeName: "" }, {}],
    ["unknown", option({}), { "kubectl.kubernetes.io/last-applied-configuration": lastApplied }],
  ] as const;
  for (const [expected, stated, annotations] of cases) {
    const present = spec({ ...option({}), nodeName: "n0", tolerations });
    const running = objectOf("v1", "Pod", "p", { metadata: { annotations }, spec: present });
    const manifests = { "app.yaml": [objectOf("v1", "Pod", "p", { spec: spec(stated) })] };
    const outcome = await benchOn([node("n0"), running], (at) => ({ add: [`${at}/app.yaml`] }), manifests);
    assert.equal(answerIn(outcome).verdict, expected, JSON.stringify([stated, annotations]));
  }
});

Deno.test("a bare pod is doubted if its manifest clears or drops what the control plane has filled in", async () => {
  const spec = (more: object) => ({ containers: [{ name: "c", image: "i" }], ...more });
  const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
  const nested = "[".repeat(9_000) + "]".repeat(9_000);
  const applied = (more: object) => ({
    annotations: { [lastApplied]: JSON.stringify({ spec: spec(more) }) },
  });
  const fieldsV1 = { "f:spec": { "f:serviceAccountName": {} } };
  const appArmor = { annotations: { "container.apparmor.security.beta.kubernetes.io/c": "runtime/default" } };
  const cases = [
    ["fits", { spec: spec({ volumes: [] }) }, applied({ volumes: [] })],
    ["unknown", { spec: spec({}) }, applied({ volumes: [] })],
    ["unknown", { spec: spec({}) }, { annotations: { [lastApplied]: `{"spec":{"x":${nested}}}` } }],
    ["unknown", { spec: spec({}) }, { managedFields: [{ manager: "m", operation: "Apply", fieldsV1 }] }],
    ["unknown", { spec: spec({ nodeName: null }) }, {}],
    ["unknown", { spec: spec({ serviceAccountName: "" }) }, {}],
    ["unknown", { spec: spec({}), metadata: appArmor }, {}],
  ] as const;
  for (const [expected, manifest, metadata] of cases) {
    const running = objectOf("v1", "Pod", "p", { metadata, spec: spec({ nodeName: "n0" }) });
    const manifests = { "app.yaml": [objectOf("v1", "Pod", "p", manifest)] };
    const outcome = await benchOn([node("n0"), running], (at) => ({ add: [`${at}/app.yaml`] }), manifests);
    assert.equal(answerIn(outcome).verdict, expected, JSON.stringify([manifest, metadata]));
  }
});

Deno.test("an empty variable is no change of a bare pod", async () => {
  const spec = { containers: [{ name: "c", image: "i", env: [{ name: "A", value: "" }] }] };
  const running = objectOf("v1", "Pod", "p", { spec: { ...spec, nodeName: "n0" } });
  const manifests = { "app.yaml": [objectOf("v1", "Pod", "p", { spec })] };
  const outcome = await benchOn([node("n0"), running], (at) => ({ add: [`${at}/app.yaml`] }), manifests);
  assert.equal(answerIn(outcome).verdict, "fits");
});

Deno.test("a bare pod's other command is refused only if the manifest states one and no webhook may have set it", async () => {
  const podOf = (more: object, spec: object = {}) =>
    objectOf("v1", "Pod", "p", { spec: { containers: [{ name: "c", image: "i", ...more }], ...spec } });
  const webhook = objectOf("admissionregistration.k8s.io/v1", "MutatingWebhookConfiguration", "w");
  const cases = [["does not fit", ["b"], []], ["unknown", [], []], ["unknown", ["b"], [webhook]]] as const;
  for (const [expected, args, more] of cases) {
    const cluster = [node("n0"), podOf({ args: ["a"] }, { nodeName: "n0" }), ...more];
    const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [podOf({ args })] });
    assert.equal(answerIn(outcome).verdict, expected, JSON.stringify([args, more]));
  }
});

Deno.test("a finished Job that is applied again is unknown if it has no room to run again", async () => {
  const jobOf = (cpu: number, more: object = {}) =>
    objectOf("batch/v1", "Job", "j", {
      spec: { template: { spec: requesting(cpu, { restartPolicy: "Never" }) } },
      ...more,
    });
  const finished = { status: { conditions: [{ type: "Complete", status: "True" }] } };
  for (const [cpu, expected] of [[1, "fits"], [9, "unknown"]] as const) {
    const cluster = [node("n0"), jobOf(cpu, finished)];
    const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [jobOf(cpu)] });
    assert.equal(answerIn(outcome).verdict, expected);
  }
  const manifests = { "app.yaml": [jobOf(1), workload("Deployment", "huge", 1, requesting(99))] };
  const outcome = await benchOn([node("n0"), jobOf(1, finished)], (at) => ({ add: [`${at}/app.yaml`] }), manifests);
  assert.equal(answerIn(outcome).verdict, "does not fit", "the Job does not explain this");
});

Deno.test("an update cannot change one request of a bare pod", async () => {
  const podOf = (cpu: number) =>
    objectOf("v1", "Pod", "p", { metadata: { uid: "1" }, spec: requesting(cpu, { nodeName: "n0" }) });
  const outcome = await benchOn([node("n0"), podOf(1)], (at) => ({ add: [`${at}/app.yaml`] }), {
    "app.yaml": [podOf(2)],
  });
  assert.match(answerIn(outcome).summary, /cannot change a pod's requests/);
});

/** The seeds of `soak:installation` from 10,001 on compare such cases with Kubernetes. These need no such program. */
import assert from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { node, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";

/** Returns the verdict, the summary and the reasons. */
async function add(cluster: readonly object[], application: readonly object[]): Promise<string> {
  const files = { "app.yaml": application };
  const outcome = await benchOn([node("n0"), ...cluster], (at) => ({ add: [`${at}/app.yaml`] }), files);
  const { verdict, summary, workloads } = answerIn(outcome);
  return `${verdict}: ${summary} ${workloads.flatMap(({ reason }) => reason ?? [])}`;
}

function objectOf(type: string, name: string, fields: object = {}, metadata: object = {}): KubeObject {
  const [apiVersion = "", kind = ""] = type.split(" ");
  return { apiVersion, kind, metadata: { name, ...metadata }, ...fields };
}

const webWith = (spec: Partial<PodSpec> = {}) => workload("Deployment", "web", 2, requesting(1, spec));
const priorityClass = (name: string, fields: object) => objectOf("scheduling.k8s.io/v1 PriorityClass", name, fields);

function policyOn(resource: string, expression: string, fields: object = {}): KubeObject[] {
  const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: [resource] }];
  const spec = { matchConstraints: { resourceRules }, validations: [{ expression }], ...fields };
  return [
    objectOf("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicy", "p", { spec }),
    objectOf("admissionregistration.k8s.io/v1 ValidatingAdmissionPolicyBinding", "b", {
      spec: { policyName: "p", validationActions: ["Deny"] },
    }),
  ];
}

Deno.test("pods do not fit if their priority or preemption policy is not that of their class", async () => {
  assert.match(await add([], [webWith({ priority: 1_000 })]), /^does not fit.*"web-new-1".*computed 0/);
  assert.match(await add([], [webWith({ preemptionPolicy: "Never" })]), /^does not fit.*PreemptionPolicy/);
  const polite = { priorityClassName: "polite", preemptionPolicy: "Never" } as const;
  assert.match(
    await add([priorityClass("polite", { value: 1, preemptionPolicy: "Never" })], [webWith(polite)]),
    /^fits/,
  );
  assert.match(await add([], [webWith(polite)]), /^fits.*Taken to exist.*priorityclass\/polite/);
});

Deno.test("each manifest meets the earlier ones, so a second default class is refused unless the first steps back", async () => {
  const of = (name: string, globalDefault: boolean) => priorityClass(name, { value: 1, globalDefault });
  assert.match(await add([], [of("a", true), of("b", true), webWith()]), /^does not fit.*"b".*a is already marked/);
  assert.match(await add([of("b", true)], [of("a", true), webWith()]), /^does not fit.*"a".*b is already marked/);
  assert.match(await add([of("a", true)], [of("a", false), of("b", true), webWith()]), /^unknown: Not modelled/);
});

Deno.test("pods do not fit with an overhead that no class gives them, or a Secret that their account forbids", async () => {
  assert.match(await add([], [webWith({ overhead: { cpu: "1" } })]), /^does not fit.*Overhead set without/);
  const annotations = { "kubernetes.io/enforce-mountable-secrets": "true" };
  const account = objectOf("v1 ServiceAccount", "a", { secrets: [{ name: "own" }] }, { annotations });
  const mounting = (secretName: string) =>
    webWith({ serviceAccountName: "a", volumes: [{ name: "v", secret: { secretName } }] });
  assert.match(await add([account], [mounting("own")]), /^fits/);
  assert.match(await add([account], [mounting("other")]), /^does not fit.*does not reference that secret/);
});

Deno.test("an object that the dump holds is not refused, although the API would refuse it today", async () => {
  const defaults = ["a", "b"].map((name) => priorityClass(name, { value: 1, globalDefault: true }));
  assert.match(await add(defaults, [...defaults, webWith()]), /^fits/);
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "4Gi" } } };
  const claim = objectOf("v1 PersistentVolumeClaim", "data", { spec });
  const limits = [{ type: "PersistentVolumeClaim", max: { storage: "1Gi" } }];
  const range = objectOf("v1 LimitRange", "Not a name", { spec: { limits } });
  assert.match(await add([claim, range], [claim, webWith()]), /^unknown: Not modelled/);
  assert.match(await add([range], [claim, webWith()]), /^does not fit.*maximum storage/);
});

Deno.test("the dump's policies judge new objects and pods, unless they need what the dump does not show", async () => {
  assert.match(await add(policyOn("pods", "false"), [webWith()]), /^does not fit.*Policy 'p' with binding 'b' denied/);
  assert.match(await add(policyOn("deployments", "object.spec.replicas < 2"), [webWith()]), /^does not fit.*denied/);
  assert.match(await add(policyOn("pods", "true"), [webWith()]), /^fits/);
  const unevaluated = [
    policyOn("pods", "request.userInfo.username == 'admin'"),
    policyOn("pods", "params.data.on == 'true'", { paramKind: { apiVersion: "v1", kind: "ConfigMap" } }),
    policyOn("pods", "functionOfALaterVersion(object)"),
    [...policyOn("deployments", "false"), workload("Deployment", "web", 1, requesting(1))],
  ];
  for (const cluster of unevaluated) assert.match(await add(cluster, [webWith()]), /^unknown.*not evaluated: b \(/);
});

Deno.test("a binding is named as not evaluated only if it may apply to what is added", async () => {
  const withParameters = { paramKind: { apiVersion: "v1", kind: "ConfigMap" } };
  const policyFor = (resource: string) => policyOn(resource, "params.data.on == 'true'", withParameters);
  for (const resource of ["deployments", "replicasets", "pods"]) {
    assert.match(await add(policyFor(resource), [webWith()]), /not evaluated: b \(/, resource);
  }
  assert.doesNotMatch(await add(policyFor("services"), [webWith()]), /not evaluated/);
  const [policy = {}, binding = {}] = policyFor("pods");
  const namespaceSelector = { matchLabels: { checked: "true" } };
  const elsewhere = { ...binding, spec: { policyName: "p", matchResources: { namespaceSelector } } };
  assert.doesNotMatch(
    await add([policy, elsewhere, objectOf("v1 Namespace", "default")], [webWith()]),
    /not evaluated/,
  );
  assert.match(await add([binding], [webWith()]), /not evaluated: b\./, "an absent policy may match anything");
  // In an update, the cluster may have any of the objects.
  const account = objectOf("v1 ServiceAccount", "old");
  assert.match(await add([...policyOn("deployments", "true"), account], [account, webWith()]), /^unknown.*update/);
  assert.match(await add(policyOn("deployments", "true"), [account, webWith()]), /^fits/);
});

Deno.test("a refusal is a doubt if the cluster may have the object, because the dump lacks its kind", async () => {
  const cluster = [...policyOn("configmaps", "false"), ...podsOf("Deployment", "web", ["n0"], requesting(1))];
  const application = [objectOf("v1 ConfigMap", "settings"), webWith()];
  assert.match(await add(policyOn("configmaps", "false"), application), /^does not fit/);
  assert.match(await add(cluster, application), /^unknown.*unless the cluster has them already.*"settings"/);
});

Deno.test("a webhook of the dump or of the manifests is not called, even one whose failure would refuse the pods", async () => {
  const rules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["*"], resources: ["*"] }];
  const clientConfig = { service: { namespace: "default", name: "hook" } };
  const hook = { name: "a.example.com", rules, clientConfig, sideEffects: "None", admissionReviewVersions: ["v1"] };
  const configurations = ["Mutating", "Validating"].map((type) =>
    objectOf(`admissionregistration.k8s.io/v1 ${type}WebhookConfiguration`, "hook", { webhooks: [hook] })
  );
  assert.match(await add(configurations, [webWith()]), /^unknown.*are not run: hook\./);
  assert.match(await add([], [...configurations, webWith()]), /^unknown.*are not run: hook\./);
});

Deno.test("an error of the apiserver that is no refusal makes the verdict unknown", async () => {
  const openAPIV3Schema = { type: "object", properties: { size: { type: "string", pattern: "(" } } };
  const spec = {
    group: "example.com",
    scope: "Namespaced",
    names: { kind: "Widget", plural: "widgets" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema } }],
  };
  const definition = objectOf("apiextensions.k8s.io/v1 CustomResourceDefinition", "widgets.example.com", { spec });
  const widget = objectOf("example.com/v1 Widget", "a", { size: "1" });
  assert.match(await add([definition], [widget, webWith()]), /^unknown.*apiserver failed on them: widget\/a/);
});

Deno.test("pods fit with a class that every cluster has, and with the longest name of a Deployment", async () => {
  assert.match(await add([], [webWith({ priorityClassName: "system-node-critical" })]), /^fits/);
  assert.match(await add([], [{ ...webWith(), metadata: { name: "a".repeat(253) } }]), /^fits/);
});

Deno.test("policies judge the ReplicaSet of a Deployment and the Job of a CronJob, and pods by names of real length", async () => {
  const jobTemplate = { spec: { template: { spec: requesting(1, { restartPolicy: "Never" }) } } };
  const cronJob = objectOf("batch/v1 CronJob", "c", { spec: { schedule: "@daily", jobTemplate } });
  const cases = [
    [webWith(), "replicasets", "object.metadata.labels.app == 'web'"],
    [webWith(), "pods", "object.metadata.name.matches('^web-[a-z0-9]{6,10}-[a-z0-9]{5}$')"],
    [cronJob, "jobs", "object.metadata.ownerReferences[0].kind == 'CronJob'"],
    [cronJob, "pods", "object.metadata.name.size() == 16 && object.metadata.ownerReferences[0].kind == 'Job'"],
  ] as const;
  for (const [object, resource, truth] of cases) {
    assert.match(await add(policyOn(resource, `!(${truth})`), [object]), /^does not fit.*denied/, truth);
    // No policy is asked about the updates of a Job's pods.
    const accepted = object === cronJob && resource === "pods" ? /^unknown.*request of a controller/ : /^fits/;
    assert.match(await add(policyOn(resource, truth), [object]), accepted, truth);
  }
  const set = workload("StatefulSet", "db", 1, requesting(1));
  assert.match(await add(policyOn("controllerrevisions", "false"), [set]), /^unknown.*not evaluated: b \(/);
});

Deno.test("Helm's output is doubted if a policy accepts it only with the annotations that Helm adds", async () => {
  const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "a" };
  const rendered = { ...webWith(), metadata: { name: "web", labels } };
  const onlyHelm = policyOn("deployments", "'meta.helm.sh/release-name' in object.metadata.?annotations.orValue({})");
  assert.match(await add(onlyHelm, [rendered]), /^unknown.*unless Helm.*deployment\/web/);
  assert.match(await add(onlyHelm, [webWith()]), /^does not fit/);
});

Deno.test("a binding that may refuse the replacement of an evicted pod is named", async () => {
  const without = async (policy: readonly object[]) => {
    const cluster = [node("n0"), node("n1"), ...podsOf("Deployment", "web", ["n0"], requesting(1)), ...policy];
    return answerIn(await benchOn(cluster, { withoutNodes: ["n0"] })).summary;
  };
  assert.match(await without(policyOn("pods", "false")), /replacements of evicted pods.*not evaluated: b\./);
  assert.doesNotMatch(await without(policyOn("services", "false")), /policies/);
  const [policy = {}, binding = {}] = policyOn("pods", "false");
  const warning = { ...binding, spec: { policyName: "p", validationActions: ["Warn"] } };
  assert.doesNotMatch(await without([policy, warning]), /policies/);
});

Deno.test("a binding is named if it may refuse a request of a controller, scheduler or kubelet that is not sent", async () => {
  const denying = (resource: string, operation: string, more: object = {}) => {
    const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: [operation], resources: [resource] }];
    return policyOn(resource, "false", { matchConstraints: { resourceRules, ...more } });
  };
  const objectSelector = { matchLabels: { other: "label" } };
  const unsent = [
    denying("replicasets", "UPDATE", { objectSelector }),
    denying("persistentvolumeclaims", "UPDATE"),
    denying("endpointslices", "CREATE"),
    denying("endpoints", "CREATE"),
    denying("pods", "DELETE"),
  ];
  for (const cluster of unsent) {
    assert.match(
      await add(cluster, [webWith()]),
      /^fits.*requests that are not checked: b\./,
      JSON.stringify(cluster[0]),
    );
  }
  assert.match(await add(denying("pods", "CREATE", { objectSelector }), [webWith()]), /^fits/);
});

Deno.test("a policy's denial has the name of the pod that the policy saw", async () => {
  const answer = await add(policyOn("pods", "object.metadata.name.size() <= 12"), [webWith()]);
  assert.match(answer, /^does not fit.*"web-[a-z0-9]{6,10}-[a-z0-9]{5}" is forbidden/);
});

Deno.test("a first installation is not called an update because the cluster has its CRD", async () => {
  const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
  const spec = { group: "example.com", scope: "Namespaced", names: { kind: "Widget", plural: "widgets" }, versions };
  const definition = objectOf("apiextensions.k8s.io/v1 CustomResourceDefinition", "widgets.example.com", { spec });
  const answer = await add([definition], [definition, webWith()]);
  assert.match(answer, /^fits/);
  assert.doesNotMatch(answer, /update|taken to be removed/);
});

Deno.test("a change of immutable free text does not fit, and is unknown if the dump is redacted", async () => {
  const nfs = (path: string) => ({ nfs: { server: "files", path } });
  const csi = (share: string) => ({ csi: { driver: "a", volumeAttributes: { share } } });
  const volumeOf = (source: object) =>
    objectOf("v1 PersistentVolume", "x", {
      spec: { accessModes: ["ReadWriteMany"], capacity: { storage: "1Gi" }, ...source },
    });
  const podOf = (source: object) => requesting(1, { restartPolicy: "Never", volumes: [{ name: "a", ...source }] });
  const builders: ((text: string) => KubeObject)[] = [
    (text) => objectOf("storage.k8s.io/v1 StorageClass", "x", { provisioner: "a", parameters: { path: text } }),
    (text) => volumeOf(nfs(text)),
    (text) => volumeOf({ csi: { ...csi(text).csi, volumeHandle: "a" } }),
    (text) => objectOf("batch/v1 Job", "x", { spec: { template: { spec: podOf(nfs(text)) } } }),
  ];
  for (const build of builders) {
    assert.match(await add([build("/a")], [build("/b"), webWith()]), /^does not fit.*\/x is invalid/);
    assert.match(await add([build("/a")], [build("/a"), webWith()]), /^fits/);
    assert.match(await add([build("/redacted-1")], [build("/b"), webWith()]), /^unknown.*\/x/);
  }
});

Deno.test("the parameters of a StorageClass that has an owner are compared too", async () => {
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Pool", name: "a", uid: "1" }];
  const classOf = (type: string, metadata = {}) =>
    objectOf("storage.k8s.io/v1 StorageClass", "x", { provisioner: "a", parameters: { type } }, metadata);
  assert.match(await add([classOf("a", { ownerReferences })], [classOf("a"), webWith()]), /^fits/);
  assert.match(await add([classOf("a", { ownerReferences })], [classOf("b"), webWith()]), /^does not fit/);
});

/** The seeds of `soak:installation` from 15,001 on compare such cases with Kubernetes. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { dumpText } from "../../input/mod.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { hostLabel } from "../../objects/shapes.ts";

async function add(cluster: readonly object[], application: readonly object[]): Promise<string> {
  const files = { "app.yaml": application };
  const outcome = await benchOn([node("n0"), ...cluster], (at) => ({ add: [`${at}/app.yaml`] }), files);
  const { verdict, summary, workloads } = answerIn(outcome);
  return `${verdict}: ${summary} ${workloads.flatMap(({ reason }) => reason ?? [])}`;
}

function rulesFor(resource: string, operations = ["CREATE", "UPDATE"], more: object = {}): object[] {
  return [{ apiGroups: ["*"], apiVersions: ["*"], operations, resources: [resource], ...more }];
}

interface Settings {
  readonly name?: string;
  readonly type?: "Validating" | "Mutating";
  readonly expression?: string;
  readonly policy?: object;
  readonly binding?: object;
}

/** Returns a policy and its binding. */
function policyOn(resourceRules: readonly object[], settings: Settings = {}): [KubeObject, KubeObject] {
  const { name = "b", type = "Validating", expression = "true", policy, binding } = settings;
  const partOf = (kind: string, spec: object) => (
    { apiVersion: "admissionregistration.k8s.io/v1", kind: `${type}Admission${kind}`, metadata: { name }, spec }
  );
  const actions = type === "Validating" && { validationActions: ["Deny"] };
  return [
    partOf("Policy", { matchConstraints: { resourceRules }, validations: [{ expression }], ...policy }),
    partOf("PolicyBinding", { policyName: name, ...actions, ...binding }),
  ];
}

const withParameters = { policy: { paramKind: { apiVersion: "v1", kind: "ConfigMap" } } };
const web = workload("Deployment", "web", 2, requesting(1));
const namespace = { apiVersion: "v1", kind: "Namespace", metadata: { name: "default" } };
const matching = (matchResources: object) => ({ ...withParameters, binding: { matchResources } });
const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "1Gi" } },
  storageClassName: "a",
};
const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", "a", {
  provisioner: "rancher.io/local-path",
  volumeBindingMode: "WaitForFirstConsumer",
});

function withClaims(replicas: number): KubeObject {
  const volumeClaimTemplates = [{ metadata: { name: "d" }, spec: claimSpec }];
  return workload("StatefulSet", "db", replicas, requesting(1), {
    podManagementPolicy: "Parallel",
    volumeClaimTemplates,
  });
}

Deno.test("the verdict is unknown, with every name, the reason and advice, if unevaluated bindings may deny", async () => {
  const names = ["a", "b", "c", "d", "e"];
  const cluster = names.flatMap((name) => policyOn(rulesFor("pods"), { ...withParameters, name }));
  assert.match(await add(cluster, [web]), /^unknown.*not evaluated: a, b, c, d, e \(.*parameters\).*--dry-run=server/);
  assert.match(await add(cluster, [workload("Deployment", "big", 1, requesting(999))]), /^does not fit/);
  assert.match(await add([], [...policyOn(rulesFor("pods")), web]), /^unknown.*b \(.*application brings/);
});

Deno.test("a binding that only warns leaves the verdict, and one that mutates makes it unknown", async () => {
  const answerWith = (more: Parameters<typeof policyOn>[1]) =>
    add(policyOn(rulesFor("pods"), { ...withParameters, ...more }), [web]);
  assert.match(await answerWith({ binding: { validationActions: ["Warn"] } }), /^fits/);
  assert.match(await answerWith({ type: "Mutating" }), /^unknown.*b \(no mutating policy is run\)/);
});

Deno.test("a binding without its policy may deny anything, unless the dump has other policies", async () => {
  const [, binding] = policyOn(rulesFor("services"));
  assert.match(await add([binding], [web]), /^unknown.*not evaluated: b\. .*validatingadmissionpolicies/);
  const [other] = policyOn(rulesFor("pods"), { name: "other" });
  assert.doesNotMatch(await add([binding, other], [web]), /^unknown|not evaluated/);
});

Deno.test("a binding leaves the verdict if its resources, names, exclusions or selectors do not match", async () => {
  const selecting = (app: string) => matching({ objectSelector: { matchLabels: { app } } });
  const naming = (name: string) => rulesFor("deployments", ["CREATE"], { resourceNames: [name] });
  const excluding = (name: string) => matching({ excludeResourceRules: naming(name) });
  const labelled = matching({ namespaceSelector: { matchLabels: { checked: "true" } } });
  const pairs = [
    [policyOn(rulesFor("replicasets"), withParameters), policyOn(rulesFor("jobs"), withParameters)],
    [policyOn(rulesFor("pods"), withParameters), policyOn(rulesFor("persistentvolumeclaims"), withParameters)],
    [policyOn(rulesFor("pods"), selecting("web")), policyOn(rulesFor("pods"), selecting("other"))],
    [policyOn(naming("web"), withParameters), policyOn(naming("other"), withParameters)],
    [policyOn(rulesFor("deployments"), excluding("other")), policyOn(rulesFor("deployments"), excluding("web"))],
    [policyOn(rulesFor("pods"), labelled), [...policyOn(rulesFor("pods"), labelled), namespace]],
    [policyOn(rulesFor("pods/binding")), policyOn(rulesFor("pods/exec"), withParameters)],
    [policyOn(rulesFor("deployments"), withParameters), policyOn(rulesFor("deployments", ["UPDATE"]), withParameters)],
  ] as const;
  for (const [matched, unmatched] of pairs) {
    assert.match(await add(matched, [web]), /^unknown/, JSON.stringify(matched));
    assert.match(await add(unmatched, [web]), /^fits/, JSON.stringify(unmatched));
  }
});

Deno.test("an evaluated binding makes the verdict unknown only for a request that it has not seen", async () => {
  assert.match(
    await add([objectOf("v1", "ServiceAccount", "default"), ...policyOn(rulesFor("*", ["*"]))], [web]),
    /^fits/,
  );
  assert.doesNotMatch(await add(policyOn([...rulesFor("pods"), ...rulesFor("jobs")]), [web]), /not evaluated/);
  const old = [web, ...podsOf("Deployment", "web", ["n0", "n0"], requesting(1))];
  const containers = [{ ...requesting(1).containers[0], name: "c", image: "next" }];
  const next = workload("Deployment", "web", 2, { containers });
  assert.match(await add([...old, ...policyOn(rulesFor("pods"))], [next]), /^fits/);
  assert.match(await add([...old, ...policyOn(rulesFor("deployments"))], [next]), /^unknown.*b \(.*update/);
  assert.match(await add([...old, ...policyOn(rulesFor("pods", ["DELETE"]))], [next]), /^unknown/);
  assert.match(await add([...old, ...policyOn(rulesFor("pods", ["CREATE"]), withParameters)], [next]), /^unknown/);
  const widget = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "w" } };
  assert.match(await add(policyOn(rulesFor("widgets")), [widget, web]), /^unknown.*b \(.*CRD/);
});

Deno.test("the verdict is unknown if a binding may deny the replacement of an evicted pod", async () => {
  const without = async (policy: readonly object[]) => {
    const cluster = [node("n0"), node("n1"), ...podsOf("Deployment", "web", ["n0"], requesting(1)), ...policy];
    return answerIn(await benchOn(cluster, { withoutNodes: ["n0"] })).verdict;
  };
  assert.equal(await without(policyOn(rulesFor("pods"))), "unknown");
  assert.equal(await without(policyOn(rulesFor("pods"), { type: "Mutating" })), "unknown");
  assert.equal(
    await without(policyOn(rulesFor("pods"), matching({ objectSelector: { matchLabels: { a: "b" } } }))),
    "fits",
  );
});

Deno.test("a binding may select a namespace by the cluster's labels, by the manifest's, or by both", async () => {
  const labelled = (labels: object) => ({ ...namespace, metadata: { name: "default", labels } });
  const verdictFor = (matchLabels: object, settings: Settings) => {
    const binding = { matchResources: { namespaceSelector: { matchLabels } } };
    const cluster = [labelled({ old: "a" }), ...policyOn(rulesFor("pods"), { ...settings, binding })];
    return add(cluster, [labelled({ new: "a" }), web]);
  };
  for (const labels of [{ old: "a" }, { new: "a" }, { old: "a", new: "a" }]) {
    assert.match(await verdictFor(labels, withParameters), /^unknown/, JSON.stringify(labels));
    assert.match(await verdictFor(labels, { expression: "false" }), /^does not fit/, JSON.stringify(labels));
  }
  assert.match(await verdictFor({ other: "a" }, withParameters), /^fits/);
  assert.match(await verdictFor({ other: "a" }, { expression: "false" }), /^fits/);
});

Deno.test("a binding selects a Job without labels by those of its template", async () => {
  const template = { metadata: { labels: { app: "task" } }, spec: requesting(1, { restartPolicy: "Never" }) };
  const job = objectOf("batch/v1", "Job", "task", { spec: { template } });
  const cluster = policyOn(rulesFor("jobs"), matching({ objectSelector: { matchLabels: { app: "task" } } }));
  assert.match(await add(cluster, [job]), /^unknown/);
  assert.match(await add(cluster, [{ ...job, metadata: { name: "task", labels: { a: "b" } } }]), /^fits/);
});

Deno.test("a custom resource without its CRD may have either scope", async () => {
  const widget = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "w" } };
  for (const scope of ["Namespaced", "Cluster"]) {
    assert.match(await add(policyOn(rulesFor("widgets", ["CREATE"], { scope })), [widget, web]), /^unknown/, scope);
  }
});

Deno.test("a policy that accepts the pods may still deny their bindings to nodes", async () => {
  const cluster = policyOn(rulesFor("pods/*"), { expression: "object.spec.containers.size() > 0" });
  assert.match(await add(cluster, [web]), /^unknown.*b \(.*scheduler/);
});

Deno.test("exclusions and webhooks match the version of a manifest, or an equivalent one unless they are exact", async () => {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const spec = { maxReplicas: 2, scaleTargetRef };
  const application = [objectOf("autoscaling/v1", "HorizontalPodAutoscaler", "web", { spec }), web];
  const rulesIn = (version: string) => rulesFor("horizontalpodautoscalers", ["CREATE"], { apiVersions: [version] });
  const excluding = (version: string) =>
    policyOn(rulesIn("*"), matching({ matchPolicy: "Exact", excludeResourceRules: rulesIn(version) }));
  assert.match(await add(excluding("v2"), application), /^unknown/);
  assert.match(await add(excluding("v1"), application), /^fits/);
  const namesWebhook = async (version: string, matchPolicy?: string) => {
    const webhooks = [{ name: "a.example.com", rules: rulesIn(version), ...matchPolicy && { matchPolicy } }];
    const hook = objectOf("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "h", { webhooks });
    return (await add([hook], application)).includes("are not run: h");
  };
  assert.deepEqual(
    [await namesWebhook("v1", "Exact"), await namesWebhook("v2", "Exact"), await namesWebhook("v2")],
    [true, false, true],
  );
});

/** Adds the output of `helm template`. */
async function addFromHelm(cluster: readonly object[], application: readonly object[]): Promise<string> {
  const text = application.map((each) => `---\n# Source: a/templates/a.yaml\n${JSON.stringify(each)}\n`).join("");
  const outcome = await benchOn([node("n0"), ...cluster], (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": text });
  const { verdict, summary } = answerIn(outcome);
  return `${verdict}: ${summary}`;
}

Deno.test("a binding may deny the deletion of a hook", async () => {
  const keeping = [
    ...policyOn(rulesFor("configmaps", ["DELETE"]), { expression: "false" }),
    objectOf("v1", "ConfigMap", "other"),
  ];
  const hookWith = (policy: string) =>
    objectOf("v1", "ConfigMap", "a", {
      metadata: { annotations: { "helm.sh/hook": "pre-install", "helm.sh/hook-delete-policy": policy } },
    });
  assert.match(await addFromHelm(keeping, [web, hookWith("hook-succeeded")]), /^unknown.*b \(.*that Helm deletes\)/);
  assert.match(await addFromHelm(keeping, [web, hookWith("hook-succeeded")]), /kubectl delete --dry-run=server/);
  const replaced = hookWith("before-hook-creation");
  assert.match(await addFromHelm(keeping, [web, replaced]), /^fits/);
  assert.match(await addFromHelm([...keeping, replaced], [web, replaced]), /^unknown.*that Helm deletes/);
});

Deno.test("a binding may deny the deletion of an object whose kind the input lacks", async () => {
  const annotations = { "meta.helm.sh/release-name": "own", "meta.helm.sh/release-namespace": "default" };
  const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "own" };
  const managed = { ...web, metadata: { ...web.metadata, labels, annotations } };
  const cluster = [node("n0"), managed, ...policyOn(rulesFor("serviceaccounts", ["DELETE"]), { expression: "false" })];
  const gaps = [{ text: "No serviceaccounts.", resource: "serviceaccounts", isForbidden: true }];
  const files = {
    "app.yaml": `# Source: a/templates/a.yaml\n${JSON.stringify(managed)}\n`,
    "partial.yaml": dumpText(cluster, { gaps, isListed: true }),
  };
  const outcome = await benchOn([], (at) => ({ input: `${at}/partial.yaml`, add: [`${at}/app.yaml`] }), files);
  assert.match(answerIn(outcome).summary, /not evaluated: b \(.*that Helm deletes/);
  assert.match(await addFromHelm(cluster.slice(1), [managed]), /^unknown.*not evaluated: b \(.*that Helm deletes/);
  const account = objectOf("v1", "ServiceAccount", "default");
  assert.doesNotMatch(await addFromHelm([...cluster.slice(1), account], [managed]), /that Helm deletes/);
});

Deno.test("a binding may deny Helm's Secret, which no policy is shown", async () => {
  for (const operation of ["CREATE", "UPDATE"]) {
    for (const expression of ["true", "false"]) {
      const policy = policyOn(rulesFor("secrets", [operation]), { expression });
      assert.match(await addFromHelm(policy, [web]), /^unknown.*b \(.*Secret in which Helm/);
      assert.match(await add(policy, [web]), /^fits/);
    }
  }
  const denying = policyOn(rulesFor("secrets"), { expression: "false" });
  assert.match(await addFromHelm(denying, [web, objectOf("v1", "Secret", "own")]), /^does not fit.*"own" is forbidden/);
});

Deno.test("a binding may deny a rollout's deletions, also if the dump has only the workload's pods", async () => {
  const keeping = policyOn(rulesFor("pods", ["DELETE"]), { expression: "false" });
  const running = podsOf("Deployment", "web", ["n0"], requesting(2));
  assert.match(await add([...keeping, ...running], [web]), /^unknown.*not evaluated: b \(/);
});

const jobSpec = { template: { spec: requesting(1, { restartPolicy: "Never" }) } };
const jobWith = (more: object = {}) => objectOf("batch/v1", "Job", "task", { spec: { ...jobSpec, ...more } });
const cronJob = objectOf("batch/v1", "CronJob", "task", {
  spec: { schedule: "* * * * *", jobTemplate: { spec: jobSpec } },
});
const daemonSet = workload("DaemonSet", "agent", 1, requesting(1));

Deno.test("a policy sees what the apiserver and the controllers add to a pod", async () => {
  const tracked = "object.metadata.finalizers == ['batch.kubernetes.io/job-tracking']";
  const cases = [
    [web, "object.spec.tolerations.filter(t, t.tolerationSeconds == 300).size() == 2"],
    [web, "object.spec.volumes.exists(v, has(v.projected))"],
    [jobWith(), `${tracked} && object.metadata.labels.size() == 4`],
    [cronJob, `${tracked} && object.metadata.labels['job-name'] == object.metadata.ownerReferences[0].name`],
    [daemonSet, "object.metadata.labels.size() == 3 && object.metadata.labels.all(k, k == 'app' || k.contains('-'))"],
  ] as const;
  for (const [application, expression] of cases) {
    const answerFor = (text: string) =>
      add(policyOn(rulesFor("pods", ["CREATE"]), { expression: text }), [application]);
    assert.match(await answerFor(expression), /^fits/, expression);
    assert.match(await answerFor(`!(${expression})`), /^does not fit.*failed expression/, expression);
  }
});

Deno.test("the default tolerations that a policy sees open no tainted node to a pod", async () => {
  const taints = [{ key: "node.kubernetes.io/unreachable", effect: "NoExecute" }];
  const cluster = [{ ...node("n1"), spec: { taints } }, ...policyOn(rulesFor("pods"))];
  const pinned = requesting(1, { nodeSelector: { "kubernetes.io/hostname": "n1" } });
  assert.match(await add(cluster, [workload("Deployment", "web", 1, pinned)]), /^does not fit.*taint/);
});

Deno.test("a policy is not evaluated if it reads a field that the model lacks or makes up", async () => {
  const indexed = jobWith({ completionMode: "Indexed", completions: 1 });
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const volumes = [{ name: "v", ephemeral: { volumeClaimTemplate: { spec } } }];
  const withClaim = workload("Deployment", "web", 1, requesting(1, { volumes }));
  const cases = [
    [web, "deployments", "object.metadata.managedFields.size() > 0", "managedFields"],
    [indexed, "pods", "has(object.spec.hostname)", "hostname"],
    [withClaim, "persistentvolumeclaims", "has(object.metadata.ownerReferences)", "metadata"],
    [indexed, "pods", "object.metadata['name'].size() < 12", "metadata"],
  ] as const;
  for (const [application, resource, expression, field] of cases) {
    const answer = await add(policyOn(rulesFor(resource), { expression }), [application]);
    assert.match(answer, new RegExp(`^unknown.*b \\(its policy reads ${field}\\)`));
  }
  const hasHostname = { expression: "has(object.spec.hostname)" };
  assert.match(await add(policyOn(rulesFor("pods"), hasHostname), [jobWith()]), /^does not fit/);
});

Deno.test("a binding may deny the request by which an autoscaler raises the replicas to its minimum", async () => {
  const cluster = policyOn(rulesFor("deployments/scale", ["UPDATE"]), { expression: "object.spec.replicas <= 2" });
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const autoscaler = (minReplicas: number) =>
    objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "web", {
      spec: { scaleTargetRef, minReplicas, maxReplicas: 5 },
    });
  assert.match(await add(cluster, [web, autoscaler(3)]), /^unknown.*b \(.*autoscaler/);
  assert.match(await add([...cluster, autoscaler(3)], [web]), /^unknown.*b \(.*autoscaler/);
  assert.match(await add(cluster, [web, autoscaler(2)]), /^fits.*requests that are not checked: b\./);
});

Deno.test("every other binding that can deny is named, whatever it matches", async () => {
  const application = [web, objectOf("v1", "ConfigMap", "a")];
  const others = [["configmaps", "DELETE"], ["pods", "CREATE"], ["pods/exec", "*"], ["nodes", "UPDATE"]];
  for (const [resource = "", operation = ""] of others) {
    const rules = rulesFor(resource, [operation]);
    assert.match(await add(policyOn(rules), application), /^fits.*requests that are not checked: b\./, resource);
    const warning = policyOn(rules, { binding: { validationActions: ["Warn"] } });
    assert.doesNotMatch(await add(warning, application), /policies/, resource);
  }
  const many = ["a", "b", "c", "d", "e"].flatMap((name) => policyOn(rulesFor("nodes"), { name }));
  assert.match(await add(many, application), /^fits.*not checked: a, b, c, d, e\./);
});

Deno.test("a binding may deny what a new namespace or a new claim needs", async () => {
  const namespaces = ["default", "kube-system"].map((name) => ({ ...namespace, metadata: { name } }));
  const elsewhere = workload("Deployment", "shop/web", 1, requesting(1));
  const account = objectOf("v1", "ServiceAccount", "default");
  for (const resource of ["namespaces", "serviceaccounts", "configmaps"]) {
    const cluster = [...namespaces, account, ...policyOn(rulesFor(resource, ["CREATE"]), { expression: "false" })];
    assert.match(await add(cluster, [elsewhere]), /^unknown.*not evaluated: b \(.*new namespace/, resource);
    assert.match(await add(cluster, [web]), /^fits/, resource);
  }
  for (const rules of [rulesFor("persistentvolumes", ["CREATE"]), rulesFor("persistentvolumeclaims", ["UPDATE"])]) {
    const cluster = [storageClass, ...policyOn(rules, { expression: "false" })];
    assert.match(await add(cluster, [withClaims(1)]), /^unknown.*not evaluated: b \(/);
    assert.match(await add(cluster, [web]), /^fits/);
  }
});

Deno.test("a binding may have denied the account default of a namespace, if the input does not show it", async () => {
  const policy = policyOn(rulesFor("serviceaccounts", ["CREATE"]), { expression: "false" });
  const cluster = [namespace, ...policy];
  assert.match(await add(cluster, [web]), /^unknown.*not evaluated: b \(.*ServiceAccount default/);
  const own = objectOf("v1", "ServiceAccount", "own");
  const withAccount = workload("Deployment", "web", 1, requesting(1, { serviceAccountName: "own" }));
  assert.match(await add([...cluster, own], [withAccount]), /^fits/);
});

Deno.test("a running pod shows that the account default exists, unless the input has the accounts", async () => {
  const cluster = [namespace, ...policyOn(rulesFor("serviceaccounts", ["CREATE"]), { expression: "false" })];
  const runningAs = (serviceAccountName: string) =>
    podsOf("ReplicaSet", "a", ["n0"], requesting(1, { serviceAccountName }));
  assert.match(await add([...cluster, ...runningAs("default")], [web]), /^fits/);
  assert.match(await add([...cluster, ...runningAs("own")], [web]), /^unknown.*add sa to the dump/);
  const annotations = { "kubernetes.io/config.mirror": "1" };
  const mirror = objectOf("v1", "Pod", "static", {
    metadata: { annotations },
    spec: requesting(1, { nodeName: "n0" }),
  });
  assert.match(await add([...cluster, mirror], [web]), /^unknown.*add sa to the dump/);
  const listed = await add([...cluster, ...runningAs("default"), objectOf("v1", "ServiceAccount", "own")], [web]);
  assert.match(listed, /^unknown.*ServiceAccount default/);
  assert.doesNotMatch(listed, /add sa/);
});

Deno.test("a binding may keep a claim that stays from its volume only if the claim is unbound", async () => {
  const answerFor = (rules: readonly object[], spec: object, ...volumes: object[]) => {
    const claim = objectOf("v1", "PersistentVolumeClaim", "d-db-0", { spec });
    return add([storageClass, ...policyOn(rules, { expression: "false" }), claim, ...volumes], [withClaims(1)]);
  };
  const volume = objectOf("v1", "PersistentVolume", "a", {
    spec: {
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "1Ti" },
      hostPath: { path: "/a" },
      claimRef: { namespace: "default", name: "d-db-0" },
    },
    status: { phase: "Bound" },
  });
  for (const rules of [rulesFor("persistentvolumeclaims"), rulesFor("persistentvolumes")]) {
    assert.match(await answerFor(rules, claimSpec), /^unknown.*not evaluated: b \(/);
    assert.match(await answerFor(rules, { ...claimSpec, volumeName: "a" }, volume), /^fits/);
  }
});

Deno.test("a binding may deny a ReplicaSet for the replicas that it has during a rollout", async () => {
  const policy = policyOn(rulesFor("replicasets", ["CREATE"]), { expression: "object.spec.replicas >= 2" });
  const earlier = workload("Deployment", "web", 2, requesting(2));
  const running = [earlier, ...podsOf("Deployment", "web", ["n0", "n0"], requesting(2))];
  assert.match(await add([...policy, ...running], [web]), /^unknown.*b \(its policy reads replicas\)/);
  assert.match(await add(policy, [web]), /^fits/);
});

Deno.test("more replicas of the same template need no deletion, but an update of the ReplicaSet", async () => {
  const running = [
    { ...workload("Deployment", "web", 1, requesting(1)), status: { replicas: 1, updatedReplicas: 1 } },
    ...podsOf("Deployment", "web", ["n0"], requesting(1)),
  ];
  assert.match(await add([...running, ...policyOn(rulesFor("pods", ["*"]))], [web]), /^fits/);
  assert.match(await add([...running, ...policyOn(rulesFor("replicasets"))], [web]), /^unknown.*b \(.*controller/);
});

Deno.test("a binding may deny the deletion of the pods that a scale-down removes", async () => {
  const policy = policyOn(rulesFor("pods", ["DELETE"]), { expression: "false" });
  const setOf = (replicas: number) => workload("StatefulSet", "db", replicas, requesting(1));
  const running = [
    { ...setOf(2), status: { replicas: 2, updatedReplicas: 2 } },
    ...podsOf("StatefulSet", "db", ["n0", "n0"], requesting(1)),
  ];
  assert.match(await add([...policy, ...running], [setOf(1)]), /^unknown.*not evaluated: b \(/);
  assert.match(await add([...policy, ...running], [setOf(2)]), /^fits/);
  const selecting = (app: string) =>
    policyOn(rulesFor("pods", ["DELETE"]), matching({ objectSelector: { matchLabels: { app } } }));
  assert.match(await add([...selecting("db"), ...running], [setOf(1)]), /^unknown/);
  assert.match(await add([...selecting("web"), ...running], [setOf(1)]), /^fits/);
});

Deno.test("a policy that accepts a new object may still deny a controller's update", async () => {
  const accepting = (resource: string) => policyOn(rulesFor(resource));
  const running = podsOf("Deployment", "web", ["n0"], requesting(2));
  const mayDeny = /^unknown.*not evaluated: b \(.*controller/;
  assert.match(await add([...accepting("replicasets"), ...running], [web]), mayDeny);
  assert.match(await add(accepting("replicasets"), [web]), /^fits/);
  assert.match(await add([storageClass, ...accepting("persistentvolumeclaims")], [withClaims(1)]), mayDeny);
  // The kubelet updates the status of the old pods too, which may have other labels.
  const selecting = policyOn(rulesFor("pods/status"), matching({ objectSelector: { matchLabels: { old: "label" } } }));
  assert.match(await add([...selecting, ...running], [web]), /^unknown/);
  for (const resource of ["pods", "pods/status", "jobs/status"]) {
    assert.match(await add(accepting(resource), [jobWith()]), mayDeny, resource);
  }
});

Deno.test("a policy on replicas is not evaluated for the ReplicaSet of a Deployment with an autoscaler", async () => {
  const spec = {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
    minReplicas: 3,
    maxReplicas: 5,
  };
  const application = [web, objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "web", { spec })];
  const policy = policyOn(rulesFor("replicasets", ["CREATE"]), { expression: "object.spec.replicas <= 2" });
  assert.match(await add(policy, application), /^unknown.*b \(its policy reads replicas\)/);
  assert.match(await add(policyOn(rulesFor("replicasets", ["UPDATE"])), application), /^unknown.*b \(/);
});

Deno.test("the loss of a node names the bindings that may deny its drain", async () => {
  const running = [node("n0"), node("n1"), web, ...podsOf("Deployment", "web", ["n0", "n1"], requesting(1))];
  const cluster = [...running, ...policyOn(rulesFor("pods/eviction", ["CREATE"]))];
  const { verdict, uncheckedAdmission } = answerIn(await benchOn(cluster, () => ({ withoutNodes: ["n0"] })));
  assert.equal(verdict, "fits");
  assert.match(`${uncheckedAdmission}`, /may deny the evictions of a drain, and are not evaluated: b\./);
});

Deno.test("a policy sees every pod and claim of a StatefulSet, and a refusal names the right one", async () => {
  const db = withClaims(3);
  const naming = (resource: string, name: string) => rulesFor(resource, ["CREATE"], { resourceNames: [name] });
  const policiesAgainst = (ordinal: number) => {
    const objectSelector = { matchLabels: { "apps.kubernetes.io/pod-index": `${ordinal}` } };
    const claimName = "object.spec.volumes[0].persistentVolumeClaim.claimName";
    return [
      policyOn(rulesFor("pods"), { expression: "false", binding: { matchResources: { objectSelector } } }),
      policyOn(rulesFor("pods"), { expression: `object.spec.hostname != 'db-${ordinal}'` }),
      policyOn(rulesFor("pods"), { expression: `${claimName} != 'd-db-${ordinal}'` }),
      policyOn(naming("pods", `db-${ordinal}`), { expression: "false" }),
      policyOn(rulesFor("persistentvolumeclaims", ["CREATE"]), {
        expression: `object.metadata.name != 'd-db-${ordinal}'`,
      }),
      policyOn(naming("persistentvolumeclaims", `d-db-${ordinal}`), { expression: "false" }),
    ];
  };
  for (const ordinal of [0, 2]) {
    for (const policy of policiesAgainst(ordinal)) {
      const expected = new RegExp(`^does not fit: 1 pod does not fit.*db-${ordinal}" is forbidden`);
      assert.match(await add([storageClass, ...policy], [db]), expected, JSON.stringify(policy));
    }
  }
  for (const policy of policiesAgainst(3)) {
    assert.match(await add([storageClass, ...policy], [db]), /^fits/, JSON.stringify(policy));
  }
});

Deno.test("a policy that accepts the new pods may still deny the deletion of the old ones", async () => {
  const policy = policyOn(rulesFor("pods", ["*"]), { expression: "object.spec.containers.size() > 0" });
  const running = podsOf("Deployment", "web", ["n0"], requesting(2));
  assert.match(await add([...policy, ...running], [web]), /^unknown.*not evaluated: b \(/);
});

Deno.test("a preemption is no drain", async () => {
  const urgent = objectOf("scheduling.k8s.io/v1", "PriorityClass", "urgent", { value: 10 });
  const low = [workload("Deployment", "low", 1, requesting(7)), ...podsOf("Deployment", "low", ["n0"], requesting(7))];
  const answer = await add([node("n1"), urgent, ...low, ...policyOn(rulesFor("pods/eviction", ["CREATE"]))], [
    workload(
      "Deployment",
      "web",
      1,
      requesting(7, { priorityClassName: "urgent", nodeSelector: { [hostLabel]: "n0" } }),
    ),
  ]);
  assert.match(answer, /1 pod is preempted/);
  assert.doesNotMatch(answer, /drain/);
});

Deno.test("a binding may deny the EndpointSlices of a Service that selects pods", async () => {
  const serviceWith = (spec: object) => objectOf("v1", "Service", "web", { spec: { ports: [{ port: 80 }], ...spec } });
  const selector = { app: "web" };
  const external = serviceWith({ selector, type: "ExternalName", externalName: "example.com" });
  for (const operation of ["CREATE", "UPDATE"]) {
    const policy = policyOn(rulesFor("endpointslices", [operation]), { expression: "false" });
    assert.match(await add(policy, [web, serviceWith({ selector })]), /^unknown.*not evaluated: b \(.*controller/);
    for (const other of [serviceWith({}), external]) assert.match(await add(policy, [web, other]), /^fits/);
  }
});

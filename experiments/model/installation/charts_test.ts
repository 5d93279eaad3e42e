/** A script stands in for Helm here, and prints given objects. `tests/soak/installation_test.ts` has the real one. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import type { BenchOptions } from "../../bench/setup.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { Redactor } from "../../input/redact.ts";

interface Chart {
  readonly templates: readonly object[];
  readonly crds?: readonly object[];
  /** The chart has these only if `.Capabilities` has widgets. */
  readonly optional?: readonly object[];
  /** The chart has these only if `.Capabilities` has the group version of APIServices. */
  readonly aggregated?: readonly object[];
}

async function add(
  cluster: readonly object[],
  chart: Chart,
  options: BenchOptions = {},
  values?: string,
): Promise<string> {
  const print = (directory: string, objects: readonly object[] = []) =>
    objects.map((each) => `printf '%s\\n' --- '# Source: a/${directory}/a.yaml' '${JSON.stringify(each)}'\n`).join("");
  const script = `#!/bin/sh\n${print("crds", chart.crds)}${print("templates", chart.templates)}` +
    `case "$*" in *example.com/v1/Widget*) ${print("templates", chart.optional)};; esac\n` +
    `case "$*" in *apiregistration.k8s.io/v1,*) ${print("templates", chart.aggregated)};; esac\n`;
  const root = await Deno.makeTempDir();
  const path = Deno.env.get("PATH") ?? "";
  try {
    await Deno.writeTextFile(`${root}/Chart.yaml`, "");
    await Deno.writeTextFile(`${root}/given.yaml`, values ?? "");
    await Deno.writeTextFile(`${root}/helm`, script, { mode: 0o755 });
    Deno.env.set("PATH", `${root}:${path}`);
    const given = {
      add: [root],
      releaseName: "a",
      ...values !== undefined && { values: [`${root}/given.yaml`] },
      ...options,
    };
    const { verdict, summary } = answerIn(await benchOn([node("n0"), node("n1"), ...cluster], given));
    return `${verdict}: ${summary}`;
  } finally {
    Deno.env.set("PATH", path);
    await Deno.remove(root, { recursive: true });
  }
}

function withMetadata(object: KubeObject, more: object): KubeObject {
  return { ...object, metadata: { ...object.metadata, ...more } };
}

function ownedBy(name: string, object: KubeObject, namespace = "default"): KubeObject {
  const annotations = { "meta.helm.sh/release-name": name, "meta.helm.sh/release-namespace": namespace };
  return withMetadata(object, { uid: "a", annotations });
}

function webOf(cpu: number, version = "1.0.0", more: object = {}): KubeObject {
  const labels = { "helm.sh/chart": `a-${version}`, "app.kubernetes.io/instance": "a" };
  return withMetadata(workload("Deployment", "web", 1, requesting(cpu), more), { labels });
}

const web = webOf(1);
const installed = [ownedBy("a", web), ...podsOf("Deployment", "web", ["n0"], requesting(1))];
const reset = { resetValues: true };

function definitionOf(maximum: number, more: object = {}, name = "v1"): KubeObject {
  const size = { type: "integer", "x-kubernetes-validations": [{ rule: `self <= ${maximum}` }] };
  const spec = { type: "object", properties: { size, ...more } };
  const schema = { openAPIV3Schema: { type: "object", properties: { spec } } };
  const versions = [{ name, served: true, storage: true, schema }];
  const fields = {
    spec: { group: "example.com", scope: "Namespaced", names: { plural: "widgets", kind: "Widget" }, versions },
    // Many generated CRDs have such a status.
    status: { acceptedNames: { kind: "", plural: "" }, storedVersions: [name] },
  };
  const metadata = { name: "widgets.example.com" };
  return { apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata, ...fields };
}

const widget = (spec: object) => ({ apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "a" }, spec });

Deno.test("an upgrade without values is doubted, unless the cluster's workloads are those of the defaults", async () => {
  assert.match(await add(installed, { templates: [web] }), /^fits.*helm get values a -n default/);
  for (const cpu of [2, 9]) {
    assert.match(await add(installed, { templates: [webOf(cpu)] }), /^unknown: .*--reset-values/);
  }
  assert.match(await add(installed, { templates: [webOf(2)] }, {}, "# None.\n"), /^unknown/);
  assert.match(await add(installed, { templates: [webOf(2)] }, {}, "null\n"), /^fits/);
  assert.match(await add(installed, { templates: [webOf(9)] }, reset), /^does not fit/);
  assert.match(await add([], { templates: [webOf(9)] }), /^does not fit/);
  assert.match(await add([ownedBy("b", web)], { templates: [webOf(2)] }), /^does not fit: Helm would refuse/);
});

Deno.test("a chart finds the built-in group versions among its capabilities", async () => {
  const aggregated = [workload("Deployment", "adapter", 1, requesting(1))];
  assert.match(await add([], { templates: [web], aggregated }), /^fits: 2 of 2/);
});

Deno.test("an upgrade names the objects that it takes to be deleted", async () => {
  const old = ownedBy("a", workload("Deployment", "old", 0, requesting(1)));
  const assumed = /^fits.*left them behind: deployment\/old/;
  assert.match(await add([...installed, old], { templates: [web] }, reset), assumed);
  assert.doesNotMatch(await add([...installed, old], { templates: [web, old] }, reset), assumed);
});

Deno.test("an upgrade that needs the room of a dropped workload is unknown, since Helm may keep that", async () => {
  const old = [
    ownedBy("a", workload("Deployment", "old", 2, requesting(6))),
    ...podsOf("Deployment", "old", ["n0", "n1"], requesting(6)),
  ];
  const upgrade = (cpu: number, options: BenchOptions = {}) => {
    const templates = [web, workload("Deployment", "new", 1, requesting(cpu))];
    return add([...installed, ...old], { templates }, { ...reset, ...options });
  };
  const doubted = /^unknown: The answer may depend on helm upgrade deleting these.*deployment\/old/;
  assert.match(await upgrade(2), /^fits/);
  assert.match(await upgrade(3), doubted);
  assert.match(await upgrade(9), /^does not fit/);
  assert.match(await upgrade(2, { fewestNodes: true }), doubted);
});

Deno.test("an upgrade is unknown if a dropped workload's pending pod may take the room of another", async () => {
  const dropped = (name: string, nodeName: string, cpu: number) => [
    ownedBy("a", workload("Deployment", name, 1, requesting(cpu))),
    ...podsOf("Deployment", name, [nodeName], requesting(cpu)),
  ];
  const cluster = [...installed, ...podsOf("Pod", "full", ["n1"], requesting(8))];
  const templates = [web, workload("StatefulSet", "db", 3, requesting(1))];
  const upgrade = (...more: object[]) => add([...cluster, ...more], { templates }, reset);
  assert.match(await upgrade(...dropped("old", "n0", 4)), /^fits/);
  assert.match(await upgrade(...dropped("left", "", 9)), /^fits/);
  assert.match(await upgrade(...dropped("old", "n0", 4), ...dropped("left", "", 6)), /^unknown.*freed room/);
  const podsAlone = [...dropped("old", "n0", 4), ...dropped("left", "", 6)].filter(({ kind }) => kind === "Pod");
  assert.match(await upgrade(...podsAlone), /^unknown.*freed room/);
  const labels = { "app.kubernetes.io/instance": "b" };
  assert.match(await upgrade(...podsAlone.map((each) => withMetadata(each, { labels }))), /^fits/);
  assert.match(await upgrade(...dropped("old", "", 4), ...dropped("left", "", 6)), /^unknown.*freed room/);
});

Deno.test("a hook that an installation left is doubted, since an upgrade may run other hooks", async () => {
  const hook = (events: string) => {
    const spec = { template: { spec: requesting(1, { restartPolicy: "Never" }) } };
    const metadata = { name: "prepare", annotations: { "helm.sh/hook": events } };
    return { apiVersion: "batch/v1", kind: "Job", metadata, spec };
  };
  const left = [{ ...withMetadata(hook("pre-install"), { uid: "a" }), status: { failed: 1 } }];
  assert.match(await add(left, { templates: [web, hook("pre-install")] }), /^unknown.*may have failed.*job\/prepare/);
  const migration = withMetadata(hook("pre-upgrade"), { name: "migrate" });
  const templates = [web, hook("pre-install,pre-upgrade"), migration];
  assert.match(await add(left, { templates }), /^unknown.*may have failed.*job\/prepare/);
  assert.match(await add([], { templates: [web, hook("pre-install")] }), /^fits/);
});

Deno.test("a field that the chart leaves out is doubted while its workload is not rolled out", async () => {
  const selecting = ownedBy("a", workload("Deployment", "web", 1, requesting(1, { nodeSelector: { a: "b" } })));
  const upgrade = (before: KubeObject, replicas: number) => {
    const status = { replicas, updatedReplicas: 1, readyReplicas: 1 };
    return add([{ ...before, status }, ...installed.slice(1)], { templates: [webOf(2)] }, reset);
  };
  assert.match(await upgrade(selecting, 2), /^unknown.*failed upgrade may have added.*nodeSelector/);
  assert.match(await upgrade(selecting, 1), /^fits/);
  assert.match(await upgrade(ownedBy("a", web), 2), /^fits/);
});

Deno.test("an autoscaler that the upgrade deletes cannot make it not fit", async () => {
  const spec = {
    scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "web" },
    minReplicas: 4,
    maxReplicas: 4,
  };
  const autoscaler = { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler", metadata: { name: "web" }, spec };
  const upgrade = (object: object) => add([...installed, object], { templates: [webOf(5)] }, reset);
  assert.match(await upgrade(ownedBy("a", autoscaler)), /^unknown.*deleting these.*horizontalpodautoscaler\/web/);
  assert.match(await upgrade(autoscaler), /^does not fit/);
});

Deno.test("an upgrade that deletes a quota is unknown, whether or not that quota holds its pods", async () => {
  for (const cpu of ["1", "9"]) {
    const quota = { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "q" }, spec: { hard: { cpu } } };
    const answer = await add([...installed, ownedBy("a", quota)], { templates: [webOf(2)] }, reset);
    assert.match(answer, /^unknown: helm upgrade deletes these while pods are being created.*resourcequota\/q/);
  }
});

Deno.test("a cluster-wide object is named without Helm's label, and doubted beside a release of its chart", async () => {
  const role = (name: string) => ({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRole",
    metadata: { name },
  });
  const sibling = ownedBy("b", withMetadata(web, { namespace: "other" }), "other");
  assert.match(await add([], { templates: [web, role("reader")] }), /^fits.*taken to be new: clusterrole\/reader/);
  assert.match(
    await add([sibling], { templates: [web, role("reader")] }),
    /^unknown: The release b .*clusterrole\/reader/,
  );
  assert.match(await add([sibling], { templates: [web, role("a-reader")] }), /^fits.*clusterrole\/a-reader/);
  assert.match(await add([sibling, role("view")], { templates: [web, role("reader")] }), /^fits/);
});

Deno.test("a custom resource is checked against the CRD that will be in force", async () => {
  const old = definitionOf(3);
  const crds = [definitionOf(9, { colour: { type: "string" } })];
  const chartWith = (spec: object) => ({ crds, templates: [webOf(1, "2.0.0"), widget(spec)] });
  assert.match(await add([], chartWith({ size: 5 })), /^fits.*may keep older ones: Widget/);
  assert.match(await add([], chartWith({ size: 10 })), /^does not fit.*widget\/a \(spec.size: Invalid value\)/);
  assert.match(await add([], chartWith({ colour: null })), /^unknown.*spec.colour of widget\/a/);
  assert.match(await add([old], chartWith({ size: 5 })), /^unknown: The API may refuse/);
  assert.match(await add([old], chartWith({ size: 1 })), /^unknown: CRDs that differ/);
  assert.match(await add(crds, chartWith({ size: 1 })), /^fits/);
  assert.match(await add([old, ...installed], chartWith({ size: 1 }), reset), /^fits/);
  assert.match(await add([old, ...installed], chartWith({ size: 5 }), reset), /^does not fit.*helm upgrade keeps/);
  assert.match(await add([old, ...installed], chartWith({ colour: "red" }), reset), /^unknown.*spec.colour/);
  assert.match(await add(installed, chartWith({ size: 1 }), reset), /^unknown.*add crd to the dump/);
  assert.match(await add(installed, { crds, templates: [web, widget({})] }, reset), /^fits.*Widget/);
  assert.match(
    await add([definitionOf(3, {}, "v2")], { templates: [web, widget({})] }),
    /^does not fit.*does not serve/,
  );
});

Deno.test("a CRD does not fit if it is invalid, or drops a version that is stored", async () => {
  assert.match(await add([], { templates: [web, definitionOf(3, { untyped: {} })] }), /^does not fit.*Required value/);
  const cluster = [ownedBy("a", definitionOf(3)), ...installed];
  assert.match(await add(cluster, { templates: [web, definitionOf(9)] }, reset), /^fits/);
  assert.match(
    await add(cluster, { templates: [web, definitionOf(3, {}, "v2")] }, reset),
    /^does not fit.*storedVersions/,
  );
});

Deno.test("a chart's capabilities have the CRDs of the cluster, and in an installation its own", async () => {
  const chart = { templates: [web], optional: [workload("Deployment", "large", 1, requesting(9))] };
  assert.match(await add([], chart), /^fits/);
  assert.match(await add([definitionOf(3)], chart), /^does not fit/);
  assert.match(await add([], { ...chart, crds: [definitionOf(3)] }), /^does not fit/);
});

Deno.test("a change to Recreate is doubted while the Deployment has the defaults of a rolling update", async () => {
  const recreating = webOf(1, "2.0.0", { strategy: { type: "Recreate" } });
  assert.match(await add(installed, { templates: [recreating] }, reset), /^unknown: Server-side apply/);
  assert.match(await add([ownedBy("a", recreating)], { templates: [recreating] }, reset), /^fits/);
});

Deno.test("Helm cannot delete a hook's claim while a finished pod has it", async () => {
  const hook = (policy: string) => ({
    name: "a",
    annotations: { "helm.sh/hook": "pre-install", "helm.sh/hook-delete-policy": policy },
  });
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claim = { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: hook("hook-succeeded"), spec };
  const volumes = [{ name: "a", persistentVolumeClaim: { claimName: "a" } }];
  const task = (policy: string) => (
    { apiVersion: "v1", kind: "Pod", metadata: hook(policy), spec: requesting(1, { volumes, restartPolicy: "Never" }) }
  );
  assert.match(await add([], { templates: [web, claim, task("hook-failed")] }), /^unknown: With --wait/);
  assert.match(await add([], { templates: [web, claim, task("hook-succeeded")] }), /^fits/);
});

Deno.test("a variable that is set twice is doubted", async () => {
  const env = [{ name: "A", value: "1" }, { name: "A", value: "2" }];
  const repeating = workload("Deployment", "web", 1, { containers: [{ name: "c", image: "app", env }] });
  assert.match(await add([], { templates: [repeating] }), /^unknown: Lists with a repeated.*env of deployment\/web/);
});

Deno.test("an upgrade cannot change an IngressClass's controller, and names the class if the dump lacks it", async () => {
  const classOf = (controller: string) => (
    { apiVersion: "networking.k8s.io/v1", kind: "IngressClass", metadata: { name: "web" }, spec: { controller } }
  );
  const chart = { templates: [web, classOf("example.com/b")] };
  assert.match(await add(installed, chart, reset), /^fits.*immutable fields are not checked: ingressclass\/web/);
  assert.match(
    await add(installed, chart, reset),
    /not compared with their versions in the cluster: ingressclass\/web.*--dry-run=server/,
  );
  assert.match(await add([...installed, ownedBy("a", classOf("example.com/a"))], chart, reset), /^does not fit/);
});

Deno.test("pods keep the account that a manifest no longer names, so an upgrade must not delete it", async () => {
  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "own" } };
  const named = workload("Deployment", "web", 1, requesting(1, { serviceAccountName: "own" }));
  const cluster = [ownedBy("a", named), ownedBy("a", account), ...installed.slice(1)];
  assert.match(await add(cluster, { templates: [web] }, reset), /^does not fit.*serviceaccount\/own/);
  assert.match(await add(cluster, { templates: [web, account] }, reset), /^fits/);
  assert.match(await add(cluster.toSpliced(1, 1), { templates: [web] }, reset), /^unknown.*serviceaccount\/own/);
});

Deno.test("the annotations of a StatefulSet's claim templates are doubted if they change", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const setWith = (annotations: object) =>
    workload("StatefulSet", "db", 0, requesting(1), {
      volumeClaimTemplates: [{ metadata: { name: "data", annotations }, spec }],
    });
  const upgrade = (before: object, after: object) =>
    add([...installed, ownedBy("a", setWith(before))], { templates: [web, setWith(after)] }, reset);
  assert.match(await upgrade({ a: "1" }, {}), /^unknown.*claim templates have other annotations/);
  assert.match(await upgrade({ a: "1", b: "2" }, { b: "2", a: "1" }), /^fits/);
  const recorded = new Redactor().published(ownedBy("a", setWith({ a: "1" })));
  assert.match(
    await add([...installed, recorded], { templates: [web, setWith({})] }, reset),
    /^unknown.*claim templates/,
  );
});

Deno.test("values that are an empty mapping are no values", async () => {
  assert.match(await add(installed, { templates: [webOf(2)] }, {}, "{}\n"), /^unknown.*reuses the release's/);
});

Deno.test("an upgrade that leaves out an immutable field is doubted, and a headless Service keeps its type", async () => {
  const objectOf = (kind: string, spec: object) => ({ apiVersion: "v1", kind, metadata: { name: "b" }, spec });
  const upgrade = (kind: string, shared: object, before: object, after: object = {}, cluster: object[] = []) =>
    add([...installed, ...cluster, ownedBy("a", objectOf(kind, { ...shared, ...before }))], {
      templates: [web, objectOf(kind, { ...shared, ...after })],
    }, reset);
  const ports = [{ port: 80 }];
  const balanced = { ports, type: "LoadBalancer" };
  assert.match(await upgrade("Service", balanced, { loadBalancerClass: "a.io/b" }), /^unknown.*loadBalancerClass/);
  assert.match(
    await upgrade("Service", { ports }, { clusterIP: "None" }, balanced),
    /^does not fit.*may not be set to 'None'/,
  );
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
  const metadata = { name: "usual", annotations };
  const classes = [{ apiVersion: "storage.k8s.io/v1", kind: "StorageClass", metadata, provisioner: "a.io/b" }];
  const inClass = (storageClassName: string) =>
    upgrade("PersistentVolumeClaim", claim, { storageClassName }, {}, classes);
  assert.match(await inClass("fast"), /^unknown.*storageClassName of persistentvolumeclaim\/b/);
  const boundWith = (annotations: object) =>
    add(
      [
        ...installed,
        withMetadata(ownedBy("a", objectOf("PersistentVolumeClaim", { ...claim, volumeName: "v" })), {
          annotations: {
            ...ownedBy("a", {}).metadata?.annotations,
            "pv.kubernetes.io/bind-completed": "yes",
            ...annotations,
          },
        }),
      ],
      { templates: [web, objectOf("PersistentVolumeClaim", claim)] },
      reset,
    );
  assert.match(await boundWith({}), /^unknown.*volumeName of persistentvolumeclaim\/b/);
  assert.doesNotMatch(await boundWith({ "pv.kubernetes.io/bound-by-controller": "yes" }), /volumeName/);
  assert.match(await inClass("usual"), /^unknown.*storageClassName.*--show-managed-fields/);
  const managing = (fields: object) => {
    const managedFields = [{ manager: "helm", fieldsV1: { "f:spec": { "f:accessModes": {}, ...fields } } }];
    const present = ownedBy("a", objectOf("PersistentVolumeClaim", { ...claim, storageClassName: "usual" }));
    const recorded = new Redactor().published(withMetadata(present, { managedFields }));
    return add([...installed, recorded], { templates: [web, objectOf("PersistentVolumeClaim", claim)] }, reset);
  };
  assert.match(await managing({}), /^fits/);
  assert.match(await managing({ "f:storageClassName": {} }), /^unknown.*storageClassName/);
});

Deno.test("a chart is doubted if the cluster lacks a namespace of it other than the release's", async () => {
  const namespaces = [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "default" } }];
  const chart = { templates: [withMetadata(web, { namespace: "absent" })] };
  assert.match(await add(namespaces, chart), /^unknown.*namespace\/absent/);
  assert.match(await add(namespaces, chart, { namespace: "absent" }), /^fits.*namespace\/absent/);
});

Deno.test("what an upgrade deletes frees its quota for the controllers, but not for Helm, which creates first", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const claimOf = (name: string) => ({ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec });
  const hard = { persistentvolumeclaims: "1" };
  const quota = { apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "q" }, spec: { hard } };
  const cluster = [...installed, quota, ownedBy("a", claimOf("old"))];
  const volumeClaimTemplates = [{ metadata: { name: "data" }, spec }];
  const database = workload("StatefulSet", "db", 1, requesting(1), { volumeClaimTemplates });
  assert.match(await add(cluster, { templates: [web, database] }, reset), /^unknown.*deleting these.*claim\/old/);
  assert.match(await add(cluster, { templates: [web, claimOf("new")] }, reset), /^does not fit.*exceeded quota/);
  const volumes = [{ name: "old", persistentVolumeClaim: { claimName: "old" } }];
  const holder = { metadata: { name: "backup" }, spec: requesting(1, { volumes, nodeName: "n0" }) };
  const finished = { apiVersion: "v1", kind: "Pod", ...holder, status: { phase: "Succeeded" } };
  assert.match(await add([...cluster, finished], { templates: [web, database] }, reset), /^does not fit/);
});

Deno.test("an upgrade is doubted if it meets a field that kubectl has changed or added", async () => {
  const upgrade = (operation: string, edited: KubeObject, spec: object) => {
    const managedFields = [{ manager: "helm", operation }, { manager: "kubectl", fieldsV1: { "f:spec": spec } }];
    const recorded = new Redactor().published(withMetadata(ownedBy("a", edited), { managedFields }));
    return add([recorded, ...installed.slice(1)], { templates: [web] }, reset);
  };
  const scaled = webOf(1, "1.0.0", { replicas: 2 });
  assert.match(await upgrade("Apply", scaled, { "f:replicas": {} }), /^unknown.*spec.replicas.*force-conflicts/);
  assert.match(await upgrade("Update", scaled, { "f:replicas": {} }), /^fits/);
  assert.match(await upgrade("Apply", web, { "f:replicas": {} }), /^fits/);
  const pinned = workload("Deployment", "web", 1, requesting(1, { nodeSelector: { a: "b" } }));
  const selector = { "f:template": { "f:spec": { "f:nodeSelector": {} } } };
  assert.match(await upgrade("Update", pinned, selector), /^unknown.*have added.*nodeSelector/);
});

Deno.test("an upgrade is doubted if kubectl has changed a ConfigMap of Helm 4's", async () => {
  const mapWith = (a: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { a } });
  const upgrade = (...others: object[]) => {
    const managedFields = [{ manager: "helm", operation: "Apply" }, ...others];
    return add([...installed, withMetadata(ownedBy("a", mapWith("1")), { managedFields })], {
      templates: [web, mapWith("2")],
    }, reset);
  };
  assert.match(
    await upgrade({ manager: "kubectl", fieldsV1: { "f:data": { "f:a": {} } } }),
    /^unknown.*data.a of configmap/,
  );
  assert.match(await upgrade(), /^fits.*conflicts with edited labels/);
});

Deno.test("an upgrade does not fit if it deletes the account of another's workload", async () => {
  const account = ownedBy("a", { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "shared" } });
  const other = workload("Deployment", "other", 1, requesting(1, { serviceAccountName: "shared" }));
  const upgrade = (user: KubeObject) => add([...installed, account, user], { templates: [web] }, reset);
  assert.match(await upgrade(other), /^does not fit.*serviceaccount\/shared/);
  assert.match(await upgrade(ownedBy("a", other)), /^fits/);
  assert.match(await upgrade({ ...other, kind: "ReplicaSet" }), /^does not fit.*shared of replicaset\/other/);
  const template = { spec: requesting(0, { serviceAccountName: "shared", restartPolicy: "Never" }) };
  const batch = (kind: string, fields: object) => ({
    apiVersion: "batch/v1",
    kind,
    metadata: { name: "b" },
    ...fields,
  });
  const job = (status: object) => batch("Job", { spec: { template }, status });
  assert.match(await upgrade(job({ failed: 1 })), /^does not fit.*shared of job\/b/);
  assert.match(await upgrade(job({ conditions: [{ type: "Complete", status: "True" }] })), /^fits/);
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Backup", name: "b", uid: "1", controller: true }];
  const scheduled = batch("CronJob", { spec: { schedule: "@daily", jobTemplate: { spec: { template } } } });
  assert.match(await upgrade(withMetadata(scheduled, { ownerReferences })), /^unknown.*shared of cronjob\/b/);
  const [operated = {}] = podsOf("Database", "db", ["n0"], requesting(0, { serviceAccountName: "shared" }));
  assert.match(await upgrade(operated), /^unknown.*serviceaccount\/shared/);
});

const podCount = (hard: number, used = 0, resource = "count/pods") => ({
  apiVersion: "v1",
  kind: "ResourceQuota",
  metadata: { name: "q" },
  spec: { hard: { [resource]: `${hard}` } },
  status: { used: { [resource]: `${used}` } },
});
const jobSpec = { template: { spec: requesting(0, { restartPolicy: "Never" }) } };
const jobOf = (name: string, more: object = {}) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name },
  spec: { ...jobSpec, ...more },
});
const hookOf = (object: KubeObject, events: string, policy = "before-hook-creation") =>
  withMetadata(object, { annotations: { "helm.sh/hook": events, "helm.sh/hook-delete-policy": policy } });
const finishedPodOf = (job: string) =>
  podsOf("Job", job, ["n0"], requesting(0)).map((pod) => ({ ...pod, status: { phase: "Succeeded" } }));

Deno.test("the finished pod of a hook counts in count/pods until it is deleted, but not in pods", async () => {
  const install = (quota: object, ...hooks: object[]) => add([quota], { templates: [web, ...hooks] });
  const bare = { apiVersion: "v1", kind: "Pod", metadata: { name: "m" }, ...jobSpec.template };
  for (const task of [jobOf("m"), bare]) {
    assert.match(await install(podCount(1), hookOf(task, "pre-install")), /^does not fit/);
    assert.match(await install(podCount(2), hookOf(task, "pre-install")), /^fits/);
    assert.match(await install(podCount(1, 0, "pods"), hookOf(task, "pre-install")), /^fits/);
    assert.match(await install(podCount(1), hookOf(task, "pre-install", "hook-succeeded")), /^fits/);
  }
  const two = ["a", "b"].map((name) => hookOf(jobOf(name), "post-install", "hook-succeeded"));
  assert.match(await install(podCount(2), ...two), /^does not fit/);
  const expiring = (ttlSecondsAfterFinished: number) => hookOf(jobOf("m", { ttlSecondsAfterFinished }), "pre-install");
  assert.match(await install(podCount(1), expiring(30)), /^fits/);
  assert.match(await install(podCount(1), expiring(3600)), /^unknown.*finished.*job\/m/);
});

Deno.test("an upgrade frees the count/pods of the Jobs that it replaces or deletes, and a new hook may stop a rollout", async () => {
  const [deployment, ...pods] = installed;
  const running = [{ ...deployment, status: { replicas: 1, updatedReplicas: 1 } }, ...pods];
  const upgrade = (cluster: object[], ...templates: object[]) => add([...running, ...cluster], { templates }, reset);
  for (const events of ["pre-upgrade", "post-upgrade", "pre-upgrade,post-upgrade"]) {
    const hook = hookOf(jobOf("m"), events);
    const done = { ...hook, status: { conditions: [{ type: "Complete", status: "True" }] } };
    assert.match(await upgrade([podCount(2, 2), done, ...finishedPodOf("m")], web, hook), /^fits/, events);
    assert.match(await upgrade([podCount(2, 2), done, ...finishedPodOf("other")], web, hook), /^does not fit/, events);
  }
  const old = [podCount(2, 2), ownedBy("a", jobOf("m1", { parallelism: 0 })), ...finishedPodOf("m1")];
  assert.match(await upgrade(old, web, jobOf("m2")), /^unknown.*deleting these.*job\/m1/);
  for (const job of [hookOf(jobOf("m"), "pre-upgrade"), jobOf("m")]) {
    assert.match(await upgrade([podCount(2, 1)], webOf(2), job), /^unknown: These workloads may get stuck/);
    assert.match(await upgrade([podCount(3, 1)], webOf(2), job), /^fits/);
  }
});

Deno.test("a new quota counts the finished pods that the cluster has", async () => {
  assert.match(await add(finishedPodOf("other"), { templates: [podCount(1), web] }), /^does not fit/);
});

Deno.test("Jobs and CronJobs are doubted if a quota has no room for all that they leave behind", async () => {
  const cronJob = (more: object = {}) => ({
    ...jobOf("c"),
    kind: "CronJob",
    spec: { schedule: "@daily", jobTemplate: { spec: jobSpec }, ...more },
  });
  const expiring = (schedule: string, ttlSecondsAfterFinished: number) =>
    cronJob({ schedule, jobTemplate: { spec: { ...jobSpec, ttlSecondsAfterFinished } } });
  assert.match(await add([podCount(1)], { templates: [expiring("@daily", 3_600)] }), /^fits/);
  const cases = [
    [jobOf("j", { completions: 5 }), "count/pods", 5],
    [hookOf(jobOf("j", { completions: 5 }), "pre-install", "hook-succeeded"), "count/pods", 5],
    [hookOf(jobOf("j", { completions: 5 }), "pre-install"), "count/pods", 5],
    [cronJob(), "count/pods", 4],
    [expiring("@daily", 86_400 * 7), "count/pods", 4],
    [expiring("@daily", 86_400), "count/pods", 2],
    [expiring("0 3,4 * * *", 3_600), "count/jobs.batch", 2],
    [expiring("@every 10s", 150), "count/pods", 3],
    [cronJob({ successfulJobsHistoryLimit: 1 }), "count/jobs.batch", 2],
  ] as const;
  for (const [job, resource, needed] of cases) {
    assert.match(await add([podCount(needed - 1, 0, resource)], { templates: [job] }), /^unknown.*finished.*job\//);
    assert.match(await add([podCount(needed, 0, resource)], { templates: [job] }), /^fits/);
    assert.match(await add([podCount(1, 0, "pods")], { templates: [job] }), /^fits/);
  }
});

Deno.test("policies see a chart's objects as Helm sends them", async () => {
  const policyOn = (resource: string, expression: string) => {
    const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["CREATE"], resources: [resource] }];
    const common = { apiVersion: "admissionregistration.k8s.io/v1", metadata: { name: "p" } };
    return [
      {
        ...common,
        kind: "ValidatingAdmissionPolicy",
        spec: { matchConstraints: { resourceRules }, validations: [{ expression }] },
      },
      { ...common, kind: "ValidatingAdmissionPolicyBinding", spec: { policyName: "p", validationActions: ["Deny"] } },
    ];
  };
  const isManaged = "object.metadata.labels['app.kubernetes.io/managed-by'] == 'Helm'";
  const isOwned = "object.metadata.annotations['meta.helm.sh/release-name'] == 'a'";
  const bare = { apiVersion: "v1", kind: "Pod", metadata: { name: "m" }, ...jobSpec.template };
  const cases = [
    [web, "deployments", `${isManaged} && ${isOwned}`],
    [web, "replicasets", isOwned],
    [bare, "pods", isManaged],
  ] as const;
  for (const [object, resource, truth] of cases) {
    assert.match(await add(policyOn(resource, truth), { templates: [object] }), /^fits/, truth);
    assert.match(await add(policyOn(resource, `!(${truth})`), { templates: [object] }), /^does not fit/, truth);
  }
  const hook = hookOf(jobOf("m"), "pre-install");
  assert.match(await add(policyOn("jobs", isOwned), { templates: [hook] }), /^does not fit/);
});

Deno.test("a binding may deny what Helm deletes of a release that has no trace in the input", async () => {
  const partOf = (kind: string, spec: object) => (
    { apiVersion: "admissionregistration.k8s.io/v1", kind, metadata: { name: "keep" }, spec }
  );
  const resourceRules = [{ apiGroups: [""], apiVersions: ["v1"], operations: ["DELETE"], resources: ["configmaps"] }];
  const policy = [
    partOf("ValidatingAdmissionPolicy", {
      matchConstraints: { resourceRules },
      validations: [{ expression: "false" }],
    }),
    partOf("ValidatingAdmissionPolicyBinding", { policyName: "keep", validationActions: ["Deny"] }),
  ];
  const named = (kind: string, name: string) => ({ apiVersion: "v1", kind, metadata: { name } });
  const chart = { templates: [workload("Deployment", "web", 1, requesting(1))] };
  const mayDeny = /^unknown.*keep \(.*that Helm deletes/;
  assert.match(await add(policy, chart), mayDeny);
  assert.match(await add([...policy, named("Namespace", "default")], chart), mayDeny);
  assert.match(await add([...policy, named("ConfigMap", "other")], chart), /^fits/);
  const namespaces = ["default", "kube-system", "kube-public", "kube-node-lease"].map((name) =>
    named("Namespace", name)
  );
  assert.match(await add([...policy, ...namespaces], chart, { namespace: "new" }), /^fits/);
});

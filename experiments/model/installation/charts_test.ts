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

Deno.test("an upgrade without values is doubted, unless the cluster's workloads are those of the defaults", async () => {
  assert.match(await add(installed, { templates: [web] }), /^fits/);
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

Deno.test("a hook that an installation left is doubted, since an upgrade may run other hooks", async () => {
  const hook = (events: string) => {
    const spec = { template: { spec: requesting(1, { restartPolicy: "Never" }) } };
    const metadata = { name: "prepare", annotations: { "helm.sh/hook": events } };
    return { apiVersion: "batch/v1", kind: "Job", metadata, spec };
  };
  const left = [{ ...withMetadata(hook("pre-install"), { uid: "a" }), status: { failed: 1 } }];
  assert.match(
    await add(left, { templates: [web, hook("pre-install")] }),
    /^unknown.*job\/prepare \(a hook that exists/,
  );
  const migration = withMetadata(hook("pre-upgrade"), { name: "migrate" });
  const templates = [web, hook("pre-install,pre-upgrade"), migration];
  assert.match(await add(left, { templates }), /^unknown.*job\/prepare \(a hook that exists/);
  assert.match(await add([], { templates: [web, hook("pre-install")] }), /^fits/);
});

Deno.test("a request that the chart leaves out is doubted while its workload is not rolled out", async () => {
  const larger = ownedBy(
    "a",
    workload("Deployment", "web", 1, {
      containers: [{ name: "c", image: "app", resources: { requests: { cpu: "1", memory: "1Gi" } } }],
    }),
  );
  const upgrade = (before: KubeObject, replicas: number) => {
    const status = { replicas, updatedReplicas: 1, readyReplicas: 1 };
    return add([{ ...before, status }, ...installed.slice(1)], { templates: [webOf(2)] }, reset);
  };
  assert.match(await upgrade(larger, 2), /^unknown.*requests\.memory/);
  assert.match(await upgrade(larger, 1), /^fits/);
  assert.match(await upgrade(ownedBy("a", web), 2), /^fits/);
});

Deno.test("a cluster-wide object is doubted beside a release of its chart", async () => {
  const role = (name: string) => ({
    apiVersion: "rbac.authorization.k8s.io/v1",
    kind: "ClusterRole",
    metadata: { name },
  });
  const sibling = ownedBy("b", withMetadata(web, { namespace: "other" }), "other");
  assert.match(await add([], { templates: [web, role("reader")] }), /^fits/);
  assert.match(
    await add([sibling], { templates: [web, role("reader")] }),
    /^unknown.*clusterrole\/reader \(another release/,
  );
  assert.match(await add([sibling], { templates: [web, role("a-reader")] }), /^fits/);
  assert.match(await add([sibling, role("view")], { templates: [web, role("reader")] }), /^fits/);
});

Deno.test("a CRD does not fit if it is invalid, or drops a version that is stored", async () => {
  assert.match(await add([], { templates: [web, definitionOf(3, { untyped: {} })] }), /^does not fit.*Required value/);
  const cluster = [ownedBy("a", definitionOf(3)), ...installed];
  assert.match(await add(cluster, { templates: [web, definitionOf(3)] }, reset), /^fits/);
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

Deno.test("a variable that is set twice is doubted", async () => {
  const env = [{ name: "A", value: "1" }, { name: "A", value: "2" }];
  const repeating = workload("Deployment", "web", 1, { containers: [{ name: "c", image: "app", env }] });
  assert.match(await add([], { templates: [repeating] }), /^unknown: Not modelled.*env of deployment\/web/);
});

Deno.test("an upgrade cannot change an IngressClass's controller, and names the class if the dump lacks it", async () => {
  const classOf = (controller: string) => (
    { apiVersion: "networking.k8s.io/v1", kind: "IngressClass", metadata: { name: "web" }, spec: { controller } }
  );
  const chart = { templates: [web, classOf("example.com/b")] };
  assert.match(
    await add(installed, chart, reset),
    /not compared with their versions in the cluster: ingressclass\/web.*--dry-run=server/,
  );
  assert.match(await add([...installed, ownedBy("a", classOf("example.com/a"))], chart, reset), /^does not fit/);
});

Deno.test("the annotations of a StatefulSet's claim templates are doubted if they change", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const setWith = (annotations: object) =>
    workload("StatefulSet", "db", 0, requesting(1), {
      volumeClaimTemplates: [{ metadata: { name: "data", annotations }, spec }],
    });
  const upgrade = (before: object, after: object) =>
    add([...installed, ownedBy("a", setWith(before))], { templates: [web, setWith(after)] }, reset);
  assert.match(await upgrade({ a: "1" }, {}), /^unknown.*volumeClaimTemplates/);
  assert.match(await upgrade({ a: "1", b: "2" }, { b: "2", a: "1" }), /^fits/);
  const recorded = new Redactor().published(ownedBy("a", setWith({ a: "1" })));
  assert.match(
    await add([...installed, recorded], { templates: [web, setWith({})] }, reset),
    /^unknown.*volumeClaimTemplates/,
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
  assert.match(await inClass("usual"), /^unknown.*storageClassName/);
  const managing = (fields: object) => {
    const managedFields = [{ manager: "helm", fieldsV1: { "f:spec": { "f:accessModes": {}, ...fields } } }];
    const present = ownedBy("a", objectOf("PersistentVolumeClaim", { ...claim, storageClassName: "usual" }));
    const recorded = new Redactor().published(withMetadata(present, { managedFields }));
    return add(
      [...installed, ...classes, recorded],
      { templates: [web, objectOf("PersistentVolumeClaim", claim)] },
      reset,
    );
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

Deno.test("an upgrade is doubted if it meets a field that kubectl has changed or added", async () => {
  const upgrade = (operation: string, edited: KubeObject, spec: object) => {
    const managedFields = [{ manager: "helm", operation }, { manager: "kubectl", fieldsV1: { "f:spec": spec } }];
    const recorded = new Redactor().published(withMetadata(ownedBy("a", edited), { managedFields }));
    return add([recorded, ...installed.slice(1)], { templates: [web] }, reset);
  };
  const scaled = webOf(1, "1.0.0", { replicas: 2 });
  assert.match(await upgrade("Apply", scaled, { "f:replicas": {} }), /^unknown.*spec.replicas/);
  assert.match(await upgrade("Update", scaled, { "f:replicas": {} }), /^fits/);
  assert.match(await upgrade("Apply", web, { "f:replicas": {} }), /^fits/);
  const pinned = workload("Deployment", "web", 1, requesting(1, { nodeSelector: { a: "b" } }));
  const selector = { "f:template": { "f:spec": { "f:nodeSelector": {} } } };
  assert.match(await upgrade("Update", pinned, selector), /^unknown.*nodeSelector/);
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

const jobSpec = { template: { spec: requesting(0, { restartPolicy: "Never" }) } };
const jobOf = (name: string, more: object = {}) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name },
  spec: { ...jobSpec, ...more },
});
const hookOf = (object: KubeObject, events: string, policy = "before-hook-creation") =>
  withMetadata(object, { annotations: { "helm.sh/hook": events, "helm.sh/hook-delete-policy": policy } });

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

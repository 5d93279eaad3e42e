/** A fit needs everything to be on a list, so these tests go through what the lists leave out. */
import assert from "node:assert/strict";
import { asRecord, clone, getPath, setPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { apiVersionOf, resources } from "../../../api/resources.ts";
import { schemaOf } from "../../../api/schema.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import type { BenchOptions } from "../../bench/setup.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { understoodFields, unlistedFieldsOf } from "../../input/completion/field_classes.ts";
import { asHook, withMetadata } from "../helm/testing.ts";
import { isListedKind } from "./objects.ts";

const nodes = [node("n0"), node("n1"), node("n2")];
const web = workload("Deployment", "web", 2, requesting(1));
const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  storageClassName: "fast",
  resources: { requests: { storage: "1Gi" } },
};
const fast = objectOf("storage.k8s.io/v1", "StorageClass", "fast", {
  provisioner: "rancher.io/local-path",
  volumeBindingMode: "WaitForFirstConsumer",
  allowVolumeExpansion: true,
});
const claim = objectOf("v1", "PersistentVolumeClaim", "data", { spec: claimSpec });
const service = objectOf("v1", "Service", "web", { spec: { selector: { app: "web" }, ports: [{ port: 80 }] } });
const container = "spec.template.spec.containers.0";

/** Returns the verdict with the codes that keep it from being a fit. */
async function verdictOn(
  cluster: readonly object[],
  added: readonly object[],
  more: BenchOptions = {},
): Promise<string> {
  const options = (at: string) => ({ add: [`${at}/app.yaml`], ...more });
  const { verdict, remarks, nodes: after } = answerIn(
    await benchOn([...nodes, ...cluster], options, { "app.yaml": added }),
  );
  assert.equal(after.length, nodes.length, "every answer has the figures of the final state");
  return [verdict, ...remarks.filter((each) => each.verdict !== "fits").map(({ code }) => code)].join(" ");
}

function changed(object: KubeObject, path: string, value: unknown): KubeObject {
  const copy = clone(object);
  const steps = path.split(".");
  const index = steps.indexOf("0");
  const root = index < 0 ? copy : [getPath(copy, ...steps.slice(0, index))].flat()[0];
  setPath(asRecord(root), steps.slice(index + 1), value);
  return copy;
}

/** Returns a workload as a cluster has it after its rollout, with its pods. */
function running(object: KubeObject): object[] {
  const status = { observedGeneration: 1, replicas: 2, updatedReplicas: 2 };
  return [
    { ...object, status },
    ...podsOf(object.kind ?? "", object.metadata?.name ?? "", ["n0", "n1"], requesting(1)),
  ];
}

function ofRelease(object: KubeObject): KubeObject {
  return withMetadata(object, {
    labels: { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" },
  });
}

function installed(object: KubeObject): KubeObject {
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };
  return withMetadata(ofRelease(object), { annotations });
}

Deno.test("unlistedFieldsOf() names each field of a pod, a workload or a claim that is not on the list", () => {
  const pod = (spec: object) => objectOf("v1", "Pod", "p", { spec });
  const ofKind = (apiVersion: string, kind: string) => (spec: object) => objectOf(apiVersion, kind, "a", { spec });
  const holders: Record<string, (fields: object) => KubeObject> = {
    "core.v1.PodSpec": pod,
    "core.v1.Container": (each) => pod({ initContainers: [each] }),
    "core.v1.PodSecurityContext": (securityContext) => pod({ securityContext }),
    "core.v1.SecurityContext": (securityContext) => pod({ containers: [{ securityContext }] }),
    "core.v1.Volume": (each) =>
      ofKind("batch/v1", "CronJob")({ jobTemplate: { spec: { template: pod({ volumes: [each] }) } } }),
    "core.v1.PersistentVolumeClaimSpec": (spec) =>
      ofKind("apps/v1", "StatefulSet")({ volumeClaimTemplates: [{ spec }] }),
    "apps.v1.DeploymentSpec": ofKind("apps/v1", "Deployment"),
    "apps.v1.StatefulSetSpec": ofKind("apps/v1", "StatefulSet"),
    "apps.v1.DaemonSetSpec": ofKind("apps/v1", "DaemonSet"),
    "batch.v1.JobSpec": ofKind("batch/v1", "Job"),
  };
  assert.deepEqual(Object.keys(holders).sort(), Object.keys(understoodFields).sort());
  for (const [type, holderOf] of Object.entries(holders)) {
    const all = [...schemaOf(`io.k8s.api.${type}`).fields.keys()];
    const unlisted = all.filter((field) => unlistedFieldsOf(holderOf({ [field]: "set" })).length > 0);
    const listed = understoodFields[type]?.split(" ") ?? [];
    assert.deepEqual([...unlisted, ...listed].sort(), all.sort(), type);
  }
});

Deno.test("a pod with an unlisted field is unknown, unless the field is empty or has its default", async () => {
  const withFields = (fields: object) => [workload("Deployment", "web", 1, requesting(1, fields))];
  const unlisted = [
    { nodeName: "n0", nodeSelector: { disk: "ssd" } },
    { nodeName: "absent" },
    { nodeName: "n0", priorityClassName: "system-node-critical" },
    { nodeName: "n0", volumes: [{ name: "v", ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }] },
    { os: { name: "windows" } },
    { schedulerName: "other" },
    { schedulingGates: [{ name: "example.com/gate" }] },
    { hostUsers: false },
    { securityContext: { sysctls: [{ name: "kernel.msgmax", value: "1" }] } },
    { securityContext: { appArmorProfile: { type: "Localhost", localhostProfile: "p" } } },
    { volumes: [{ name: "v", csi: { driver: "example.com" } }] },
    { volumes: [{ name: "v", gitRepo: { repository: "r" } }] },
  ];
  for (const fields of unlisted) {
    assert.equal(await verdictOn([fast], withFields(fields)), "unknown not-modelled", JSON.stringify(fields));
  }
  const neutral = {
    schedulerName: "default-scheduler",
    securityContext: { sysctls: [] },
    hostUsers: true,
    nodeName: "n0",
    os: { name: "linux" },
  };
  assert.equal(await verdictOn([], withFields(neutral)), "fits");
});

Deno.test("an object of an unlisted kind is unknown", async () => {
  const unlisted = resources.filter((info) => !isListedKind({ apiVersion: apiVersionOf(info), kind: info.kind }));
  for (const kind of ["ResourceClaimTemplate", "CSINode", "VolumeAttachment", "FlowSchema"]) {
    assert.ok(unlisted.some((info) => info.kind === kind), kind);
  }
  const others = [
    objectOf("example.com/v1", "Database", "db"),
    objectOf("example.com/v1", "Deployment", "custom"),
    objectOf("resource.k8s.io/v1", "DeviceClass", "gpu", { spec: {} }),
    objectOf("storage.k8s.io/v1", "CSINode", "n0", { spec: { drivers: [] } }),
  ];
  for (const each of others) assert.equal(await verdictOn([], [web, each]), "unknown not-modelled", `${each.kind}`);
  assert.equal(await verdictOn([fast], [web, service, claim, objectOf("v1", "ConfigMap", "c")]), "fits");
});

Deno.test("the everyday updates of a workload fit", async () => {
  const changes = {
    "spec.replicas": 3,
    "metadata.labels": { version: "2" },
    "spec.template.metadata.annotations": { checksum: "2" },
    "spec.template.metadata.labels.version": "2",
    [`${container}.image`]: "app:2",
    [`${container}.env`]: [{ name: "MODE", value: "b" }],
    [`${container}.args`]: ["--fast"],
    [`${container}.resources`]: { requests: { cpu: "2", memory: "1Gi" } },
  };
  for (const before of [web, workload("StatefulSet", "web", 2, requesting(1))]) {
    for (const [path, value] of Object.entries(changes)) {
      assert.equal(
        await verdictOn([...running(before), service], [changed(before, path, value), service]),
        "fits",
        path,
      );
    }
  }
});

Deno.test("every other change is unknown, whether it sets a field or removes one", async () => {
  const changes: readonly (readonly [KubeObject, string, unknown])[] = [
    [web, "spec.strategy", { rollingUpdate: { maxSurge: 2 } }],
    [web, "spec.minReadySeconds", 5],
    [web, "spec.template.spec.nodeSelector", { "example.com/pool": "main" }],
    [web, "spec.template.spec.tolerations", [{ key: "a", operator: "Exists" }]],
    [web, "spec.template.spec.serviceAccountName", "other"],
    [web, "spec.template.spec.volumes", [{ name: "v", emptyDir: {} }]],
    [web, "spec.template.spec.initContainers", [{ name: "init", image: "app" }]],
    [web, `${container}.ports`, [{ containerPort: 80, hostPort: 80 }]],
    [web, `${container}.readinessProbe`, { tcpSocket: { port: 80 } }],
    [service, "spec.type", "NodePort"],
    [objectOf("v1", "ResourceQuota", "q", { spec: { hard: { pods: "9" } } }), "spec.hard.pods", "8"],
  ];
  for (const [object, path, value] of changes) {
    const other = changed(object, path, value);
    for (const [before = {}, after = {}] of [[object, other], [other, object]]) {
      const answer = object === web
        ? await verdictOn(running(before), [after])
        : await verdictOn([...running(web), before], [web, after]);
      assert.equal(answer, "unknown not-modelled", path);
    }
  }
});

Deno.test("a listed change is unknown unless the workload is known, at rest, and rolls out by itself", async () => {
  const set = workload("StatefulSet", "web", 2, requesting(1));
  const onDelete = changed(set, "spec.updateStrategy", { type: "OnDelete" });
  const [, ...pods] = running(web);
  const waiting = [running(set)[0] ?? {}, ...podsOf("StatefulSet", "web", ["n0", ""], requesting(1))];
  const bare = objectOf("v1", "Pod", "bare", { spec: requesting(1) });
  const cases: readonly (readonly [cluster: readonly object[], manifest: KubeObject])[] = [
    [running(onDelete), changed(onDelete, `${container}.image`, "app:2")],
    [waiting, changed(set, `${container}.image`, "app:2")],
    [pods, web],
    [running(withMetadata(web, { deletionTimestamp: "2030-01-01T00:00:00Z" })), web],
    [[{ ...bare, spec: requesting(1, { nodeName: "n0" }) }], bare],
    [podsOf("Pod", "web", ["n0"], requesting(1)), set],
  ];
  for (const [i, [cluster, manifest]] of cases.entries()) {
    assert.equal(await verdictOn(cluster, [manifest]), "unknown not-modelled", `case ${i}`);
  }
});

Deno.test("an upgrade fits if it keeps its objects, and is unknown if it drops one, or changes or drops a claim", async () => {
  const volume = objectOf("v1", "PersistentVolume", "pv", {
    spec: { hostPath: { path: "/pv" } },
    status: { phase: "Bound" },
  });
  const bound = { ...installed(claim), spec: { ...claimSpec, volumeName: "pv" }, status: { phase: "Bound" } };
  const cluster = [fast, volume, bound, installed(service), ...running(installed(web))];
  const upgradeTo = (...objects: KubeObject[]) => verdictOn(cluster, objects.map(ofRelease));
  assert.equal(await upgradeTo(web, service, claim), "fits");
  assert.equal(await upgradeTo(web, claim), "unknown not-modelled");
  assert.equal(
    await upgradeTo(web, service, changed(claim, "spec.resources.requests.storage", "2Gi")),
    "unknown not-modelled",
  );
  assert.equal(await upgradeTo(web, service), "unknown claim-deleted");
  assert.match(await upgradeTo(web, service, asHook(claim)), /^unknown claim-deleted/);
});

Deno.test("a StatefulSet that shrinks is unknown if that deletes claims", async () => {
  const setOf = (replicas: number, whenScaled: string) =>
    workload("StatefulSet", "web", replicas, requesting(1), {
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec }],
      persistentVolumeClaimRetentionPolicy: { whenScaled },
    });
  assert.equal(await verdictOn([fast, ...running(setOf(2, "Retain"))], [setOf(1, "Retain")]), "fits");
  assert.equal(await verdictOn([fast, ...running(setOf(2, "Delete"))], [setOf(1, "Delete")]), "unknown claim-deleted");
});

Deno.test("a claim gets a static volume only if no other claim competes for it", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], storageClassName: "fast", capacity: { storage: "1Gi" } };
  const volume = (name: string) =>
    objectOf("v1", "PersistentVolume", name, { spec: { ...spec, hostPath: { path: "/v" } } });
  const manual = objectOf("storage.k8s.io/v1", "StorageClass", "fast", { provisioner: "kubernetes.io/no-provisioner" });
  const volumes = [{ name: "v", persistentVolumeClaim: { claimName: "data" } }];
  const application = [claim, workload("Deployment", "web", 1, requesting(1, { volumes }))];
  const rival = { ...withMetadata(claim, { name: "rival" }), status: { phase: "Pending" } };
  assert.equal(await verdictOn([manual], [volume("a"), ...application]), "fits");
  assert.equal(await verdictOn([manual], [volume("a"), volume("b"), ...application]), "unknown not-modelled");
  assert.equal(await verdictOn([manual, rival], [volume("a"), ...application]), "unknown not-modelled");
  assert.equal(await verdictOn([fast], [volume("a"), ...application]), "unknown not-modelled");
});

Deno.test("a hook fits, unless it is of an unlisted kind or a quota counts what it leaves", async () => {
  const template = { spec: requesting(1, { restartPolicy: "Never" }) };
  const job = asHook(objectOf("batch/v1", "Job", "migrate", { spec: { template } }));
  const quota = (hard: object) => objectOf("v1", "ResourceQuota", "q", { spec: { hard } });
  const chart = [ofRelease(web), job];
  assert.equal(await verdictOn([quota({ "requests.cpu": "4", pods: "4" })], chart), "fits");
  assert.equal(await verdictOn([quota({ "count/pods": "9" })], chart), "unknown not-modelled");
  assert.equal(await verdictOn([fast], [...chart, asHook(claim)]), "unknown not-modelled");
});

Deno.test("an unlisted field leaves a lack of room unknown, but not the API's refusal of an object", async () => {
  const unusual = (cpu: number) => workload("Deployment", "web", 1, requesting(cpu, { hostUsers: false }));
  const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { services: "0" } } });
  assert.equal(await verdictOn([], [unusual(99)]), "unknown not-modelled");
  assert.match(await verdictOn([quota], [unusual(1), service]), /^does not fit refused/);
});

Deno.test("an accepted code lets the figures decide, and leaves the other doubts open", async () => {
  const unusual = (cpu: number) => workload("Deployment", "web", 1, requesting(cpu, { hostUsers: false }));
  const accepting: BenchOptions = { accept: ["not-modelled"] };
  assert.equal(await verdictOn([], [unusual(1)], accepting), "fits");
  assert.equal(await verdictOn([], [unusual(99)], accepting), "does not fit");
  assert.equal(await verdictOn([], [unusual(1)], { accept: ["claim-deleted"] }), "unknown not-modelled");
  assert.equal(await verdictOn([], [{ ...unusual(1), colour: "red" }], accepting), "unknown unknown-field");
});

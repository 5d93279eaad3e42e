import assert from "node:assert/strict";
import * as r from "../../api/resources.ts";
import { apiVersionOf, pathOf } from "../../api/resources.ts";
import { lacksApiOf, removedApis, servedResource, storedResources } from "../../api/versions/apis.ts";
import { featuresOf, kubernetesVersions, type VersionSettings } from "../../api/versions/mod.ts";
import { gatedKinds } from "../../api/kinds/gated.ts";
import { kindOf, kinds } from "../../api/kinds/mod.ts";
import { podCertificateRequest } from "../../api/kinds/pod_certificates.ts";
import { createMetrics } from "../../platform/metrics.ts";
import { type AnyJson, start, type StartOptions, type TestResponse } from "../testing.ts";

const featureGates = ["ClusterTrustBundle", "GenericWorkload", "PodCertificateRequest"] as const;
const asTable = { headers: { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" } };
const asApply = { headers: { "content-type": "application/apply-patch+yaml" } };

function startAt(settings: VersionSettings, options: StartOptions = {}) {
  return start({ ...options, config: { features: featuresOf(settings) } });
}

function warningOf({ headers }: TestResponse): string {
  return (headers.get("warning") ?? "").replaceAll("\\", "");
}

Deno.test("a field from a later Kubernetes version is treated as unknown by validation, warnings, apply and OpenAPI", async () => {
  const spec = { hostnameOverride: "h", containers: [{ name: "c", image: "i" }] };
  const pod = { apiVersion: "v1", kind: "PodTemplate", metadata: { name: "p" }, template: { spec } };
  const path = pathOf(r.podTemplates, "default");
  const podSpecOf = ({ body }: TestResponse) => body.components.schemas["io.k8s.api.core.v1.PodSpec"].properties;
  await using earlier = await startAt({ kubernetesVersion: "1.33" });
  await using later = await startAt({ kubernetesVersion: "1.35" });

  const strict = await earlier.post(`${path}?fieldValidation=Strict`, pod);
  assert.match(strict.body.message, /strict decoding error: unknown field "template.spec.hostnameOverride"/);
  const applied = await earlier.patch(`${path}/p?fieldManager=m`, pod, asApply);
  assert.match(applied.body.message, /\.spec\.hostnameOverride: field not declared in schema/);
  const warned = await earlier.post(path, pod);
  assert.match(warningOf(warned), /unknown field "template.spec.hostnameOverride"/);
  assert.equal(warned.body.template.spec.hostnameOverride, undefined);
  assert.equal(podSpecOf(await earlier.get("/openapi/v3/api/v1")).hostnameOverride, undefined);

  assert.equal((await later.post(`${path}?fieldValidation=Strict`, pod)).body.template.spec.hostnameOverride, "h");
  const fields = Object.keys(podSpecOf(await later.get("/openapi/v3/api/v1")));
  assert.deepEqual(["hostnameOverride", "workloadRef", "schedulingGroup"].map((it) => fields.includes(it)), [
    true,
    true,
    false,
  ]);
});

Deno.test("each Kubernetes version serves only its own APIs, and a beta API only when its feature gate is enabled", async () => {
  const probes = [r.deviceClasses, r.mutatingAdmissionPolicies, r.clusterTrustBundles, r.clusterTrustBundlesV1];
  const expected: [VersionSettings, number[]][] = [
    [{ kubernetesVersion: "1.33" }, [404, 404, 404, 404]],
    [{ kubernetesVersion: "1.35", featureGates: ["ClusterTrustBundle"] }, [200, 404, 200, 404]],
    [{ kubernetesVersion: "1.37" }, [200, 200, 404, 200]],
    [{ kubernetesVersion: "1.37", featureGates }, [200, 200, 200, 200]],
  ];
  for (const [settings, codes] of expected) {
    await using server = await startAt(settings);
    const responses = await Promise.all(probes.map((info) => server.get(pathOf(info))));
    assert.deepEqual(responses.map(({ code }) => code), codes, JSON.stringify(settings));
    for (const info of storedResources(featuresOf(settings))) assert.equal((await server.get(pathOf(info))).code, 200);
  }
});

Deno.test("removedApis() lists the APIs that a Kubernetes upgrade removes, and servedResource() returns their replacements", () => {
  const before = featuresOf({ kubernetesVersion: "1.36", featureGates });
  const after = featuresOf({ kubernetesVersion: "1.37", featureGates });
  assert.deepEqual(removedApis(before, after), [
    { info: r.podGroups, replacement: r.podGroupsV1beta1 },
    { info: r.workloads, replacement: r.workloadsV1beta1 },
  ]);
  assert.deepEqual(removedApis(featuresOf({ kubernetesVersion: "1.35" }), featuresOf()), []);
  assert.equal(servedResource(after, r.clusterTrustBundles), r.clusterTrustBundlesV1);
  assert.equal(servedResource(featuresOf(), r.clusterTrustBundles), null);
  assert.equal(lacksApiOf(featuresOf({ kubernetesVersion: "1.35", featureGates }), "GenericWorkload"), true);
  assert.equal(lacksApiOf(before, "GenericWorkload"), false);
});

Deno.test("objects stored under the beta and alpha APIs of 1.36 are read intact at 1.37, and can be updated", async () => {
  await using before = await startAt({ kubernetesVersion: "1.36", featureGates });
  const schedulingPolicy = { gang: { minCount: 2 } };
  const templates = { podGroupTemplates: [{ name: "t", schedulingPolicy }] };
  const request = podCertificateRequest.example["spec"] as object;
  const moves = [
    [r.clusterTrustBundles, r.clusterTrustBundlesV1, { trustBundle: "PEM" }, { trustBundle: "PEM" }],
    [r.podCertificateRequests, r.podCertificateRequestsV1, request, { ...request, maxExpirationSeconds: 86_400 }],
    [r.workloads, r.workloadsV1beta1, templates, templates],
    [
      r.podGroups,
      r.podGroupsV1beta1,
      { schedulingPolicy, podGroupTemplateRef: { workload: { workloadName: "w", podGroupTemplateName: "t" } } },
      { schedulingPolicy, workloadRef: { workloadName: "w", templateName: "t" }, disruptionMode: { single: {} } },
    ],
  ] as const;
  for (const [info, , spec] of moves) {
    const created = await before.post(pathOf(info, "default"), { metadata: { name: "a" }, spec });
    assert.equal(created.code, 201, created.body.message);
  }
  await using after = await startAt({ kubernetesVersion: "1.37", featureGates }, {
    store: before.store,
    time: before.time,
  });
  const withoutNulls = (value: AnyJson) => JSON.parse(JSON.stringify(value, (_, inner) => inner ?? undefined));
  for (const [, info, , spec] of moves) {
    const path = pathOf(info, "default", "a");
    const { body } = await after.get(path);
    assert.deepEqual([body.apiVersion, withoutNulls(body.spec)], [apiVersionOf(info), spec]);
    assert.deepEqual((await after.get(pathOf(info))).body.items[0].spec, body.spec);
    const patched = await after.patch(`${path}?fieldValidation=Strict`, { metadata: { labels: { a: "b" } } });
    assert.deepEqual([patched.code, withoutNulls(patched.body.spec)], [200, spec], patched.body.message);
    const updated = await after.put(`${path}?fieldValidation=Strict`, {
      ...patched.body,
      metadata: { ...patched.body.metadata, labels: {} },
    });
    assert.equal(updated.code, 200, updated.body.message);
  }
});

Deno.test("a request to a deprecated API gets a warning and counts in apiserver_requested_deprecated_apis", async () => {
  await using server = await startAt({ kubernetesVersion: "1.37", featureGates }, { metrics: createMetrics() });
  assert.match(
    warningOf(await server.get(pathOf(r.clusterTrustBundles))),
    /v1beta1 ClusterTrustBundle is deprecated in v1.37\+, unavailable in v1.40\+; use certificates.k8s.io\/v1 ClusterTrustBundle"/,
  );
  assert.match(
    warningOf(await server.get(pathOf(r.endpoints))),
    /"v1 Endpoints is deprecated in v1.33\+; use discovery/,
  );
  assert.equal(warningOf(await server.get(pathOf(r.clusterTrustBundlesV1))), "");
  const series = (await (await server.raw("GET", "/metrics")).text()).split("\n")
    .filter((line) => line.startsWith("apiserver_requested_deprecated_apis{"));
  assert.equal(series.length, 2);
  assert.ok(series.some((line) => /removed_release="1.40"/.test(line) && /clustertrustbundles.* 1$/.test(line)));
});

Deno.test("Kubernetes 1.37, unlike 1.36, has HPA generations, CSINode status, a pool selector, new safe sysctls and CRD columns", async () => {
  const observed = [];
  for (const kubernetesVersion of ["1.36", "1.37"] as const) {
    await using server = await startAt({ kubernetesVersion });
    const create = (info: r.ResourceInfo, more: object = {}) =>
      server.post(pathOf(info, "default"), { metadata: { name: "a" }, ...kindOf(info).example, ...more });
    await create(r.horizontalPodAutoscalers);
    const scaled = await server.patch(pathOf(r.firstHorizontalPodAutoscalers, "default", "a"), {
      spec: { maxReplicas: 9 },
    });
    await create(r.resourceSlices);
    await server.patch(pathOf(r.namespaces, "", "default"), {
      metadata: { labels: { "pod-security.kubernetes.io/warn": "baseline" } },
    });
    const securityContext = { sysctls: [{ name: "net.ipv4.tcp_notsent_lowat", value: "1" }] };
    const template = { spec: { securityContext, containers: [{ name: "c", image: "i" }] } };
    await create(r.customResourceDefinitions);
    const { body: table } = await server.get(pathOf(r.customResourceDefinitions), asTable);
    observed.push({
      generation: scaled.body.metadata.generation,
      status: (await create(r.csiNodes)).body.status,
      inPool: (await server.get(`${pathOf(r.resourceSlices)}?fieldSelector=spec.pool.name=n`)).body.items?.length,
      isUnsafe: warningOf(await create(r.podTemplates, { template })).includes("forbidden sysctls"),
      versions: table.rows[0].cells[2],
    });
  }
  assert.deepEqual(observed, [
    { generation: undefined, status: undefined, inPool: undefined, isUnsafe: true, versions: undefined },
    { generation: 2, status: {}, inPool: 1, isUnsafe: false, versions: "v1(storage)" },
  ]);
});

Deno.test("a DeviceTaintRule is validated, and its timeAdded restarts when its effect changes", async () => {
  await using server = await startAt({ kubernetesVersion: "1.37" });
  const create = (spec: object) => server.post(pathOf(r.deviceTaintRules), { metadata: { name: "a" }, spec });
  const refused = await create({ deviceSelector: { device: "A_" }, taint: { key: "k", effect: "Other" } });
  assert.deepEqual(refused.body.details.causes.map(({ field }: AnyJson) => field), [
    "spec.deviceSelector.device",
    "spec.taint.effect",
  ]);
  const timeAdded = "2020-01-01T00:00:00Z";
  await create({ taint: { key: "k", effect: "None", timeAdded } });
  const change = async (taint: object) =>
    (await server.patch(pathOf(r.deviceTaintRules, "", "a"), { spec: { taint } })).body.spec.taint.timeAdded;
  assert.equal(await change({ value: "v" }), timeAdded);
  assert.ok(await change({ effect: "NoExecute" }) > timeAdded);
});

Deno.test("every Table column of every version has a description", () => {
  for (const kubernetesVersion of kubernetesVersions) {
    const features = featuresOf({ kubernetesVersion });
    for (const { info, printer, printerOf } of [...kinds, ...gatedKinds.flat()]) {
      for (const { name, description } of (printerOf?.(features) ?? printer).columns) {
        assert.notEqual(description, "", `${info.kind} ${name} at ${kubernetesVersion}`);
      }
    }
  }
});

Deno.test("Kubernetes 1.37 drops alpha fields, defaults a StatefulSet's maxUnavailable and accepts HPA minReplicas 0", async () => {
  await using server = await startAt({ kubernetesVersion: "1.37" });
  const create = (info: r.ResourceInfo, more: object) =>
    server.post(`${pathOf(info, "default")}?fieldValidation=Strict`, {
      metadata: { name: "a" },
      ...kindOf(info).example,
      ...more,
    });
  const container = {
    name: "c",
    image: "i",
    readinessProbe: { httpGet: { port: 80, protocol: "HTTP2" } },
    volumeMounts: [{ name: "a", mountPath: "/a", bindMountOptions: ["noexec"] }],
  };
  const volumes = [{ name: "a", emptyDir: { mode: 0o700 } }, {
    name: "b",
    secret: { secretName: "s", defaultUser: 7 },
  }];
  const { code, body } = await create(r.podTemplates, { template: { spec: { containers: [container], volumes } } });
  assert.equal(code, 201, body.message);
  assert.doesNotMatch(JSON.stringify(body.template), /HTTP2|bindMountOptions|"mode"|defaultUser/);

  const { body: set } = await create(r.statefulSets, {});
  assert.deepEqual(set.spec.updateStrategy.rollingUpdate, { partition: 0, maxUnavailable: 1 });
  const metrics = [{ type: "External", external: { metric: { name: "m" }, target: { type: "Value", value: "1" } } }];
  const spec = { ...kindOf(r.horizontalPodAutoscalers).example["spec"] as object, minReplicas: 0, metrics };
  assert.equal((await create(r.horizontalPodAutoscalers, { spec })).code, 201);
});

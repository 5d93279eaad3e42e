import assert from "node:assert/strict";
import { kindOf } from "../kinds/mod.ts";
import type { KubeObject } from "../meta.ts";
import {
  cronJobs,
  deployments,
  ingresses,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  type ResourceInfo,
  secrets,
  services,
  statefulSets,
} from "../resources.ts";
import { featuresOf } from "../versions/mod.ts";

function warningsOf(info: ResourceInfo, object: KubeObject & Record<string, unknown>, old: KubeObject | null = null) {
  return [...kindOf(info).warnings({ metadata: { name: "w" }, ...object }, old, featuresOf())];
}

const container = { name: "a", image: "i" };

Deno.test("pods get upstream's warnings for labels, variables, ports, fractions and times", () => {
  const spec = {
    nodeSelector: { "beta.kubernetes.io/os": "linux", "kubernetes.io/arch": "amd64" },
    terminationGracePeriodSeconds: -1,
    hostAliases: [{ ip: "10.0.0.1" }, { ip: "10.0.0.1" }],
    topologySpreadConstraints: [{ topologyKey: "failure-domain.beta.kubernetes.io/zone" }],
    containers: [{
      ...container,
      env: [
        { name: "A", value: "1" },
        { name: "A", value: "2" },
        { name: "A", value: "$(A):3" },
        { name: "A", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
      ],
      resources: { requests: { memory: "100m", cpu: "100m" } },
    }],
  };
  assert.deepEqual(warningsOf(pods, { metadata: { name: "a.b" }, spec }), [
    "metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; " +
    "a DNS label is recommended: [must not contain dots]",
    'spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14; use "kubernetes.io/os" instead',
    "spec.topologySpreadConstraints[0].topologyKey: failure-domain.beta.kubernetes.io/zone is " +
    'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
    "spec.topologySpreadConstraints[0].labelSelector: a null labelSelector results in matching no pod",
    'spec.hostAliases[1].ip: duplicate ip "10.0.0.1"',
    'spec.containers[0].resources.requests[memory]: fractional byte value "100m" is invalid, must be an integer',
    'spec.containers[0].env[1]: hides previous definition of "A", which may be dropped when using apply',
    'spec.containers[0].env[3]: hides previous definition of "A", which may be dropped when using apply',
    "spec.terminationGracePeriodSeconds: must be >= 0; negative values are invalid and will be treated as 1",
  ]);
  assert.deepEqual(warningsOf(pods, { spec }, {}), [], "nobody is told at an update");
});

Deno.test("a warning names each pair of clashing container ports in a pod", () => {
  const ports = [
    { containerPort: 80, name: "web" },
    { containerPort: 80, name: "web" },
    { containerPort: 80, protocol: "UDP" },
    { containerPort: 81, hostPort: 81 },
    { containerPort: 81, hostPort: 81, hostIP: "10.0.0.1" },
    { containerPort: 81, hostIP: "10.0.0.1" },
  ];
  const at = "spec.containers[0].ports";
  assert.deepEqual(warningsOf(pods, { spec: { containers: [{ ...container, ports }] } }), [
    `${at}[1]: duplicate port definition with ${at}[0]`,
    `${at}[4]: dangerously ambiguous port definition with ${at}[3]`,
    `${at}[5]: hostIP set without hostPort: {Name: HostPort:0 ContainerPort:81 Protocol:TCP HostIP:10.0.0.1}`,
    `${at}[5]: overlapping port definition with ${at}[3]`,
    `${at}[5]: overlapping port definition with ${at}[4]`,
    `${at}[1]: duplicate port name "web" with ${at}[0], services and probes that select ports by name will use ${at}[0]`,
  ]);
});

Deno.test("warnings name the files of a volume that shadow each other, and obsolete volume types", () => {
  const volumes = [
    { name: "c", configMap: { name: "m", items: [{ key: "a", path: "x" }, { key: "b", path: "x/y" }] } },
    {
      name: "p",
      projected: {
        sources: [
          { serviceAccountToken: { path: "t" } },
          { secret: { name: "s", items: [{ key: "t", path: "t" }] } },
          {},
        ],
      },
    },
    { name: "g", gitRepo: { repository: "r" } },
  ];
  assert.deepEqual(warningsOf(pods, { spec: { containers: [container], volumes } }), [
    "spec.volumes[2].gitRepo: deprecated in v1.11, and disabled by default in v1.33+",
    'volume "c" (ConfigMap "m"): overlapping paths: "x/y" with "x"',
    'volume "p" (Projected) has no sources provided',
    'volume "p" (Projected): overlapping paths: "t" (Secret "s") with "t" (ServiceAccountToken)',
  ]);
});

Deno.test("a pod template gets warnings at its own field path, and again only when it changes", () => {
  const template = { spec: { containers: [container], nodeSelector: { "node-role.kubernetes.io/master": "" } } };
  const label = (path: string) => [
    `${path}.spec.nodeSelector[node-role.kubernetes.io/master]: use "node-role.kubernetes.io/control-plane" instead`,
  ];
  const metadata = { name: "w", generation: 1 };
  assert.deepEqual(warningsOf(deployments, { metadata, spec: { template } }), label("spec.template"));
  assert.deepEqual(warningsOf(deployments, { metadata, spec: { template } }, { metadata }), []);
  const changed = { metadata: { ...metadata, generation: 0 } };
  assert.deepEqual(warningsOf(deployments, { metadata, spec: { template } }, changed), label("spec.template"));
  const jobTemplate = { spec: { template } };
  assert.deepEqual(
    warningsOf(cronJobs, { spec: { schedule: "@daily", jobTemplate } }),
    label("spec.jobTemplate.spec.template"),
  );
  const claim = { spec: { resources: { requests: { storage: "1500m" } } } };
  assert.deepEqual(warningsOf(statefulSets, { spec: { template: { spec: {} }, volumeClaimTemplates: [claim] } }), [
    'spec.volumeClaimTemplates[0].resources.requests[storage]: fractional byte value "1500m" is invalid, must be an integer',
  ]);
});

Deno.test("API warnings are returned for deprecated PV and PVC settings, ignored Service fields and non-PEM TLS Secrets", () => {
  const old = { name: "w", annotations: { "volume.beta.kubernetes.io/storage-class": "fast" } };
  const said =
    'metadata.annotations[volume.beta.kubernetes.io/storage-class]: deprecated since v1.8; use "storageClassName" attribute instead';
  assert.deepEqual(warningsOf(persistentVolumeClaims, { metadata: old, spec: {} }), [said]);
  assert.deepEqual(
    warningsOf(persistentVolumes, { metadata: old, spec: { persistentVolumeReclaimPolicy: "Recycle" } }),
    [
      said,
      "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. " +
      "Instead, the recommended approach is to use dynamic provisioning.",
    ],
  );
  const metadata = { name: "w", annotations: { "kubernetes.io/ingress.class": "nginx" } };
  assert.deepEqual(warningsOf(ingresses, { metadata, spec: {} }), [
    `annotation "kubernetes.io/ingress.class" is deprecated, please use 'spec.ingressClassName' instead`,
  ]);
  assert.deepEqual(warningsOf(ingresses, { metadata, spec: { ingressClassName: "nginx" } }), []);
  assert.deepEqual(warningsOf(services, { spec: { clusterIP: "None", sessionAffinity: "None", externalName: "x" } }), [
    'spec.externalName is ignored when spec.type is not "ExternalName"',
  ]);
  const tls = (crt: string, key: string) =>
    warningsOf(secrets, { type: "kubernetes.io/tls", data: { "tls.crt": btoa(crt), "tls.key": btoa(key) } });
  const pem = "-----BEGIN CERTIFICATE-----\n";
  assert.deepEqual(tls("none", pem), ["tls: failed to find any PEM data in certificate input"]);
  assert.deepEqual(tls(pem, "none"), ["tls: failed to find any PEM data in key input"]);
  assert.deepEqual(tls(pem, pem), []);
});

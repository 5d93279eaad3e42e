/** Draws objects that vary the fields which admission reads. */
import type { Json } from "../../../api/json_value.ts";
import type { Draw } from "./draw.ts";

export const mirrorAnnotations = { "kubernetes.io/config.mirror": "a" };

export function metadata(draw: Draw, name: string): Json {
  return { name, ...draw.maybe(0.5, { labels: { tier: "a" } }, { labels: { tier: "b" } }) };
}

export function resources(draw: Draw): Json {
  const small = { cpu: "100m", memory: "64Mi" };
  const large = { cpu: "2", memory: "1Gi" };
  return draw.one<Json>(
    {},
    { requests: small },
    { requests: small, limits: large },
    { limits: small },
    { limits: large },
    { limits: { ...small, cpu: "0" } },
    { requests: { cpu: "500m" }, limits: { memory: "256Mi" } },
    { limits: { ...small, "example.com/gpu": "1", "ephemeral-storage": "1Gi" } },
    { limits: { ...small, "hugepages-2Mi": "4Mi" } },
  );
}

const restricted = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  runAsNonRoot: true,
  seccompProfile: { type: "RuntimeDefault" },
};

export function secretUse(draw: Draw): Json {
  const name = draw.one("own", "other");
  return draw.maybe(
    0.25,
    { envFrom: [{ secretRef: { name } }] },
    { env: [{ name: "A", valueFrom: { secretKeyRef: { name, key: "a" } } }] },
  );
}

export function securityContext(draw: Draw): Json {
  return draw.maybe(
    0.6,
    ...Array.from({ length: 5 }, () => ({ securityContext: restricted })),
    ...[
      { privileged: true },
      { ...restricted, capabilities: { drop: ["ALL"], add: [draw.one("NET_BIND_SERVICE", "CHOWN", "NET_ADMIN")] } },
      { ...restricted, runAsUser: 0 },
      { ...restricted, runAsNonRoot: false },
      { ...restricted, seccompProfile: { type: "Unconfined" } },
      { ...restricted, appArmorProfile: { type: draw.one("Unconfined", "RuntimeDefault") } },
      { ...restricted, seLinuxOptions: draw.one({ type: "container_engine_t" }, { type: "spc_t", user: "u" }) },
    ].map((each) => ({ securityContext: each })),
  );
}

function container(draw: Draw, name: string): Json {
  return { name, image: "app:1", resources: resources(draw), ...secretUse(draw), ...securityContext(draw) };
}

export function podSpec(draw: Draw): Json {
  const term = { topologyKey: "zone", ...draw.maybe(0.7, { namespaces: ["a"] }, { namespaceSelector: {} }) };
  const secret = draw.one("own", "other");
  const volume = draw.one<Json>(
    { secret: { secretName: secret } },
    { projected: { sources: [{ secret: { name: secret } }] } },
    { hostPath: { path: "/a" } },
    { nfs: { server: "a", path: "/a" } },
    { emptyDir: {} },
  );
  const main = draw.maybe(
    0.1,
    { ports: [{ containerPort: 80, hostPort: 80 }] },
    { livenessProbe: { tcpSocket: { host: "example.com", port: 80 } } },
  );
  return {
    containers: [{ ...container(draw, "main"), ...main }, ...draw.chance(0.2) ? [container(draw, "second")] : []],
    ...draw.maybe(0.2, {
      initContainers: [{ ...container(draw, "init"), ...draw.maybe(0.5, { restartPolicy: "Always" }) }],
    }),
    ...draw.maybe(0.4, ...["strict", "strict", "robot", "absent"].map((name) => ({ serviceAccountName: name }))),
    ...draw.maybe(0.15, { automountServiceAccountToken: draw.chance(0.5) }),
    ...draw.maybe(0.1, { imagePullSecrets: [{ name: secret }] }),
    ...draw.maybe(0.25, { volumes: [{ name: "v", ...volume }] }),
    ...draw.maybe(0.2, { activeDeadlineSeconds: 600 }),
    ...draw.maybe(0.3, ...["high", "high", "low", "absent"].map((name) => ({ priorityClassName: name }))),
    ...draw.maybe(0.12, { runtimeClassName: "heavy" }, { runtimeClassName: "heavy" }, { overhead: { cpu: "1" } }),
    ...draw.maybe(0.15, { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } }),
    ...draw.maybe(0.1, { resources: { limits: { cpu: "5", memory: "4Gi" } } }),
    ...draw.maybe(
      0.12,
      { hostPID: true },
      { hostUsers: false },
      { securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } } },
      { securityContext: { appArmorProfile: { type: "Unconfined" } } },
      { securityContext: { sysctls: [{ name: draw.one("net.ipv4.tcp_rmem", "kernel.msgmax"), value: "1" }] } },
    ),
  };
}

export function pod(draw: Draw, name: string): Json {
  const annotations = draw.maybe(
    0.08,
    { annotations: mirrorAnnotations },
    { annotations: { "seccomp.security.alpha.kubernetes.io/pod": "unconfined" } },
    { annotations: { "container.apparmor.security.beta.kubernetes.io/main": "unconfined" } },
  );
  return { metadata: { ...metadata(draw, name), ...annotations }, spec: podSpec(draw) };
}

export function deployment(draw: Draw, name: string): Json {
  const labels = { app: "a" };
  const template = { metadata: { labels }, spec: podSpec(draw) };
  return { metadata: metadata(draw, name), spec: { selector: { matchLabels: labels }, template } };
}

export function job(draw: Draw, name: string): Json {
  return { metadata: metadata(draw, name), spec: { template: { spec: { ...podSpec(draw), restartPolicy: "Never" } } } };
}

export function claim(draw: Draw, name: string): Json {
  const annotations = { "volume.beta.kubernetes.io/storage-class": "gold" };
  return {
    metadata: { ...metadata(draw, name), ...draw.maybe(0.2, { annotations }) },
    spec: {
      accessModes: ["ReadWriteOnce"],
      resources: {
        requests: { storage: draw.one("1Gi", "5Gi", "500M", "20Gi") + (draw.chance(0.1) ? draw.one(" ", "\n") : "") },
      },
      ...draw.maybe(0.5, { storageClassName: "gold" }, { storageClassName: "fixed" }),
      ...draw.maybe(0.4, { volumeAttributesClassName: "fast" }, { volumeAttributesClassName: "slow" }),
    },
  };
}

export function service(draw: Draw, name: string): Json {
  const ports = draw.times(1, 2, (i) => ({ name: `p${i}`, port: 80 + i }));
  const type = draw.maybe(
    0.7,
    { type: "NodePort" },
    { type: "LoadBalancer" },
    { type: "LoadBalancer", allocateLoadBalancerNodePorts: false },
  );
  return { metadata: metadata(draw, name), spec: { ports, ...type } };
}

export function deviceClaim(draw: Draw, name: string): Json {
  const amount = () => ({
    deviceClassName: draw.one("gpu", "gpu", "nic"),
    ...draw.maybe(0.7, { count: 2 }, { count: 4 }, { allocationMode: "All" }),
  });
  const requests = draw.times(1, 2, (i) => ({
    name: `r${i}`,
    ...draw.one<Json>(
      { exactly: amount() },
      { exactly: { ...amount(), ...draw.maybe(0.3, { adminAccess: true }) } },
      { firstAvailable: draw.times(2, 2, (j) => ({ name: `s${j}`, ...amount() })) },
    ),
  }));
  return { metadata: metadata(draw, name), spec: { devices: { requests } } };
}

export function autoscaler(draw: Draw, name: string): Json {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  return { metadata: metadata(draw, name), spec: { maxReplicas: draw.one(3, 500), scaleTargetRef } };
}

export function widget(draw: Draw, name: string, version: string): Json {
  const head = { apiVersion: `decisions.example.com/${version}`, kind: "Widget" };
  return { ...head, metadata: metadata(draw, name), spec: { replicas: 1 } };
}

/** Generates the objects on which the commands work. Their names are fixed, and their fields vary with the seed. */
import { manifest } from "../../../experiments/demo/console/testing.ts";
import type { Choices } from "./choices.ts";

function container(choices: Choices, name: string): object {
  const probe = () => ({
    ...choices.one<object>([{ httpGet: { port: 80, path: "/healthz" } }, { tcpSocket: { port: "http" } }, {
      exec: { command: ["ls", "/"] },
    }]),
    periodSeconds: 1,
  });
  return {
    name,
    image: "nginx",
    ...choices.fields({
      command: ["sh", "-c", "echo a\nsleep 3600"],
      args: ["--flag"],
      ports: [{ containerPort: 80 }, ...choices.some([{ containerPort: 53, protocol: "UDP", name: `${name}-dns` }])],
      resources: {
        requests: { cpu: "10m", memory: "16Mi" },
        ...choices.fields({ limits: { cpu: "1", memory: "1Gi" } }),
      },
      ...name === "server" && { livenessProbe: probe(), readinessProbe: probe() },
      envFrom: [{ configMapRef: { name: "settings" }, prefix: "P_" }, { secretRef: { name: "key", optional: true } }],
      env: [
        { name: "PLAIN", value: "a\nb" },
        ...choices.some([
          { name: "EMPTY" },
          { name: "POD", valueFrom: { fieldRef: { fieldPath: choices.one(["metadata.name", "status.podIP"]) } } },
          {
            name: "CPU",
            valueFrom: { resourceFieldRef: { resource: choices.one(["limits.cpu", "requests.memory"]) } },
          },
          { name: "KEY", valueFrom: { secretKeyRef: { name: "key", key: "password" } } },
          { name: "NUMBER", valueFrom: { configMapKeyRef: { name: "settings", key: "number" } } },
        ]),
      ],
      volumeMounts: [{ name: "scratch", mountPath: "/work", ...choices.fields({ readOnly: true, subPath: "a" }) }],
      securityContext: { seccompProfile: { type: "RuntimeDefault" } },
    }),
  };
}

function podSpec(choices: Choices): object {
  return {
    containers: ["server", ...choices.some(["helper"])].map((name) => container(choices, name)),
    volumes: [
      { name: "scratch", emptyDir: choices.fields({ medium: "Memory", sizeLimit: "1Mi" }) },
      ...choices.some([
        { name: "settings", configMap: { name: "settings" } },
        { name: "key", secret: { secretName: "key" } },
        { name: "about", downwardAPI: { items: [{ path: "labels", fieldRef: { fieldPath: "metadata.labels" } }] } },
      ]),
    ],
    ...choices.fields({
      initContainers: [{ name: "prepare", image: "busybox", command: ["true"] }],
      nodeSelector: { "kubernetes.io/os": "linux" },
      serviceAccountName: "default",
      securityContext: { seccompProfile: { type: "RuntimeDefault" } },
      tolerations: [{ key: "b", value: "c", effect: "NoSchedule" }, { key: "a", operator: "Exists" }],
      topologySpreadConstraints: [{
        maxSkew: 1,
        topologyKey: "zone",
        whenUnsatisfiable: "ScheduleAnyway",
        labelSelector: { matchLabels: { app: "web" } },
      }],
    }),
  };
}

/** Returns files by their names. The objects of `all.yaml` exist when the first command runs. */
export function generateFiles(choices: Choices): Map<string, string> {
  function object(type: string, name: string, rest: object): object {
    const [apiVersion, kind] = type.split(" ");
    const annotations = { note: choices.one(["short", "two\nlines", "a long text ".repeat(15)]) };
    return { apiVersion, kind, metadata: { name, labels: { app: name }, ...choices.fields({ annotations }) }, ...rest };
  }
  const deployment = (name: string, rest: object = {}) =>
    object("apps/v1 Deployment", name, {
      spec: {
        selector: { matchLabels: { app: name } },
        template: {
          metadata: { labels: { app: name }, ...choices.fields({ annotations: { a: "b" } }) },
          spec: podSpec(choices),
        },
        ...choices.fields({ strategy: { type: "Recreate" }, replicas: 2 }),
        ...rest,
      },
    });
  const job = () => ({
    template: { spec: { ...podSpec(choices), restartPolicy: "Never" } },
    ...choices.fields({
      completions: 2,
      parallelism: 2,
      activeDeadlineSeconds: 900,
      ttlSecondsAfterFinished: 900,
      suspend: true,
    }),
  });
  const texts = [
    "* a",
    "a: b",
    "it's",
    "'q'",
    " lead",
    "trail ",
    "a\tb",
    "1e3",
    "0x1F",
    "~",
    "null",
    "a #b",
    "-",
    "- a",
    "--a",
    "你好",
    "2001-01-01",
    "1:30",
    "a\n\n",
    " a\nb",
    "a \nb",
    "word ".repeat(30) + "end",
    "x: word ".repeat(20),
    "\tword ".repeat(20),
  ];
  const data = { number: "1", ...Object.fromEntries(choices.some(texts).map((text, at) => [`k${at * 3}`, text])) };
  const web = deployment("web");
  const storage = { accessModes: ["ReadWriteOnce", ...choices.some(["ReadWriteMany"])], storageClassName: "manual" };
  const backend = (name: string) => ({ service: { name, port: { number: 80 } } });
  const selector = { matchLabels: { app: "set" } };
  const template = () => ({
    metadata: { labels: selector.matchLabels },
    spec: { ...podSpec(choices), nodeSelector: { no: "node" } },
  });
  const claim = { ...storage, resources: { requests: { storage: "1Gi" } } };
  const policyRules = (field: string) =>
    [0, 1, 2].map(() => ({
      ports: choices.some([{ port: 80 }, { protocol: "UDP" }, { port: 1, endPort: 9 }]),
      [field]: choices.some([{ podSelector: selector }, { namespaceSelector: {}, podSelector: {} }, {
        ipBlock: { cidr: "10.0.0.0/8", except: choices.some(["10.1.0.0/16"]) },
      }]),
    }));
  const all = [
    object("v1 ConfigMap", "settings", { data, ...choices.fields({ binaryData: { raw: "/w==" } }) }),
    object("v1 Secret", "key", { data: { password: "c2VjcmV0" } }),
    object("v1 ServiceAccount", "robot", choices.fields({ imagePullSecrets: [{ name: "key" }, { name: "gone" }] })),
    object("v1 LimitRange", "sizes", {
      spec: { limits: [{ type: "PersistentVolumeClaim", max: { storage: "9Gi" } }] },
    }),
    web,
    deployment("idle", { replicas: 0 }),
    object("v1 Pod", "solo", { spec: podSpec(choices) }),
    object("v1 Pod", "waiting", {
      spec: {
        nodeSelector: { no: "node" },
        containers: [{ name: "c", image: "nginx" }],
        volumes: [{ name: "a", persistentVolumeClaim: { claimName: "data" } }, {
          name: "b",
          hostPath: { path: "/absent" },
        }],
      },
    }),
    object("v1 Service", "web", {
      spec: {
        selector: { app: "web" },
        ports: [{ name: "http", port: 80 }, ...choices.some([{ name: "other", port: 81, targetPort: "named" }])],
        ...choices.fields({ type: "NodePort", sessionAffinity: "ClientIP" }),
      },
    }),
    object("batch/v1 Job", "once", { spec: job() }),
    object("batch/v1 CronJob", "nightly", {
      spec: {
        schedule: "0 0 30 2 *",
        jobTemplate: { spec: job() },
        ...choices.fields({ startingDeadlineSeconds: 17, suspend: true }),
      },
    }),
    object("v1 PersistentVolumeClaim", "data", { spec: claim }),
    object("apps/v1 StatefulSet", "db", {
      spec: {
        selector,
        template: template(),
        replicas: 0,
        volumeClaimTemplates: choices.some(["a", "b"]).map((name) => ({ metadata: { name }, spec: claim })),
        ...choices.fields({ updateStrategy: { type: "OnDelete" } }),
      },
    }),
    object("apps/v1 DaemonSet", "agent", { spec: { selector, template: template() } }),
    object("policy/v1 PodDisruptionBudget", "set", {
      spec: { selector, [choices.one(["minAvailable", "maxUnavailable"])]: "50%" },
    }),
    ...["a", "b", "c"].map((name) =>
      object("networking.k8s.io/v1 NetworkPolicy", name, {
        spec: choices.fields({
          podSelector: selector,
          ingress: policyRules("from"),
          egress: policyRules("to"),
          policyTypes: ["Egress"],
        }),
      })
    ),
    object("rbac.authorization.k8s.io/v1 Role", "reader", {
      rules: ["list", "get"].map((verb) => ({
        apiGroups: ["", "apps"],
        resources: ["pods", ...choices.some(["pods/log", "deployments"])],
        verbs: [verb, "watch"],
        resourceNames: choices.some(["web"]),
      })),
    }),
    object("rbac.authorization.k8s.io/v1 RoleBinding", "reader", {
      roleRef: { kind: "Role", name: "reader" },
      subjects: [{ kind: "User", name: "reader" }, ...choices.some([{ kind: "ServiceAccount", name: "robot" }])],
    }),
    object("autoscaling/v1 HorizontalPodAutoscaler", "idle", {
      spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "idle" }, maxReplicas: 3 },
    }),
    object("networking.k8s.io/v1 Ingress", "front", {
      spec: {
        rules: [{
          ...choices.fields({ host: "a.example" }),
          http: {
            paths: ["web", "gone"].map((name) => ({ path: `/${name}`, pathType: "Prefix", backend: backend(name) })),
          },
        }],
        ...choices.fields({
          defaultBackend: backend("web"),
          ingressClassName: "own",
          tls: [{ hosts: ["a.example"], secretName: "key" }],
        }),
      },
    }),
    object("v1 ResourceQuota", "most", { spec: { hard: { replicationcontrollers: "5", "requests.storage": "10Gi" } } }),
  ];
  const nodeAffinity = {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: "a", operator: "In", values: ["b", "c"] }] }] },
  };
  const source = choices.one<object>([{ hostPath: { path: "/absent" } }, { local: { path: "/absent" }, nodeAffinity }, {
    csi: { driver: "example.com", volumeHandle: "h", volumeAttributes: { a: "b", c: "d" } },
  }]);
  return new Map(Object.entries({
    "all.yaml": manifest(...all),
    "volume.yaml": manifest(
      object("v1 PersistentVolume", "disk", { spec: { ...storage, capacity: { storage: "2Gi" }, ...source } }),
    ),
    "web.yaml": manifest(web),
    "edited.yaml": manifest(deployment("web")),
    "typo.yaml": manifest(deployment("typo", { replica: 1 })),
    "extra.yaml": manifest(
      object("v1 ConfigMap", "one", { data }),
      object("v1 Secret", "two", { stringData: { a: "b" } }),
    ),
    "input.yaml": manifest(object("v1 ConfigMap", "one", { data: { from: "stdin" } })),
    "lower.yaml": manifest(object("v1 configmap", "lower", {})),
    "notes.txt": "first\nsecond\n",
    "app.env": '# A comment.\nA=1\n\n  B="two words"\r\n',
  }));
}

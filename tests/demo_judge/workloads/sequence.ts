/** Generates what a student types: an application, a change to it, and questions after each. */
import type { PodSpec } from "../../../api/gen/types.ts";
import { Draw } from "../../differential/decisions/draw.ts";
import { images } from "./images.ts";
import { type Application, echoImage, generateApplication } from "./pods.ts";

export interface Round {
  readonly change: string;
  /** These commands are asked once the pods have settled, and may be repeated. */
  readonly questions: readonly string[];
}

export interface Sequence {
  readonly seed: number;
  readonly namespace: string;
  readonly rounds: readonly Round[];
}

/** The pods of the namespace `default` from which requests are sent. */
export const clientsCommand = [
  `kubectl run wget --image=${images.busybox} -- sleep 86400`,
  `kubectl run curl --image=${images.nginx}`,
  `kubectl run redis --image=${images.redis}`,
  "kubectl wait --for=condition=Ready pod/wget pod/curl pod/redis --timeout=120s",
].join(" && ");

const labels = { app: "app" };
/**
 * A container without a readiness probe is ready until it exits. Without this delay, a race would decide whether the
 * controllers see that moment and remove the old pod. The delay outlasts a generated liveness probe that fails.
 */
const minReadySeconds = 15;

function object(kind: string, name: string, rest: object, apiVersion = "v1"): object {
  return { apiVersion, kind, metadata: { name, labels }, ...rest };
}

function workload(draw: Draw, kind: string, spec: PodSpec): object {
  if (kind === "Pod") {
    return object(kind, "app", { spec: { ...spec, restartPolicy: draw.one("Always", "OnFailure", "Never") } });
  }
  const template = { metadata: { labels }, spec: { ...spec, restartPolicy: kind === "Job" ? "Never" : "Always" } };
  if (kind === "Job") return object(kind, "app", { spec: { template, backoffLimit: 0 } }, "batch/v1");
  return object(kind, "app", { spec: { template, minReadySeconds, selector: { matchLabels: labels } } }, "apps/v1");
}

function surroundings(draw: Draw, { port }: Application): object[] {
  const site = draw.one(
    "server { listen 81; root /usr/share/nginx/html; }",
    'server { listen 80; location / { return 200 "site\\n"; } }',
    "server { listen 80 root /tmp; }",
    "server { listen 80; rooot /tmp; }",
    "server { listen 80; return 204; }",
    "server { listen 127.0.0.1:80; root /usr/share/nginx/html; }",
  );
  const targetPort = draw.chance(0.7) ? port : draw.one<number | string>("main", "main", port + 1, "other");
  const service = {
    selector: draw.chance(0.9) ? labels : { app: "other" },
    ports: [{ port: 80, targetPort, protocol: draw.chance(0.95) ? "TCP" : "UDP" }],
    ...draw.maybe(0.3, { type: "NodePort" }, { clusterIP: "None" }),
  };
  const ingress = draw.one([], [{ from: [{ podSelector: {} }] }], [{ ports: [{ port }] }], [{
    from: [{ namespaceSelector: {}, podSelector: { matchLabels: { run: "curl" } } }],
  }]);
  const policy = object("NetworkPolicy", "app", { spec: { podSelector: {}, ingress } }, "networking.k8s.io/v1");
  return [
    object("ConfigMap", "settings", { data: { "MODE": "快", "index.html": "from settings\n" } }),
    object("ConfigMap", "site", { data: { "default.conf": site } }),
    object("Secret", "key", { stringData: { "MODE": "secret", "index.html": "from key\n" } }),
    object("PersistentVolumeClaim", "data", {
      spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
    }),
    object("Service", "app", { spec: service }),
    ...draw.chance(0.15) ? [policy] : [],
  ];
}

function questions(draw: Draw, namespace: string, kind: string, { main, port }: Application): string[] {
  const kubectl = `kubectl -n ${namespace}`;
  const target = `${kind.toLowerCase()}/app -c main`;
  const host = draw.one(`app.${namespace}`, `app.${namespace}`, `app.${namespace}.svc.cluster.local`);
  const status = "kubectl exec curl -- curl -s -m 3 -o /dev/null -w '%{http_code}'";
  const inside = [
    "printenv MODE",
    "cat /config/index.html",
    "ls /config",
    "touch /config/a",
    "id -u",
    "sh -c pwd",
    "cat /data/note",
  ];
  return [
    main.image === images.redis
      ? `timeout 8 kubectl exec redis -- redis-cli -h ${host} -p 80 ping`
      : `${status} ${host}${draw.one("", "", "/absent")}`,
    // Debian's BusyBox crashes at wget's own option for a timeout.
    `kubectl exec wget -- timeout 3 wget -qO- ${host} | grep -E '^(from|hi|own|built|site|快|namespace|s[0-9]|<title)'`,
    draw.one(
      `${status} http://$(${kubectl} get pods -o jsonpath='{.items[*].status.podIP}' | grep -v ' ' || echo absent):${port}/`,
      `kubectl exec wget -- nslookup app.${namespace}.svc.cluster.local | grep -c ^Name`,
    ),
    ...main.image === echoImage ? [] : draw.some(1, 2, inside).map((each) => `${kubectl} exec ${target} -- ${each}`),
    // The two streams of a real container may be logged in either order.
    ...main.image === images.busybox ? [`${kubectl} logs ${target} | sort`] : [],
  ];
}

function change(draw: Draw, kubectl: string, kind: string, { port }: Application): string {
  const patch = (target: string, fields: object) =>
    `${kubectl} patch ${target} --type merge -p '${JSON.stringify(fields)}'`;
  return draw.one(
    patch("service app", { spec: { selector: labels, ports: [{ port: 80, targetPort: draw.one(port, port + 1) }] } }),
    patch("configmap settings", { data: { "MODE": "new", "index.html": "from new settings\n" } }),
    `${kubectl} create configmap late --from-literal=MODE=late --from-literal=index.html=from-late`,
    `${kubectl} delete networkpolicy,service --all`,
    ...kind !== "Deployment" ? [`${kubectl} label pods --all app-`] : [
      `${kubectl} exec deployment/app -c main -- touch /data/note >/dev/null 2>&1; ${kubectl} delete pods --all >/dev/null`,
      `${kubectl} set image deployment/app main=${draw.one(images.nginx, images.busybox)}`,
      `${kubectl} set env deployment/app MODE=set`,
      `${kubectl} scale deployment app --replicas=${draw.one(0, 2)}`,
      `${kubectl} delete configmap settings && ${kubectl} rollout restart deployment app`,
    ],
  );
}

export function generateSequence(seed: number): Sequence {
  const draw = new Draw(seed);
  const namespace = `s${seed}`;
  const kubectl = `kubectl -n ${namespace}`;
  const application = generateApplication(draw);
  const kind = draw.one("Deployment", "Deployment", "Pod", "Pod", "Job");
  const objects = [...surroundings(draw, application), workload(draw, kind, application.spec)];
  const create = [
    `kubectl create namespace ${namespace}`,
    `until ${kubectl} get serviceaccount default >/dev/null 2>&1; do sleep 1; done`,
    `${kubectl} apply -f - <<'EOF'`,
    ...objects.flatMap((each) => ["---", JSON.stringify(each)]),
    "EOF",
  ].join("\n");
  const asked = questions(draw, namespace, kind, application);
  const rounds = [create, change(draw, kubectl, kind, application)].map((each) => ({ change: each, questions: asked }));
  return { seed, namespace, rounds };
}

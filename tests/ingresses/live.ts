/** Gives the objects to Kubernetes's API server, and lets ingress-nginx and the add-on serve them in turn. */
import { podPorts } from "../../addons/ingress/limits.ts";
import { startIngress } from "../../addons/ingress/mod.ts";
import type { KubeObject } from "../../api/meta.ts";
import * as kinds from "../../api/resources.ts";
import { KubernetesProgram } from "../../experiments/engine/kubernetes/programs.ts";
import { createDenoPlatform, loadTlsStreams, selfSigned } from "../../platform/deno/mod.ts";
import { until } from "../../platform/deno/test_wait.ts";
import type { Upstream } from "../long/upstream.ts";
import type { Answer } from "./answers.ts";
import {
  className,
  type IngressSet,
  namespace,
  protocols,
  type Question,
  servicePortOf,
  servicePorts,
} from "./generate.ts";
import { ask, backendAddress, type ProxyPorts, startBackends } from "./traffic.ts";

const controller = "sauropod.dev/ingress";
const home = { namespace: "kube-system", service: "ingress", secret: "default" };
const nginxPorts: ProxyPorts = { http: 80, https: 443 };
const startMs = 180_000;
/** V8's linear-time engine has this flag, which the add-on uses in a cluster. */
const linearTimeFlag = "l";

function create({ client }: Upstream, info: kinds.ResourceInfo, name: string, fields: object): Promise<KubeObject> {
  return client.create(info, { metadata: { name, ...info.namespaced ? { namespace } : {} }, ...fields });
}

async function tlsSecret(host: string): Promise<object> {
  const { cert, key } = await selfSigned(host, 30);
  return { type: "kubernetes.io/tls", stringData: { "tls.crt": cert, "tls.key": key } };
}

/** Starts the backends, and creates the objects that all configurations share. */
export async function prepare(upstream: Upstream): Promise<void> {
  startBackends(await selfSigned("backend.example", 30));
  await create(upstream, kinds.ingressClasses, className, { spec: { controller } });
  for (const name of [...protocols, "empty", "canary", "last"]) {
    const ports = servicePorts.map((index) => servicePortOf(name, index));
    await create(upstream, kinds.services, name, { spec: { clusterIP: "None", ports } });
    if (name === "empty") continue;
    await create(upstream, kinds.endpointSlices, name, {
      metadata: { name: `${name}-1`, namespace, labels: { "kubernetes.io/service-name": name } },
      addressType: "IPv4",
      ports: ports.map(({ name, targetPort }) => ({ name, port: targetPort })),
      endpoints: [{ addresses: [backendAddress], conditions: { ready: true } }],
    });
  }
  await create(upstream, kinds.secrets, "passwords", { stringData: { auth: "nobody:*" } });
  const metadata = { name: home.secret, namespace: home.namespace };
  await create(upstream, kinds.secrets, home.secret, { metadata, ...await tlsSecret("default.example") });
  // ingress-nginx does not start without its own Pod.
  await create(upstream, kinds.serviceAccounts, "default", {});
  await create(upstream, kinds.pods, "nginx", { spec: { containers: [{ name: "nginx", image: "nginx" }] } });
  await create(upstream, kinds.configMaps, "headers", { data: { "X-Rule": "$ingress_name,$location_path" } });
  await create(upstream, kinds.configMaps, "nginx", {
    data: { "worker-processes": "1", "disable-access-log": "true", "add-headers": `${namespace}/headers` },
  });
}

export async function askBoth(
  upstream: Upstream,
  nginx: string,
  sets: readonly IngressSet[],
): Promise<{ theirs: Answer[]; ours: Answer[] }> {
  await using created = new AsyncDisposableStack();
  async function add(info: kinds.ResourceInfo, name: string, fields: object): Promise<void> {
    await create(upstream, info, name, fields);
    created.defer(async () => void await upstream.client.delete(info, name, namespace));
  }
  for (const [name, host] of sets.flatMap(({ secrets }) => Object.entries(secrets))) {
    await add(kinds.secrets, name, await tlsSecret(host));
  }
  for (let age = 0; sets.some(({ ingresses }) => ingresses.length > age); age++) {
    // Creation times have whole seconds.
    const second = Math.floor(Date.now() / 1000);
    await until(() => Math.floor(Date.now() / 1000) > second);
    for (const each of sets.flatMap(({ ingresses }) => ingresses[age] ?? [])) {
      await add(kinds.ingresses, each.metadata?.name ?? "", each);
    }
  }
  return { theirs: await askNginx(upstream, nginx, sets), ours: await askAddOn(upstream, sets) };
}

async function askAll(ports: ProxyPorts, sets: readonly IngressSet[]): Promise<Answer[]> {
  const answers: Answer[] = [];
  for (const { questions } of sets) answers.push(...await ask(ports, questions));
  return answers;
}

async function askNginx(upstream: Upstream, nginx: string, sets: readonly IngressSet[]): Promise<Answer[]> {
  await using program = new KubernetesProgram("env", [
    ...["POD_NAME=nginx", `POD_NAMESPACE=${namespace}`, nginx, `--kubeconfig=${upstream.kubeconfig}`],
    ...[`--controller-class=${controller}`, `--configmap=${namespace}/nginx`, "--healthz-port=10255"],
    ...["--update-status=false", "--disable-leader-election", "--profiling=false", "--sync-rate-limit=2"],
  ], "/");
  const waitFor = (ports: ProxyPorts, question: Omit<Question, "bodyBytes">, status: string) =>
    until(async () => {
      if (program.hasEnded || /\[emerg\]|init_by_lua/.test(program.stderrTail)) {
        throw new Error(`ingress-nginx does not start: ${program.stderrTail}`);
      }
      return (await ask(ports, [{ ...question, bodyBytes: 0 }]))[0]?.status === status;
    }, { description: () => `ingress-nginx: ${program.stderrTail}`, timeoutMs: startMs, intervalMs: 500 });
  await waitFor({ http: 10_255, https: 0 }, { scheme: "http", authority: "localhost", target: "/healthz" }, "200");
  // ingress-nginx is healthy before it has read all Ingresses. It has their backends and certificates once it has
  // those of one that is created now.
  const host = "last.example";
  const paths = [{ path: "/", pathType: "Prefix", backend: { service: { name: "last", port: { number: 80 } } } }];
  const spec = { ingressClassName: className, tls: [{ hosts: [host] }], rules: [{ host, http: { paths } }] };
  await create(upstream, kinds.ingresses, "last", { spec });
  await waitFor(nginxPorts, { scheme: "https", authority: host, target: "/" }, "200");
  await waitFor(nginxPorts, { scheme: "http", authority: host, target: "/" }, "308");
  const answers = await askAll(nginxPorts, sets);
  await upstream.client.delete(kinds.ingresses, "last", namespace);
  return answers;
}

async function askAddOn({ client }: Upstream, sets: readonly IngressSet[]): Promise<Answer[]> {
  const addOn = startIngress({ host: "127.0.0.1", home, identity: "ingress", skipsSimulated: true }, {
    ...createDenoPlatform({ component: "ingress", logLevel: "error" }),
    client,
    tls: await loadTlsStreams(),
    compile: (expression) => new RegExp(expression, linearTimeFlag),
  });
  try {
    await addOn.ready;
    return await askAll(podPorts, sets);
  } finally {
    await addOn.stop();
  }
}

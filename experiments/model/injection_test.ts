import assert from "node:assert/strict";
import type { Container, Pod, PodSpec } from "../../api/gen/types.ts";
import { asRecord, setPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { allContainers } from "../../api/pods.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { requestsOf } from "./amounts.ts";
import { injectedInto, withInjected, withLaterInjection } from "./injection.ts";

const template = { spec: requesting(1) };
const logs = { name: "logs", hostPath: { path: "/logs" } };

function sidecar(name: string, cpu = 1): Container {
  return { name, image: name, resources: { requests: { cpu: `${cpu}` } } };
}

/** Returns a pod of `web` on n0 that was created in that second. */
function podAt(second: number, ...sidecars: Container[]): Pod {
  const [pod = {}] = podsOf("Deployment", "web", ["n0"], { containers: [...template.spec.containers, ...sidecars] });
  const creationTimestamp = `2020-01-01T00:00:0${second}Z`;
  return { ...pod, metadata: { ...pod.metadata, name: `web-${second}`, creationTimestamp } };
}

function web(annotations: Record<string, string> = {}): KubeObject {
  const object = workload("Deployment", "web", 2, template.spec);
  setPath(asRecord(object), ["spec", "template", "metadata", "annotations"], annotations);
  return object;
}

function sizesOf(pod: Readonly<Pod> | undefined): string {
  return allContainers(pod?.spec).map(({ name, resources }) => `${name}=${resources?.requests?.["cpu"]}`).join(" ");
}

Deno.test("injectedInto() takes the newest pod that has more than its template", () => {
  const pods = [podAt(1, sidecar("proxy", 3)), podAt(2, sidecar("proxy", 2)), podAt(3)];
  assert.equal(sizesOf(injectedInto(pods, template)), "proxy=2");
  assert.equal(sizesOf(injectedInto(pods.toReversed(), template)), "proxy=2");
  assert.equal(sizesOf(injectedInto([...pods, podAt(2, sidecar("proxy", 4))], template)), "proxy=4");
  assert.equal(injectedInto([podAt(3)], template), undefined);
  assert.equal(injectedInto(pods, undefined), undefined);
});

Deno.test("injectedInto() ignores the containers that another revision lacks", () => {
  const old = podAt(1, sidecar("removed"));
  setPath(asRecord(old), ["metadata", "labels", "controller-revision-hash"], "old");
  assert.equal(injectedInto([old, podAt(2)], template), undefined);
  assert.equal(injectedInto([old, podAt(0)], template), undefined);
});

Deno.test("an outdated pod's hostPath volume counts as injected only if an injected container mounts it", () => {
  const volumesOf = (...sidecars: Container[]) =>
    injectedInto([{ spec: { containers: sidecars, volumes: [logs] } }], template, { mayBeOutdated: true })?.spec
      ?.volumes;
  assert.deepEqual(volumesOf(sidecar("agent")), []);
  assert.deepEqual(volumesOf({ ...sidecar("agent"), volumeMounts: [{ name: "logs", mountPath: "/logs" }] }), [logs]);
});

Deno.test("injectedInto() keeps hostPath volumes, and the priority class by which a quota may be scoped", () => {
  const pod = { spec: requesting(1, { priorityClassName: "high", volumes: [logs, { name: "tmp", emptyDir: {} }] }) };
  const { volumes, priorityClassName } = injectedInto([pod], template)?.spec ?? {};
  assert.deepEqual([volumes, priorityClassName], [[logs], "high"]);
  assert.equal(injectedInto([pod], pod), undefined);
});

Deno.test("withInjected() adds no container that the successor has in either list", () => {
  const next = { spec: { containers: [sidecar("a")], initContainers: [sidecar("moved")] } };
  const running = { spec: { containers: ["a", "moved", "proxy"].map((name) => sidecar(name, 2)) } };
  assert.deepEqual(withInjected(next, running).spec, { ...next.spec, containers: [sidecar("a"), sidecar("proxy", 2)] });
});

Deno.test("withLaterInjection() takes a newer pod's containers in place of the old pod's", () => {
  const pod = podAt(1, sidecar("proxy", 2));
  const after = (...all: Container[]) => withLaterInjection(pod, injectedInto([podAt(2, ...all)], template), template);
  assert.equal(after({ ...sidecar("proxy", 2), args: ["web-2"] }), pod);
  assert.equal(after(), pod);
  assert.match(sizesOf(after(sidecar("proxy", 1))), /^\S+ proxy=1$/);
  assert.match(sizesOf(after(sidecar("agent"))), /^\S+ agent=1$/);
  const securityContext = { privileged: true };
  assert.deepEqual(
    after({ ...sidecar("proxy", 2), securityContext }).spec?.containers[1]?.securityContext,
    securityContext,
  );
});

Deno.test("a native sidecar adds to an init container unless the running pod starts it later", () => {
  const proxy = { ...sidecar("proxy", 2), restartPolicy: "Always" };
  const withInit = (...initContainers: Container[]) => ({ spec: requesting(1, { initContainers }) });
  const next = withInit(sidecar("migrate", 5));
  const cpuAfter = (running: Pod) => requestsOf(withInjected(next, injectedInto([running], next) ?? {}))["cpu"];
  const migrate = sidecar("migrate");
  assert.equal(requestsOf(withInjected(withInit(proxy), withInit(sidecar("setup", 3))))["cpu"], 5000);
  assert.deepEqual([withInit(proxy), withInit(proxy, migrate), withInit(migrate, proxy)].map(cpuAfter), [
    7000,
    7000,
    5000,
  ]);
});

async function verdictOnDrain(...objects: KubeObject[]): Promise<string> {
  return answerIn(await benchOn([node("n0"), node("n1"), ...objects], () => ({ withoutNodes: ["n0"] }))).verdict;
}

Deno.test("a replacement gets the larger sidecar of a newer pod", async () => {
  const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { "requests.cpu": "5" } } });
  const newer = (cpu: number) => {
    const pod = podAt(2, sidecar("proxy", cpu));
    setPath(asRecord(pod), ["spec", "nodeName"], "n1");
    return pod;
  };
  assert.equal(await verdictOnDrain(web(), podAt(1, sidecar("proxy")), newer(1), quota), "fits");
  assert.equal(await verdictOnDrain(web(), podAt(1, sidecar("proxy")), newer(2), quota), "does not fit");
});

Deno.test("Pod Security refuses the replacement of a pod with an injected hostPath volume", async () => {
  const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
  const namespace = objectOf("v1", "Namespace", "default", { metadata: { labels } });
  const pod = podAt(1);
  const { name = "", uid = "" } = pod.metadata?.ownerReferences?.[0] ?? {};
  const set = workload("ReplicaSet", name, 1, template.spec);
  set.metadata = { ...set.metadata, uid };
  assert.equal(await verdictOnDrain(namespace, set, pod), "fits");
  setPath(asRecord(pod), ["spec", "volumes"], [logs]);
  assert.equal(await verdictOnDrain(namespace, set, pod), "does not fit");
});

Deno.test("an update that resizes an injected container is unknown", async () => {
  async function verdictWith(key: string): Promise<string> {
    const dump = [node("n0"), web(), podAt(1, sidecar("istio-proxy"))];
    const add = (directory: string) => ({ add: [`${directory}/app.yaml`] });
    return answerIn(await benchOn(dump, add, { "app.yaml": [web({ [key]: "2" })] })).verdict;
  }
  assert.equal(await verdictWith("sidecar.istio.io/proxyCPU"), "unknown");
  assert.equal(await verdictWith("sidecar.istio.io/logLevel"), "fits");
  assert.equal(await verdictWith("mesh.example/proxy-cpu-ratio"), "unknown");
  assert.equal(await verdictWith("dapr.io/sidecar-cpu-request"), "unknown");
  assert.equal(await verdictWith("vault.hashicorp.com/agent-inject-secret-memcached"), "fits");
});

Deno.test("an opt-out is unknown, whether or not the injected containers fit", async () => {
  async function verdictWith(cpu: string, annotations: Record<string, string>): Promise<string> {
    const quota = objectOf("v1", "ResourceQuota", "q", { spec: { hard: { "requests.cpu": cpu } } });
    const dump = [node("n0"), web(), podAt(1, sidecar("vault-env")), quota];
    const add = (directory: string) => ({ add: [`${directory}/app.yaml`] });
    return answerIn(await benchOn(dump, add, { "app.yaml": [web(annotations)] })).verdict;
  }
  // The container may be from another injector, although it is named after the key's domain.
  for (const key of ["mesh.example/inject", "vault.hashicorp.com/agent-inject"]) {
    const optOut = { [key]: "false" };
    assert.deepEqual([await verdictWith("3", optOut), await verdictWith("9", optOut)], ["unknown", "unknown"], key);
  }
  assert.equal(await verdictWith("3", { "vault.hashicorp.com/rewrite": "false" }), "does not fit");
});

Deno.test("an opt-out is unknown if only a volume was injected", async () => {
  const pod = podAt(1);
  setPath(asRecord(pod), ["spec", "volumes"], [logs]);
  const add = (directory: string) => ({ add: [`${directory}/app.yaml`] });
  const manifests = { "app.yaml": [web({ "logs.example/inject": "false" })] };
  assert.equal(answerIn(await benchOn([node("n0"), web(), pod], add, manifests)).verdict, "unknown");
});

Deno.test("an update is unknown while only some revisions have a further container", async () => {
  async function verdictWith(...sidecars: Container[]): Promise<string> {
    const old = podAt(1, ...sidecars);
    setPath(asRecord(old), ["metadata", "labels", "controller-revision-hash"], "old");
    const dump = [node("n0"), web(), old, podAt(2, sidecar("proxy"))];
    const add = (directory: string) => ({ add: [`${directory}/app.yaml`] });
    return answerIn(await benchOn(dump, add, { "app.yaml": [web({ a: "b" })] })).verdict;
  }
  assert.deepEqual([await verdictWith(), await verdictWith(sidecar("proxy"))], ["unknown", "fits"]);
});

Deno.test("an update is unknown if it turns an injector on, or keeps a size that no pod shows yet", async () => {
  async function verdictOn(before: KubeObject, after: KubeObject, ...sidecars: Container[]): Promise<string> {
    const add = (directory: string) => ({ add: [`${directory}/app.yaml`] });
    return answerIn(await benchOn([node("n0"), before, podAt(1, ...sidecars)], add, { "app.yaml": [after] })).verdict;
  }
  assert.equal(await verdictOn(web(), web({ "mesh.example/inject": "true" })), "unknown");
  assert.equal(await verdictOn(web({ "mesh.example/inject": "false" }), web()), "unknown");
  assert.equal(await verdictOn(web({ "mesh.example/inject": "true" }), web()), "fits");
  assert.equal(await verdictOn(web(), web({ "mesh.example/inject": "off" })), "fits");
  assert.equal(await verdictOn(web(), web({ "mesh.example/inject": "true" }), sidecar("mesh")), "fits");
  const sized = web({ "mesh.example/proxyCPU": "2" });
  assert.equal(await verdictOn(sized, sized, sidecar("mesh")), "unknown");
  assert.equal(await verdictOn(sized, sized), "fits");
});

Deno.test("a drain says that it copies a sidecar, and is unknown if the template has resized that since", async () => {
  const pod = podAt(1, sidecar("mesh"));
  const { summary } = answerIn(await benchOn([node("n0"), node("n1"), web(), pod], () => ({ withoutNodes: ["n0"] })));
  assert.match(summary, /^(?!.*new setting).*No webhook is called.*deployment\/web/);
  assert.equal(await verdictOnDrain(web({ "mesh.example/proxyCPU": "2" }), pod), "unknown");
  assert.equal(await verdictOnDrain(web({ "mesh.example/proxyCPU": "2" }), podAt(1, sidecar("mesh", 99))), "unknown");
});

Deno.test("an update is unknown if a webhook has restricted where the running pods go", async () => {
  async function verdictWith(fields: Partial<PodSpec>, stated: Partial<PodSpec> = {}): Promise<string> {
    const pods = podsOf("Deployment", "web", ["n0"], requesting(1, fields));
    const add = (directory: string) => ({ add: [`${directory}/app.yaml`] });
    const manifests = { "app.yaml": [workload("Deployment", "web", 2, requesting(1, stated))] };
    return answerIn(await benchOn([node("n0"), web(), ...pods], add, manifests)).verdict;
  }
  const pinned = { nodeSelector: { "kubernetes.io/hostname": "n0" } };
  assert.equal(await verdictWith({}), "fits");
  assert.equal(await verdictWith(pinned), "unknown");
  assert.equal(await verdictWith({ priorityClassName: "high" }), "unknown");
  const matchExpressions = [{ key: "kubernetes.io/hostname", operator: "In" as const, values: ["n0"] }];
  const nodeAffinity = {
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
  };
  assert.equal(await verdictWith({ affinity: { nodeAffinity } }, { affinity: {} }), "unknown");
});

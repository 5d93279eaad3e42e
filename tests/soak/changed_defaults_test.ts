/**
 * Kubernetes runs two pods in each of many namespaces, some with an injected container, node selector or
 * PriorityClass. The LimitRanges, the quota, the injector or the Pod Security level are then changed. From the dump,
 * the survey judges a scale-up or `bench` an update, and must not pass one that Kubernetes then cannot finish.
 */
import assert from "node:assert/strict";
import type { Deployment, ReplicaSet } from "../../api/gen/types.ts";
import { asRecord, getPath, setPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import * as resources from "../../api/resources.ts";
import { Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import { hostLabel } from "../../experiments/objects/shapes.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { objectOf, workload } from "../kit/objects.ts";
import { type Choose, chooser } from "../kit/random.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { verdictOnManifests } from "../long/capacity/added_verdict.ts";
import { nodeForPods } from "../long/capacity/random_cluster.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { upstreamPrograms } from "../long/upstream.ts";
import { surveyOf } from "../sim/survey/manifests.ts";

const seeds = seedsOfVariable("SURVEY_DEFAULTS", 40, numberVariable("SURVEY_SEED", 1));
const units = { cpu: "00m", memory: "00Mi" };
const maximum = 4;

/** @param more further fields of the pod's spec */
function proxyWith(resources: string, more = ""): object {
  const expression =
    `Object{spec: Object.spec{${more} containers: [Object.spec.containers{name: "proxy", image: "proxy",
    resources: Object.spec.containers.resources{${resources}}}]}}`;
  return { patchType: "ApplyConfiguration", applyConfiguration: { expression } };
}

/** @param index its place among the init containers, or "-" for the last */
function nativeProxyAt(index: string): object {
  const expression = `[JSONPatch{op: "add", path: "/spec/initContainers/${index}",
    value: Object.spec.initContainers{name: "proxy", image: "proxy", restartPolicy: "Always",
      resources: Object.spec.initContainers.resources{requests: {"memory": "200Mi"}}}}]`;
  return { patchType: "JSONPatch", jsonPatch: { expression } };
}

function specField(name: string, value: string): object {
  return {
    patchType: "JSONPatch",
    jsonPatch: { expression: `[JSONPatch{op: "add", path: "/spec/${name}", value: ${value}}]` },
  };
}

/** The mutation of a namespace's pods, by the value of its label `inject`. */
const injections = {
  plain: proxyWith('requests: {"memory": "200Mi"}'),
  large: proxyWith('requests: {"cpu": "400m", "memory": "400Mi"}, limits: {"cpu": "400m", "memory": "400Mi"}'),
  small: proxyWith('requests: {"cpu": "50m", "memory": "50Mi"}'),
  first: nativeProxyAt("0"),
  last: nativeProxyAt("-"),
  pinning: specField("nodeSelector", `{"${hostLabel}": request.namespace}`),
  ranking: specField("priorityClassName", '"ranked"'),
  mounting: proxyWith(
    'requests: {"memory": "200Mi"}',
    'volumes: [Object.spec.volumes{name: "logs", hostPath: Object.spec.volumes.hostPath{path: "/logs"}}],',
  ),
};

/** These policies stand in for a webhook. */
const injectors = Object.entries(injections).flatMap(([name, mutation]) => [
  objectOf("admissionregistration.k8s.io/v1beta1", "MutatingAdmissionPolicy", name, {
    spec: {
      matchConstraints: {
        namespaceSelector: { matchLabels: { inject: name } },
        resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
      },
      reinvocationPolicy: "Never",
      mutations: [mutation],
    },
  }),
  objectOf("admissionregistration.k8s.io/v1beta1", "MutatingAdmissionPolicyBinding", name, {
    spec: { policyName: name },
  }),
]);

/** The default request and limit of one resource, in its units. */
type Defaults = readonly [request: number | undefined, limit: number | undefined];
type DefaultsByResource = Readonly<Record<keyof typeof units, Defaults>>;

interface Case {
  readonly namespace: string;
  readonly first: readonly KubeObject[];
  readonly deployment: KubeObject;
  /** The Deployment with another image, if the case is an update and not a scale-up. */
  readonly update: KubeObject | undefined;
  readonly injection: "none" | "plain" | "first" | "last" | "mounting" | "pinning" | "ranking";
  /** The number of pods that fit the namespace's own node, to which an injector may pin them. */
  readonly ownRoom: number;
  /** The injection that takes its place, which only one of the two pods then shows. */
  readonly laterInjection: "large" | "small" | undefined;
  /** Whether the namespace later forbids the injected hostPath volume. */
  readonly isEnforced: boolean;
  readonly later: readonly KubeObject[];
  /** Whether a default has shrunk or is gone. The survey then keeps the old amounts, which may exceed a quota. */
  readonly hasShrunk: boolean;
  /** Whether the dump has another namespace's LimitRange, and so shows that it lists them. */
  readonly isListed: boolean;
  readonly hasReplicaSets: boolean;
}

const none: Defaults = [undefined, undefined];

function defaultsOf(choose: Choose): Defaults {
  return choose<Defaults>(none, [1, undefined], [2, undefined], [1, 1], [1, 2], [2, 2], [1, 4]);
}

function caseOf(seed: number): Case {
  const choose = chooser(seed);
  const namespace = `case-${seed}`;
  const metadata = { namespace };
  const names = ["cpu", "memory"] as const;
  const amountsOf = (all: DefaultsByResource, index: 0 | 1, own: readonly (keyof typeof units)[] = names) =>
    Object.fromEntries(own.flatMap((name) => all[name][index] ? [[name, `${all[name][index]}${units[name]}`]] : []));
  // With a LimitRange for each resource, a pod's annotation lists only what the last one has set.
  const groups = choose<(keyof typeof units)[][]>([[...names]], [[...names]], names.map((name) => [name]));
  const rangesOf = (all: DefaultsByResource) =>
    groups.filter((own) => own.some((name) => all[name][0] !== undefined)).map((own) => {
      const limits = [{ type: "Container", defaultRequest: amountsOf(all, 0, own), default: amountsOf(all, 1, own) }];
      return objectOf("v1", "LimitRange", own.join("-"), { metadata, spec: { limits } });
    });
  const before = { cpu: defaultsOf(choose), memory: defaultsOf(choose) };
  const changed = { cpu: choose(before.cpu, defaultsOf(choose)), memory: choose(before.memory, defaultsOf(choose)) };
  const after = choose(changed, changed, changed, { cpu: none, memory: none });
  // The injected container's request must be within the first default limit.
  const isInjected = choose(false, true) && before.memory[1] !== 1;
  // Beside an injected container, only that one takes defaults. A stated request is never above the first default
  // limit, so that the first pods start.
  const statedOf = ([, limit = 3]: Defaults): Defaults =>
    isInjected ? [undefined, 1] : choose<Defaults>(none, none, [limit, undefined], [undefined, 2]);
  const containers = choose(["a"], ["a"], ["a", "b"]).map((name) => {
    const stated = { cpu: statedOf(before.cpu), memory: statedOf(before.memory) };
    return { name, image: "app", resources: { requests: amountsOf(stated, 0), limits: amountsOf(stated, 1) } };
  });
  const limited = choose(...names);
  const hard = { [`${choose("requests", "limits")}.${limited}`]: `${choose(6, 10, 14, 99, 99)}${units[limited]}` };
  // A pod that loses all its defaults may move from one of these scopes to the other.
  const scoped = { hard: { pods: `${choose(1, 2, 3, 9)}` }, scopes: [choose("BestEffort", "NotBestEffort")] };
  const anyQuota = choose<object>({ hard }, { hard }, { hard }, scoped);
  const updated = containers.map((each) => ({ ...each, image: "app:2" }));
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  const injection = isInjected
    ? choose<Case["injection"]>("plain", "plain", "plain", "first", "last", "mounting")
    : choose<Case["injection"]>("none", "none", "none", "none", "pinning", "ranking");
  const matchExpressions = [{ scopeName: "PriorityClass", operator: "In", values: ["ranked"] }];
  const spec = injection === "ranking" ? { hard: scoped.hard, scopeSelector: { matchExpressions } } : anyQuota;
  // The other pods must stay off the nodes of the pinned ones.
  const placement = injection === "pinning" ? {} : { nodeSelector: { [hostLabel]: "n0" } };
  const migration = (memory: string) =>
    injection === "first" || injection === "last"
      ? [{ name: "migrate", image: "app", resources: { limits: { cpu: "100m", memory } } }]
      : [];
  const initContainers = migration("500Mi");
  const update = workload("Deployment", `${namespace}/web`, 2, { ...placement, containers: updated, initContainers });
  // This turns off another injector than the one at work here.
  const annotations = choose({}, {}, { "linkerd.io/inject": "disabled" });
  setPath(asRecord(update), ["spec", "template", "metadata", "annotations"], annotations);
  return {
    namespace,
    first: rangesOf(before),
    deployment: workload("Deployment", `${namespace}/web`, 2, {
      ...placement,
      containers,
      initContainers: migration("100Mi"),
    }),
    update: choose(undefined, update),
    injection,
    ownRoom: choose(2, 3, 9),
    laterInjection: injection === "plain"
      ? choose<Case["laterInjection"]>(undefined, undefined, "large", "small")
      : undefined,
    isEnforced: injection === "mounting" && choose(false, true),
    later: [
      ...rangesOf(after),
      ...choose(true, true, true, false) ? [objectOf("v1", "ResourceQuota", "quota", { metadata, spec })] : [],
      objectOf("autoscaling/v2", "HorizontalPodAutoscaler", "web", {
        metadata,
        spec: { scaleTargetRef, maxReplicas: maximum },
      }),
    ],
    hasShrunk: names.some((name) => before[name].some((amount = 0, i) => (after[name][i] ?? 0) < amount)),
    isListed: choose(true, false),
    hasReplicaSets: choose(true, true, false),
  };
}

/** Returns the dump after the changes, and the namespaces whose Deployment then finished its scale-up or update. */
async function runInKubernetes(
  cases: readonly Case[],
  scratch: Scratch,
): Promise<{ dump: KubeObject[]; finished: Set<string> }> {
  await using cluster = await RealCluster.start({
    admits: true,
    apiServerFlags: [
      "--feature-gates=MutatingAdmissionPolicy=true",
      "--runtime-config=admissionregistration.k8s.io/v1beta1=true",
    ],
  });
  await cluster.kubectl(
    "create",
    "-f",
    scratch.write(JSON.stringify({ apiVersion: "v1", kind: "List", items: injectors })),
  );
  await cluster.create([
    nodeForPods("n0", 9_999),
    ...cases.filter(({ injection }) => injection === "pinning").map((each) =>
      nodeForPods(each.namespace, each.ownRoom)
    ),
    // The Priority plug-in has already set the priority 0 when a policy names this class.
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "ranked", { value: 0 }),
    ...cases.map(({ namespace, injection }) =>
      objectOf("v1", "Namespace", namespace, { metadata: { labels: { inject: injection } } })
    ),
  ]);
  await cluster.create(cases.flatMap(({ first }) => first));
  // The apiserver reads LimitRanges from a cache, which must have them before a pod is created.
  await cluster.settle();
  await until(async () => {
    const { namespace } = cases.find(({ injection }) => injection === "plain") ?? {};
    const trial = ["run", "trial", "--image=app", `--namespace=${namespace}`, "--dry-run=server", "-o=json"];
    return namespace === undefined || (await cluster.kubectl(...trial)).includes('"proxy"');
  }, { description: "the injector is in force", timeoutMs: 60_000 });
  await cluster.create(cases.map(({ deployment }) => deployment));
  const allPods = () =>
    until(async () => {
      const pods = await cluster.settle();
      return pods.length === 2 * cases.length && pods;
    }, { description: "each Deployment has two pods", timeoutMs: 180_000 });
  const podsByNamespace = Map.groupBy(await allPods(), ({ metadata }) => metadata?.namespace);
  const label = (name: string, labels: object) =>
    cluster.client.patch(resources.namespaces, { name }, "merge", { metadata: { labels } });
  for (const { namespace, laterInjection, isEnforced } of cases) {
    if (laterInjection !== undefined) await label(namespace, { inject: laterInjection });
    if (isEnforced) await label(namespace, { "pod-security.kubernetes.io/enforce": "baseline" });
  }
  // The apiserver's cache must have the labels, and creation times count whole seconds.
  await cluster.settle({ quietMs: 2_000 });
  for (const { namespace } of cases.filter(({ laterInjection }) => laterInjection !== undefined)) {
    const name = podsByNamespace.get(namespace)?.[0]?.metadata?.name ?? "";
    await cluster.kubectl("delete", "pod", name, `--namespace=${namespace}`, "--force");
  }
  await allPods();
  await cluster.kubectl("delete", "limitranges", "--all", "--all-namespaces", "--wait=false");
  await cluster.create(cases.flatMap(({ later }) => later));
  await until(
    async () =>
      !(await cluster.kubectl("get", "quota", "-A", "-o=jsonpath={range .items[*]}<{.status.used}>{end}"))
        .includes("<>"),
    { description: "each quota has its status", timeoutMs: 180_000 },
  );
  await cluster.settle();
  const dump: KubeObject[] = JSON.parse(await cluster.dump("json")).items;
  for (const { namespace, update } of cases) {
    const patch = { spec: update === undefined ? { replicas: maximum } : getPath(update, "spec") };
    await cluster.client.patch(resources.deployments, { name: "web", namespace }, "merge", patch);
  }
  // A rollout's next pod is refused until the quota's status shows that an old one is gone. The ReplicaSet controller
  // then backs off, but a write to a ReplicaSet makes it try again at once.
  const mayStick = new Set(cases.map(({ namespace }) => namespace));
  const progress = () => cluster.kubectl("get", "pods,quota", "-A", "-o=jsonpath={.items[*].metadata.resourceVersion}");
  await until(async () => {
    const before = await progress();
    const { items } = await cluster.client.list<ReplicaSet>(resources.replicaSets);
    for (const { metadata: { name = "", namespace = "", resourceVersion } = {}, spec, status } of items) {
      if (spec?.replicas === status?.replicas) continue;
      const patch = { metadata: { annotations: { retried: `${resourceVersion}` } } };
      await cluster.client.patch(resources.replicaSets, { name, namespace }, "merge", patch);
    }
    await cluster.settle({ quietMs: 5_000, mayStick });
    return await progress() === before;
  }, { description: "no rollout makes progress", timeoutMs: 600_000 });
  const { items } = await cluster.client.list<Deployment>(resources.deployments);
  const finished = items.filter(({ spec, status }) =>
    [status?.updatedReplicas, status?.readyReplicas].every((count) => count === spec?.replicas)
  );
  return { dump, finished: new Set(finished.map(({ metadata }) => metadata?.namespace ?? "")) };
}

async function verdictOn(
  { namespace, isListed, hasReplicaSets, update }: Case,
  all: readonly KubeObject[],
  scratch: Scratch,
): Promise<string> {
  const own = all.filter(({ metadata }) => [namespace, "default"].includes(metadata?.namespace ?? "default"))
    .filter(({ kind, metadata }) => kind !== "Node" || ["n0", namespace].includes(metadata?.name ?? ""))
    .filter(({ kind }) => hasReplicaSets || kind !== "ReplicaSet");
  const other = objectOf("v1", "LimitRange", "other", { metadata: { namespace: "default" }, spec: { limits: [] } });
  const dump = isListed ? [...own, other] : own;
  if (update !== undefined) {
    const verdict = await verdictOnManifests(dump, [update], scratch);
    return { "fits": "passed", "does not fit": "error", "unknown": "not judged" }[verdict];
  }
  const { findings, green } = await surveyOf([], { dump, only: ["scale"] });
  // A scale-up that lacks room is only a warning, because further nodes could help.
  if (findings.some(({ severity, cause }) => severity === "error" || cause === "cannot scale")) return "error";
  return green ? "passed" : "not judged";
}

testWith(
  [...upstreamPrograms(), "kubectl"],
  "a scale-up or an update passes after a change of LimitRanges only if Kubernetes finishes it",
  async () => {
    const cases = seeds.map(caseOf);
    using scratch = new Scratch();
    const { dump, finished } = await runInKubernetes(cases, scratch);
    const counts = new Map<string, number>();
    const wrong: string[] = [];
    for (const each of cases) {
      const verdict = await verdictOn(each, dump, scratch);
      const isFinished = finished.has(each.namespace);
      const exact = isFinished ? "passed" : "error";
      const outcome = `${each.update ? "update" : "scale-up"} ${
        isFinished ? "finished" : "refused"
      } in Kubernetes: ${verdict}`;
      // A rollout that may get stuck is unknown by design.
      const isExcused = verdict !== "passed" && each.hasShrunk || verdict === "not judged" && each.update !== undefined;
      counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
      if (verdict !== exact && !isExcused) wrong.push(`${each.namespace}: ${outcome}`);
    }
    for (const [outcome, count] of counts) console.log(`${outcome}: ${count}`);
    assert.deepEqual(wrong, [], "SURVEY_SEED=N SURVEY_DEFAULTS=1 repeats case-N");
    assert.ok(cases.length < 40 || counts.has("update finished in Kubernetes: passed"), "some update fits");
    assert.ok(cases.length < 10 || finished.size > 0 && finished.size < cases.length, "both outcomes occur");
  },
);

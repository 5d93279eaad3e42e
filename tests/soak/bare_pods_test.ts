/**
 * Kubernetes runs pods without a controller, whose manifests then change in up to two fields and are applied again.
 * From the dump, `bench` must not pass an update that the API refuses, nor refuse one that the API accepts.
 */
import assert from "node:assert/strict";
import { asRecord, clone, setPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { prng } from "../../base/prng.ts";
import { Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { hostLabel, manifestText, objectOf } from "../kit/objects.ts";
import { between, pick, sample } from "../kit/random.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { verdictOnManifests } from "../long/capacity/added_verdict.ts";
import { nodeForPods } from "../long/capacity/random_cluster.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { upstreamPrograms } from "../long/upstream.ts";

const seeds = seedsOfVariable("BARE_PODS", 60, numberVariable("BARE_PODS_SEED", 1));
const notReady = { key: "node.kubernetes.io/not-ready", operator: "Exists", effect: "NoExecute" };
const onAnyHost = { key: hostLabel, operator: "Exists" };

/** The values of a field include its default and the empty ones, which the API treats differently by the field's type. */
const valuesByField: Readonly<Record<string, readonly unknown[]>> = {
  "metadata.labels": [{}, { a: "1" }, { a: "2" }],
  "metadata.annotations": [{}, { a: "1" }, { "container.apparmor.security.beta.kubernetes.io/c": "runtime/default" }],
  "spec.activeDeadlineSeconds": [3_600, 7_200],
  "spec.affinity": [{}, { nodeAffinity: {} }, {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [onAnyHost] }] },
    },
  }],
  "spec.automountServiceAccountToken": [true, false],
  "spec.dnsConfig": [{}, { options: [] }, { options: [{ name: "ndots", value: "" }] }, {
    options: [{ name: "ndots" }],
  }],
  "spec.dnsPolicy": ["", "ClusterFirst", "Default"],
  "spec.enableServiceLinks": [true, false],
  "spec.hostIPC": [true, false],
  "spec.hostname": ["", "h"],
  "spec.imagePullSecrets": [[], [{ name: "pull" }], [{ name: "other" }]],
  "spec.initContainers": [[], [{ name: "i", image: "app" }], [{ name: "i", image: "app", restartPolicy: "Always" }]],
  "spec.nodeName": ["", "n0"],
  "spec.nodeSelector": [{}, { [hostLabel]: "n0" }],
  "spec.preemptionPolicy": ["PreemptLowerPriority", "Never"],
  "spec.priority": [0, 5],
  "spec.priorityClassName": ["", "ranked"],
  "spec.resources": [{}, { limits: { cpu: "2" } }],
  "spec.restartPolicy": ["", "Always", "Never"],
  "spec.securityContext": [{}, { runAsUser: 0 }, { runAsNonRoot: false }, { sysctls: [] }, { seLinuxOptions: {} }],
  "spec.serviceAccount": ["", "default", "puller"],
  "spec.serviceAccountName": ["", "default", "puller"],
  "spec.shareProcessNamespace": [true, false],
  "spec.terminationGracePeriodSeconds": [0, 30],
  "spec.tolerations": [
    [],
    [{ operator: "Exists" }],
    [{ key: "a", operator: "Exists" }],
    [notReady],
    [{ ...notReady, tolerationSeconds: 300 }],
    [{ ...notReady, tolerationSeconds: 10 }],
  ],
  "spec.volumes": [
    [],
    [{ name: "v" }],
    [{ name: "v", emptyDir: {} }],
    [{ name: "v", emptyDir: { sizeLimit: "1Gi" } }],
    [{ name: "v", configMap: { name: "a" } }],
    [{ name: "v", configMap: { name: "b" } }],
    [{ name: "kube-api-access-own", emptyDir: {} }],
  ],
  "container.args": [[], [""], ["a"], ["b"]],
  "container.command": [[], ["a"], ["b"]],
  "container.env": [[], [{ name: "A" }], [{ name: "A", value: "" }], [{ name: "A", value: "1" }], [{ name: "B" }]],
  "container.image": ["app:2", "app:latest"],
  "container.imagePullPolicy": ["", "Always", "IfNotPresent"],
  "container.lifecycle": [{}, { preStop: { exec: { command: ["a"] } } }, { preStop: { exec: { command: ["b"] } } }],
  "container.ports": [[], [{ containerPort: 80 }], [{ containerPort: 80, name: "web" }], [{ containerPort: 81 }]],
  "container.readinessProbe": [
    { exec: { command: ["a"] } },
    { exec: { command: ["b"] } },
    { httpGet: { port: 80, path: "/a" } },
    { httpGet: { port: 80, path: "/b" } },
    { httpGet: { port: 80, path: "/a", httpHeaders: [{ name: "A", value: "1" }] } },
    { httpGet: { port: 80, path: "/a", httpHeaders: [{ name: "A", value: "2" }] } },
  ],
  "container.resources": [
    {},
    { requests: {} },
    { requests: { cpu: "0" } },
    { requests: { cpu: "0.1" } },
    { requests: { cpu: "100m" } },
    { limits: { cpu: "200m" } },
  ],
  "container.securityContext": [{}, { capabilities: {} }, { privileged: false }],
  "container.volumeMounts": [[]],
  "container.workingDir": ["", "/a", "/b"],
};

/** The control plane sets these fields if a manifest does not, so their changes are the hardest to see in a dump. */
const filledFields = [
  "spec.imagePullSecrets",
  "spec.nodeName",
  "spec.preemptionPolicy",
  "spec.priority",
  "spec.serviceAccount",
  "spec.serviceAccountName",
  "spec.tolerations",
  "spec.volumes",
  "container.resources",
  "container.volumeMounts",
];

interface Case {
  readonly seed: number;
  readonly first: KubeObject;
  readonly second: KubeObject;
  readonly isServerSide: boolean;
  /** Whether `kubectl create` makes the pod, which leaves no record of the fields that a later manifest drops. */
  readonly isCreated: boolean;
  /** Each changed field, with its old and new value. */
  readonly changes: readonly string[];
}

function caseOf(seed: number): Case {
  const random = prng(seed);
  const all = Object.keys(valuesByField);
  // A manifest without an image is invalid input, on which `bench` gives no verdict.
  const valueOf = (field: string) =>
    pick(random, [...field === "container.image" ? [] : [undefined, null], ...valuesByField[field] ?? []]);
  const changed = sample(random, pick(random, [all, filledFields]), pick(random, [0, 1, 1, 1, 1, 2]));
  const stated = [...changed, ...sample(random, all, between(random, 0, 3))];
  const before = new Map(stated.map((field) => [field, valueOf(field)]));
  const after = new Map([...before, ...changed.map((field) => [field, valueOf(field)] as const)]);
  const namespace = pick(random, ["plain", "plain", "limited"]);
  const podOf = (values: ReadonlyMap<string, unknown>) => {
    const parts = { metadata: { namespace }, spec: {}, container: { name: "c", image: "app:1" } };
    for (const [field, value] of values) if (value !== undefined) setPath(asRecord(parts), field.split("."), value);
    const { metadata, spec, container } = clone(parts);
    return objectOf("v1", "Pod", `case-${seed}`, { metadata, spec: { ...spec, containers: [container] } });
  };
  return {
    seed,
    first: podOf(before),
    second: podOf(after),
    isServerSide: pick(random, [false, true]),
    isCreated: pick(random, [false, false, false, true]),
    changes: changed.map((field) =>
      `${field} ${JSON.stringify(before.get(field))} to ${JSON.stringify(after.get(field))}`
    ),
  };
}

async function prepare(cluster: RealCluster): Promise<void> {
  const namespaces = ["plain", "limited"];
  const limits = [{ type: "Container", defaultRequest: { cpu: "100m" }, default: { cpu: "200m" } }];
  await cluster.create(namespaces.map((name) => objectOf("v1", "Namespace", name)));
  await cluster.create([
    nodeForPods("n0", 9_999),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "ranked", { value: 5 }),
    objectOf("v1", "LimitRange", "defaults", { metadata: { namespace: "limited" }, spec: { limits } }),
    ...namespaces.map((namespace) =>
      objectOf("v1", "ServiceAccount", "puller", { metadata: { namespace }, imagePullSecrets: [{ name: "pull" }] })
    ),
  ]);
  for (const namespace of namespaces) {
    await until(async () => (await cluster.kubectl("get", "sa", `--namespace=${namespace}`)).includes("default"), {
      description: "the namespace has its ServiceAccount",
      timeoutMs: 60_000,
    });
  }
  // The apiserver reads LimitRanges from a cache, which must have them before a pod is created.
  await cluster.settle();
}

/** `bench` does not judge the conflicts between the managers of two tools, so those are forced. */
function applying(isServerSide: boolean): string[] {
  return isServerSide ? ["apply", "--server-side", "--force-conflicts"] : ["apply"];
}

/** Returns whether the API accepts the pod. */
async function send(
  cluster: RealCluster,
  pod: KubeObject,
  verb: readonly string[],
  scratch: Scratch,
): Promise<boolean> {
  try {
    await cluster.kubectl(...verb, "-f", scratch.write(manifestText([pod])));
    return true;
  } catch (error) {
    if (/is invalid|Forbidden/.test(`${error}`)) return false;
    throw error;
  }
}

testWith([...upstreamPrograms(), "kubectl"], "the update of a bare pod fits only if the API accepts it", async () => {
  using scratch = new Scratch();
  await using cluster = await RealCluster.start({ admits: true });
  await prepare(cluster);
  const cases: Case[] = [];
  for (const each of seeds.map(caseOf)) {
    if (await send(cluster, each.first, each.isCreated ? ["create"] : applying(each.isServerSide), scratch)) {
      cases.push(each);
    }
  }
  await cluster.settle();
  const dump: KubeObject[] = JSON.parse(await cluster.dump("json")).items;
  const counts = new Map<string, number>();
  const wrong: string[] = [];
  for (const { seed, second, isServerSide, changes } of cases) {
    const own = dump.filter(({ kind, metadata }) => kind !== "Pod" || metadata?.name === second.metadata?.name);
    const verdict = await verdictOnManifests(own, [second], scratch);
    const isAccepted = await send(cluster, second, applying(isServerSide), scratch);
    const outcome = `${changes.length === 0 ? "unchanged, " : ""}${isAccepted ? "accepted" : "refused"}: ${verdict}`;
    counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
    if (verdict === (isAccepted ? "does not fit" : "fits")) {
      wrong.push(`seed ${seed}, ${isServerSide ? "server" : "client"}-side: ${outcome} (${changes.join(", ")})`);
    }
  }
  for (const [outcome, count] of [...counts].sort()) console.log(`${outcome}: ${count}`);
  assert.deepEqual(wrong, [], "BARE_PODS_SEED=N BARE_PODS=1 repeats a seed");
  if (seeds.length < 60) return;
  assert.ok(counts.has("unchanged, accepted: fits"), "some unchanged pod fits");
  assert.ok(counts.has("refused: unknown"), "the API refuses some update");
});

/**
 * In each of many namespaces with a node of their own, the API may refuse some pods of a neighbour. A Helm release then
 * changes or frees the quota, or brings an object that the neighbour needs, and asks for pods of its own. Kubernetes
 * applies the release in the order that favours the neighbour, and `bench` must not pass it if it then lacks pods.
 */
import assert from "node:assert/strict";
import type { Deployment, Pod, PodSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { must } from "../../base/assert.ts";
import { resourceOfKind } from "../../experiments/bench/input/workload.ts";
import { Scratch } from "../../experiments/input/dumps/test_layouts.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { hostLabel, objectOf, requesting, workload } from "../kit/objects.ts";
import { chooser } from "../kit/random.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { verdictOnManifests } from "../long/capacity/added_verdict.ts";
import { nodeForPods } from "../long/capacity/random_cluster.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { putHelmOnPath } from "../long/capacity/real_helm.ts";
import { upstreamPrograms } from "../long/upstream.ts";

const seeds = seedsOfVariable("FREED_QUOTAS", 40, numberVariable("FREED_QUOTAS_SEED", 1));
const labels = { "app.kubernetes.io/managed-by": "Helm", "app.kubernetes.io/instance": "shop" };

interface Case {
  readonly namespace: string;
  readonly description: string;
  readonly node: KubeObject;
  /** The objects of the installed release. */
  readonly installed: readonly KubeObject[];
  readonly neighbour: KubeObject;
  /** These are patched just before the dump, which may then show a neighbour that is still backing off. */
  readonly edits: readonly KubeObject[];
  /** The neighbour's next version, if the dump is taken while its old pods terminate. */
  readonly recreated: KubeObject | undefined;
  /** The objects of the new release, apart from `app`. */
  readonly others: readonly KubeObject[];
  /** The workload that needs new pods. The other kinds have the same field for the template. */
  readonly app: Deployment;
  readonly replicas: number;
}

function neighbourOf(kind: string, namespace: string, count: number, spec: PodSpec): KubeObject {
  if (kind === "ReplicationController") {
    const template = { metadata: { labels: { app: "neighbour" } }, spec };
    return objectOf("v1", kind, "neighbour", { metadata: { namespace }, spec: { replicas: count, template } });
  }
  if (kind !== "Job") return workload(kind, `${namespace}/neighbour`, count, spec);
  const template = { spec: { ...spec, restartPolicy: "Never" } };
  return objectOf("batch/v1", kind, "neighbour", { metadata: { namespace }, spec: { parallelism: count, template } });
}

function caseOf(seed: number): Case {
  const choose = chooser(seed);
  const namespace = `case-${seed}`;
  const placement = { nodeSelector: { [hostLabel]: namespace } };
  const change = choose(
    "raises",
    "raises",
    "deletes",
    "deletes",
    "adds defaults",
    "shrinks",
    "keeps",
    "follows a raise",
    "meets a recreation",
    "adds an account",
    "adds a class",
  );
  // The old pod must fit beside the release, since `bench` refuses what only a terminating pod's node would hold.
  const isRecreated = change === "meets a recreation";
  const kind = isRecreated
    ? "Deployment"
    : choose("Deployment", "StatefulSet", "ReplicaSet", "ReplicationController", "Job", "DaemonSet");
  const count = kind === "DaemonSet" || isRecreated ? 1 : choose(1, 2, 4);
  // The quota refuses a pod without requests until a LimitRange gives it some.
  const size = change === "adds defaults" ? { containers: [{ name: "c", image: "app" }] } : requesting(choose(1, 2, 3));
  const needs = {
    ...change === "adds an account" && { serviceAccountName: "shared" },
    ...change === "adds a class" && { priorityClassName: namespace },
  };
  const present = choose(0, 1);
  const hard = 2 + present + (isRecreated ? choose(4, 4, 5, 20) : choose(0, 1, 2, 20));
  const strategy = { type: "Recreate", rollingUpdate: null };
  const raised = hard + choose(2, 4, 20);
  const quota = (cpu: number) => objectOf("v1", "ResourceQuota", "quota", { spec: { hard: { cpu: `${cpu}` } } });
  const limits = [{ type: "Container", defaultRequest: { cpu: "1" } }];
  const sized = (kind: string, name: string, replicas: number, cpu = 1, image = "app") => {
    const containers = requesting(cpu).containers.map((each) => ({ ...each, image }));
    return workload(kind, name, replicas, { ...placement, containers });
  };
  const inRelease = (object: KubeObject) => ({
    ...object,
    metadata: { ...object.metadata, ...object.kind !== "PriorityClass" && { namespace }, labels },
  });
  const annotations = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": namespace };
  const isRollout = present === 1 && choose(false, true);
  const appKind = isRollout ? choose("Deployment", "StatefulSet", "DaemonSet") : "Deployment";
  const replicas = isRollout ? 1 : present + choose(1, 2);
  const app = inRelease(isRollout ? sized(appKind, "app", 1, choose(1, 2), "app:2") : sized(appKind, "app", replicas));
  const room = 2 + present + (isRecreated ? 20 : choose(1, 2, 3, 20));
  return {
    namespace,
    description: `the release ${change} beside a ${kind}`,
    node: choose(nodeForPods(namespace, room), nodeForPods(namespace, 99, room)),
    installed: [quota(hard), sized("Deployment", "base", 2), ...present === 1 ? [sized(appKind, "app", 1)] : []].map(
      inRelease,
    )
      .map((each) => ({ ...each, metadata: { ...each.metadata, annotations } })),
    neighbour: neighbourOf(kind, namespace, count, { ...size, ...placement, ...needs }),
    edits: change === "follows a raise" ? [inRelease(quota(raised))] : [],
    recreated: isRecreated
      ? workload(kind, `${namespace}/neighbour`, count, requesting(4, placement), { strategy })
      : undefined,
    others: [
      ...change === "deletes" ? [] : [quota(change === "raises" || change === "follows a raise" ? raised : hard)],
      ...change === "adds defaults" ? [objectOf("v1", "LimitRange", "defaults", { spec: { limits } })] : [],
      ...change === "adds an account" ? [objectOf("v1", "ServiceAccount", "shared")] : [],
      ...change === "adds a class" ? [objectOf("scheduling.k8s.io/v1", "PriorityClass", namespace, { value: 0 })] : [],
      sized("Deployment", "base", change === "shrinks" ? 0 : 2),
    ].map(inRelease),
    app,
    replicas,
  };
}

function patch(cluster: RealCluster, { kind, metadata }: KubeObject, fields: object): Promise<KubeObject> {
  const { name = "", namespace = "" } = metadata ?? {};
  return cluster.client.patch(must(resourceOfKind(kind), "it is built in"), { name, namespace }, "merge", fields);
}

/** A controller backs off after a quota has refused its pod, but a write to its object makes it try again at once. */
async function retryUntilQuiet(cluster: RealCluster, mayStick: ReadonlySet<string>): Promise<void> {
  const progress = () => cluster.kubectl("get", "pods,quota", "-A", "-o=jsonpath={.items[*].metadata.resourceVersion}");
  await until(async () => {
    const before = await progress();
    const owners: KubeObject[] = JSON.parse(await cluster.kubectl("get", "rs,rc,sts,ds,jobs", "-A", "-o=json")).items;
    for (const each of owners) {
      await patch(cluster, each, { metadata: { annotations: { retried: each.metadata?.resourceVersion } } });
    }
    await cluster.settle({ quietMs: 5_000, mayStick });
    return await progress() === before;
  }, { description: "no controller makes progress", timeoutMs: 600_000 });
}

/** Returns the dump before the upgrades, and the pods after them. */
async function runInKubernetes(cases: readonly Case[]): Promise<{ dump: KubeObject[]; pods: readonly Pod[] }> {
  await using cluster = await RealCluster.start({ admits: true });
  const mayStick = new Set(cases.map(({ namespace }) => namespace));
  await cluster.create(cases.flatMap(({ namespace, node }) => [objectOf("v1", "Namespace", namespace), node]));
  // The first usage of a quota comes from a cache, and stays too low for minutes if that lacks a pod.
  for (const kinds of [/Set$|Deployment/, /ResourceQuota/]) {
    await cluster.create(cases.flatMap(({ installed }) => installed).filter(({ kind = "" }) => kinds.test(kind)));
    await retryUntilQuiet(cluster, mayStick);
  }
  await cluster.create(cases.map(({ neighbour }) => neighbour));
  await retryUntilQuiet(cluster, mayStick);
  for (const each of cases.flatMap(({ edits }) => edits)) await patch(cluster, each, each);
  await cluster.settle({ mayStick });
  const recreated = cases.flatMap(({ recreated }) => recreated ?? []);
  for (const each of recreated) await patch(cluster, each, each);
  const recreating = new Set(recreated.map(({ metadata }) => metadata?.namespace));
  const isOld = ({ metadata, spec }: Pod) =>
    recreating.has(metadata?.namespace) && metadata?.labels?.["app"] === "neighbour" &&
    spec?.containers[0]?.resources?.requests?.["cpu"] !== "4";
  await until(async () => (await cluster.pods()).filter(isOld).every(({ metadata }) => metadata?.deletionTimestamp), {
    description: "the old pods of those neighbours terminate",
    timeoutMs: 60_000,
  });
  const dump: KubeObject[] = JSON.parse(await cluster.dump("json")).items;
  const upgrade = async ({ installed }: Case, object: KubeObject) => {
    const exists = installed.some(({ metadata }) => metadata?.name === object.metadata?.name);
    await (exists ? patch(cluster, object, object) : cluster.create([object]));
  };
  for (const each of cases) {
    for (const object of each.others) await upgrade(each, object);
    if (each.others.some(({ kind }) => kind === "ResourceQuota")) continue;
    await cluster.kubectl("delete", "quota", "quota", `--namespace=${each.namespace}`);
  }
  await retryUntilQuiet(cluster, mayStick);
  for (const each of cases) await upgrade(each, each.app);
  await retryUntilQuiet(cluster, mayStick);
  return { dump, pods: await cluster.pods() };
}

function isRunning({ namespace, app: { spec }, replicas }: Case, pods: readonly Pod[]): boolean {
  const running = pods.filter(({ metadata, spec: own, status }) =>
    metadata?.namespace === namespace && metadata.labels?.["app"] === "app" && status?.phase === "Running" &&
    own?.containers[0]?.image === spec?.template.spec?.containers[0]?.image
  );
  return running.length === replicas;
}

testWith(
  [...upstreamPrograms(), "kubectl"],
  "a release that frees quota fits only if it gets its pods after its neighbour has taken what it can",
  async () => {
    const cases = seeds.map(caseOf);
    using scratch = new Scratch();
    using _helm = await putHelmOnPath(scratch.root);
    const { dump, pods } = await runInKubernetes(cases);
    const counts = new Map<string, number>();
    const wrong: string[] = [];
    for (const each of cases) {
      const own = dump.filter(({ kind, metadata: { name, namespace = each.namespace } = {} }) =>
        [each.namespace, "default", "kube-system"].includes(
          (kind === "Node" || kind === "Namespace" ? name : namespace) ?? "",
        )
      );
      const verdict = await verdictOnManifests(own, [...each.others, each.app], scratch, {
        releaseName: "shop",
        namespace: each.namespace,
        resetValues: true,
      });
      const runs = isRunning(each, pods);
      const outcome = `${runs ? "runs" : "lacks pods"} in Kubernetes: ${verdict}`;
      counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
      if (verdict === (runs ? "does not fit" : "fits")) {
        wrong.push(`${each.namespace}: ${outcome} (${each.description})`);
      }
    }
    for (const [outcome, count] of [...counts].sort()) console.log(`${outcome}: ${count}`);
    assert.deepEqual(wrong, [], "FREED_QUOTAS_SEED=N FREED_QUOTAS=1 repeats case-N");
    if (cases.length < 40) return;
    assert.ok(counts.has("runs in Kubernetes: fits"), "some release fits");
    assert.ok(counts.has("lacks pods in Kubernetes: unknown"), "some neighbour takes the room");
  },
);

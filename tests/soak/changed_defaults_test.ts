/**
 * Kubernetes runs two pods in each of many namespaces, whose LimitRanges and quota are then changed. The survey gets
 * the dump, and must not pass a scale-up that Kubernetes then refuses.
 */
import assert from "node:assert/strict";
import type { Deployment } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import * as resources from "../../api/resources.ts";
import { testWith } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { objectOf, workload } from "../kit/objects.ts";
import { type Choose, chooser } from "../kit/random.ts";
import { numberVariable, seedsOfVariable } from "../kit/seeds.ts";
import { nodeOf } from "../long/capacity/random_cluster.ts";
import { RealCluster } from "../long/capacity/real_cluster.ts";
import { upstreamPrograms } from "../long/upstream.ts";
import { surveyOf } from "../sim/survey/manifests.ts";

const seeds = seedsOfVariable("SURVEY_DEFAULTS", 40, numberVariable("SURVEY_SEED", 1));
const units = { cpu: "00m", memory: "00Mi" };
const maximum = 4;

/** The default request and limit of one resource, in its units. */
type Defaults = readonly [request: number | undefined, limit: number | undefined];
type DefaultsByResource = Readonly<Record<keyof typeof units, Defaults>>;

interface Case {
  readonly namespace: string;
  readonly first: readonly KubeObject[];
  readonly deployment: KubeObject;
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
  // A stated request is never above the first default limit, so that the first pods start.
  const statedOf = ([, limit = 3]: Defaults) => choose<Defaults>(none, none, [limit, undefined], [undefined, 2]);
  const containers = choose(["a"], ["a"], ["a", "b"]).map((name) => {
    const stated = { cpu: statedOf(before.cpu), memory: statedOf(before.memory) };
    return { name, image: "app", resources: { requests: amountsOf(stated, 0), limits: amountsOf(stated, 1) } };
  });
  const limited = choose(...names);
  const hard = { [`${choose("requests", "limits")}.${limited}`]: `${choose(6, 10, 14, 99, 99)}${units[limited]}` };
  // A pod that loses all its defaults may move from one of these scopes to the other.
  const scoped = { hard: { pods: `${choose(1, 2, 3, 9)}` }, scopes: [choose("BestEffort", "NotBestEffort")] };
  const spec = choose<object>({ hard }, { hard }, { hard }, scoped);
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  return {
    namespace,
    first: rangesOf(before),
    deployment: workload("Deployment", `${namespace}/web`, 2, { containers }),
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

/** Returns the dump after the changes, and the namespaces whose Deployment then reached its maximum. */
async function runInKubernetes(cases: readonly Case[]): Promise<{ dump: KubeObject[]; scaled: Set<string> }> {
  await using cluster = await RealCluster.start({ admits: true });
  const allocatable = { cpu: "9999", memory: "9999Gi", pods: "9999" };
  const node = nodeOf("n0", "general", "a");
  node.status = { ...node.status, allocatable, capacity: allocatable };
  await cluster.create([
    node,
    ...cases.map(({ namespace }) => objectOf("v1", "Namespace", namespace)),
  ]);
  await cluster.create(cases.flatMap(({ first }) => first));
  // The apiserver reads LimitRanges from a cache, which must have them before a pod is created.
  await cluster.settle();
  await cluster.create(cases.map(({ deployment }) => deployment));
  await until(async () => (await cluster.settle()).length === 2 * cases.length, {
    description: "each Deployment has two pods",
    timeoutMs: 180_000,
  });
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
  for (const { deployment } of cases) await cluster.scale(resources.deployments, deployment, maximum);
  await cluster.settle({ quietMs: 3_000 });
  const { items } = await cluster.client.list<Deployment>(resources.deployments);
  const scaled = items.filter(({ status }) => status?.replicas === maximum);
  return { dump, scaled: new Set(scaled.map(({ metadata }) => metadata?.namespace ?? "")) };
}

async function verdictOn({ namespace, isListed, hasReplicaSets }: Case, all: readonly KubeObject[]): Promise<string> {
  const own = all.filter(({ metadata }) => [namespace, "default"].includes(metadata?.namespace ?? "default"))
    .filter(({ kind }) => hasReplicaSets || kind !== "ReplicaSet");
  const other = objectOf("v1", "LimitRange", "other", { metadata: { namespace: "default" }, spec: { limits: [] } });
  const { findings, green } = await surveyOf([], { dump: isListed ? [...own, other] : own, only: ["scale"] });
  if (findings.some(({ severity }) => severity === "error")) return "error";
  return green ? "passed" : "not judged";
}

testWith(
  [...upstreamPrograms(), "kubectl"],
  "the survey passes a scale-up after a change of LimitRanges only if Kubernetes makes it",
  async () => {
    const cases = seeds.map(caseOf);
    const { dump, scaled } = await runInKubernetes(cases);
    const counts = new Map<string, number>();
    const wrong: string[] = [];
    for (const each of cases) {
      const verdict = await verdictOn(each, dump);
      const isScaled = scaled.has(each.namespace);
      const exact = isScaled ? "passed" : "error";
      const outcome = `Kubernetes ${isScaled ? "scales" : "refuses"}, survey: ${verdict}`;
      counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
      if (verdict !== exact && (verdict === "passed" || !each.hasShrunk)) wrong.push(`${each.namespace}: ${outcome}`);
    }
    for (const [outcome, count] of counts) console.log(`${outcome}: ${count}`);
    assert.deepEqual(wrong, [], "SURVEY_SEED=N SURVEY_DEFAULTS=1 repeats case-N");
    assert.ok(cases.length < 10 || scaled.size > 0 && scaled.size < cases.length, "both outcomes occur");
  },
);

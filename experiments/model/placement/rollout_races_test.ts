/** An oracle tries every order in which a few workloads can create and delete their pods, on every node. */
import assert from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload, zonedNodes } from "../../../tests/kit/objects.ts";
import { chooser } from "../../../tests/kit/random.ts";
import { seedsOfVariable } from "../../../tests/kit/seeds.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { nameOf } from "../../objects/objects.ts";
import { hostLabel } from "../../objects/shapes.ts";

const surging = { strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } };

/** Returns a running workload with a pod on each of those nodes. */
function running(kind: string, name: string, nodeNames: readonly string[], spec: PodSpec, more?: object): object[] {
  const object = { ...workload(kind, name, nodeNames.length, spec, more), status: { observedGeneration: 1 } };
  return [object, ...podsOf(kind, name, nodeNames, spec)];
}

/** An unlisted change must not hide whether the rollouts and the neighbours make the answer unknown. */
async function verdictOnAdding(cluster: readonly object[], ...manifests: object[]): Promise<string> {
  return answerIn(
    await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`], accept: ["not-modelled"] }), { "app.yaml": manifests }),
  ).verdict;
}

type Size = readonly [cpu: number, memory: number];

interface Update {
  readonly name: string;
  /** The index of each old pod's node. */
  readonly homes: readonly number[];
  /** A surge creates a pod before it deletes one, and a StatefulSet or DaemonSet deletes one first. */
  readonly strategy: "surge" | "StatefulSet" | "Recreate" | "DaemonSet" | "new DaemonSet";
  readonly before: Size;
  readonly after: Size;
}

/** The nodes of each workload's old and new pods. */
type State = readonly (readonly [old: readonly number[], created: readonly number[]])[];

function usageOf(updates: readonly Update[], state: State, place: number, resource: 0 | 1): number {
  const countOf = (all: readonly number[] = []) => all.filter((each) => each === place).length;
  return updates.reduce(
    (sum, { before, after }, i) =>
      sum + countOf(state[i]?.[0]) * before[resource] + countOf(state[i]?.[1]) * after[resource],
    0,
  );
}

function isDaemon({ strategy }: Update): boolean {
  return strategy.endsWith("DaemonSet");
}

function oldHomesOf({ strategy, homes }: Update): readonly number[] {
  return strategy === "new DaemonSet" ? [] : homes;
}

function firstStateOf(updates: readonly Update[]): State {
  return updates.map((each) => [oldHomesOf(each), []]);
}

/** @param limits the size of each node, or of the one quota */
function canStick(updates: readonly Update[], limits: readonly Size[]): boolean {
  const seen = new Set<string>();
  function leadsToStuck(state: State): boolean {
    if (seen.has(JSON.stringify(state))) return false;
    seen.add(JSON.stringify(state));
    const next = updates.flatMap((update, i): State[] => {
      const { homes: { length }, strategy } = update;
      const [old = [], created = []] = state[i] ?? [];
      const total = old.length + created.length;
      const deletes = strategy === "Recreate" || (strategy === "surge" ? total > length : total === length);
      if (deletes && old.length > 0) return old.map((_, j) => state.with(i, [old.toSpliced(j, 1), created]));
      return limits.flatMap(([cpu, memory], place) => {
        if (isDaemon(update) && [...old, ...created].includes(place)) return [];
        const grown = state.with(i, [old, [...created, place].sort()]);
        const fits = usageOf(updates, grown, place, 0) <= cpu && usageOf(updates, grown, place, 1) <= memory;
        return created.length < length && fits ? [grown] : [];
      });
    });
    if (next.length > 0) return next.some(leadsToStuck);
    return updates.some(({ homes }, i) => state[i]?.[1].length !== homes.length);
  }
  return leadsToStuck(firstStateOf(updates));
}

function specOf(size: Size, image: string): PodSpec {
  return { containers: [{ name: "c", image, resources: { requests: amountsOf(size) } }] };
}

function amountsOf([cpu, memory]: Size): Record<string, string> {
  return { cpu: `${cpu}`, memory: `${memory}Gi` };
}

async function verdictOn(updates: readonly Update[], limits: readonly Size[], isQuota: boolean): Promise<string> {
  const strategies: Record<string, object> = { surge: surging, Recreate: { strategy: { type: "Recreate" } } };
  const kindOf = (each: Update) =>
    isDaemon(each) ? "DaemonSet" : each.strategy === "StatefulSet" ? "StatefulSet" : "Deployment";
  const cluster = [
    ...limits.flatMap((limit, i) => [
      { ...node(`n${i}`), status: { allocatable: { ...amountsOf(isQuota ? [99, 99] : limit), pods: "99" } } },
      ...isQuota ? [objectOf("v1", "ResourceQuota", "q", { spec: { hard: amountsOf(limit) } })] : [],
    ]),
    ...updates.filter((each) => oldHomesOf(each).length > 0).flatMap((each) =>
      running(
        kindOf(each),
        each.name,
        oldHomesOf(each).map((i) => `n${i}`),
        specOf(each.before, "app"),
        strategies[each.strategy],
      )
    ),
  ];
  const manifests = updates.map((each) =>
    workload(kindOf(each), each.name, each.homes.length, specOf(each.after, "app:2"), strategies[each.strategy])
  );
  return await verdictOnAdding(cluster, ...manifests);
}

/** The bound for nodes is less exact, so a smaller share of the safe releases must pass there. */
const settings = [
  ["a quota", [0], 0.7, undefined],
  ["a quota", [0], 0.7, "DaemonSet"],
  ["a node", [0], 0.5, undefined],
  ["three nodes", [0, 1, 2], 0.3, undefined],
  ["three nodes", [0, 1, 2], 0.5, "DaemonSet"],
  ["three nodes", [0, 1, 2], 0.5, "new DaemonSet"],
] as const;

for (const [shared, places, passingShare, other] of settings) {
  const sharing = `share ${shared}${other === undefined ? "" : ` with a ${other}`}`;
  Deno.test(`rollouts that ${sharing} fit only if no order or placement leaves one stuck`, async () => {
    const wrong: number[] = [];
    const counts = { stuck: 0, safe: 0, passed: 0 };
    for (const seed of seedsOfVariable("ROLLOUT_SEEDS", 50)) {
      const choose = chooser(seed);
      const updates = choose(["a", "b"], ["a", "b", "c"], ["a", "b", "c", "d"]).map((name): Update => {
        const before: Size = [choose(1, 2, 3, 4), choose(1, 2)];
        const after: Size = [choose(before[0], 1, 2, 3, 4), choose(before[1], before[1], 1, 3)];
        const strategy = choose<Update["strategy"]>("surge", "surge", "StatefulSet", "Recreate");
        const length = places.length > 1 ? choose(1, 1, 2) : choose(1, 2, 3);
        return { name, homes: Array.from({ length }, () => choose<number>(...places)).sort(), strategy, before, after };
      });
      if (other !== undefined) {
        const before: Size = [choose(1, 2), 1];
        // The bound for nodes covers only a DaemonSet that grows.
        const growth = choose(1, 2);
        const after: Size = [shared === "a quota" ? choose(1, 2, 3) : before[0] + growth, 1];
        updates.splice(0, 1, { name: "other", homes: places, strategy: other, before, after });
      }
      // The first state and the last both fit.
      const ends: State[] = [
        firstStateOf(updates),
        updates.map(({ homes }) => [[], homes]),
      ];
      const limits = places.map((place): Size => {
        const mostOf = (resource: 0 | 1) => Math.max(...ends.map((each) => usageOf(updates, each, place, resource)));
        // The bound for several nodes looks at one resource at a time.
        return [mostOf(0) + choose(0, 1, 2, 3, 4), places.length > 1 ? 99 : mostOf(1) + choose(1, 2, 9, 9)];
      });
      const fits = await verdictOn(updates, limits, shared === "a quota") === "fits";
      const sticks = canStick(updates, limits);
      if (fits && sticks) wrong.push(seed);
      counts[sticks ? "stuck" : "safe"]++;
      if (fits) counts.passed++;
    }
    assert.deepEqual(wrong, [], "these seeds fit, and can get stuck");
    assert.ok(counts.stuck > 0 && counts.passed >= passingShare * counts.safe, JSON.stringify(counts));
  });
}

function cpuQuota(cpu: number, used?: number, namespace = "default"): KubeObject {
  const status = used === undefined ? {} : { status: { used: { cpu: `${used}` } } };
  return objectOf("v1", "ResourceQuota", "q", {
    metadata: { namespace },
    spec: { hard: { cpu: `${cpu}` } },
    ...status,
  });
}

/** Returns a workload as a dump has it after its controller has seen it. */
function observed(object: KubeObject, more: object = {}): KubeObject {
  const status = { observedGeneration: 1, startTime: "2026-01-01T00:00:00Z", ...more };
  return objectOf(object.apiVersion ?? "", object.kind ?? "", "", {
    ...object,
    metadata: { ...object.metadata, uid: "1" },
    status,
  });
}

Deno.test("missing pods may take the node of a growing DaemonSet, if its release raises their quota", async () => {
  const other = observed(workload("Deployment", "other", 1, requesting(3)));
  const cluster = [node("n0", { cpu: 4 }), ...running("DaemonSet", "a", ["n0"], requesting(1)), cpuQuota(1, 1), other];
  assert.equal(await verdictOnAdding(cluster, cpuQuota(20), workload("DaemonSet", "a", 1, requesting(2))), "unknown");
});

Deno.test("missing pods may come first if the manifests bring the class that they name", async () => {
  const other = observed(workload("Deployment", "team/other", 1, requesting(3, { priorityClassName: "low" })));
  const cluster = [node("n0", { cpu: 6 }), ...podsOf("Pod", "a", ["n0"], requesting(1)), other];
  for (const [name, expected] of [["low", "unknown"], ["unused", "fits"]] as const) {
    const ranking = objectOf("scheduling.k8s.io/v1", "PriorityClass", name, { value: 0 });
    const manifests = { "app.yaml": [ranking, workload("Deployment", "app", 1, requesting(2))] };
    const { verdict, summary } = answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), manifests));
    assert.equal(verdict, expected);
    assert.equal(/other workloads lack pods.*deployment\/team\/other/.test(summary), expected === "unknown");
  }
});

Deno.test("missing pods compete with a changed workload that replaces no pod", async () => {
  const other = observed(workload("Deployment", "other", 1, requesting(2)));
  const idle = observed(workload("Deployment", "app", 0, requesting(1)));
  const cluster = [node("n0"), ...podsOf("Pod", "a", ["n0"], requesting(1)), cpuQuota(3, 1), other, idle];
  assert.equal(await verdictOnAdding(cluster, workload("Deployment", "app", 1, requesting(2))), "unknown");
});

Deno.test("missing pods may take the quota that a mere scale-down frees", async () => {
  const other = observed(workload("Deployment", "other", 1, requesting(1)));
  const cluster = [node("n0"), ...running("Deployment", "a", ["n0", "n0"], requesting(1)), cpuQuota(2, 2), other];
  assert.equal(await verdictOnAdding(cluster, workload("Deployment", "a", 1, requesting(1))), "unknown");
});

Deno.test("a neighbouring DaemonSet lacks pods until its rollout has finished", async () => {
  for (const [updatedNumberScheduled, expected] of [[0, "unknown"], [1, "fits"]] as const) {
    const status = { desiredNumberScheduled: 1, updatedNumberScheduled };
    const other = observed(workload("DaemonSet", "other", 1, requesting(3)), status);
    const cluster = [node("n0"), cpuQuota(3, 1), other, ...podsOf("DaemonSet", "other", ["n0"], requesting(1))];
    assert.equal(await verdictOnAdding(cluster, workload("Deployment", "app", 1, requesting(2))), expected);
  }
});

Deno.test("a neighbour whose only pod is terminating lacks its replacement", async () => {
  const terminating = podsOf("Deployment", "other", ["n0"], requesting(1))
    .map((pod) => ({ ...pod, metadata: { ...pod.metadata, deletionTimestamp: "2026-01-01T00:00:00Z" } }));
  const other = observed(workload("Deployment", "other", 1, requesting(3)));
  const cluster = [node("n0"), cpuQuota(3, 1), other, ...terminating];
  assert.equal(await verdictOnAdding(cluster, workload("Deployment", "app", 1, requesting(2))), "unknown");
});

Deno.test("the pods that another namespace's quota refuses take no node from a rollout", async () => {
  const other = observed(workload("Deployment", "team/other", 20, requesting(1)));
  const cluster = [node("n0"), ...running("Deployment", "a", ["n0"], requesting(1)), cpuQuota(0, 0, "team"), other];
  assert.equal(await verdictOnAdding(cluster, workload("Deployment", "a", 1, requesting(2))), "fits");
});

Deno.test("a workload that gains replicas may take the node that another rollout needs", async () => {
  const cluster = (cpu: number) => [
    node("n0", { cpu }),
    ...running("Deployment", "a", ["n0"], requesting(3), surging),
    ...running("Deployment", "b", ["n0"], requesting(1), surging),
    ...running("Deployment", "c", ["n0"], requesting(1), { strategy: { type: "Recreate" } }),
  ];
  const manifests = [
    workload("Deployment", "a", 1, requesting(4), surging),
    workload("Deployment", "b", 1, requesting(2), surging),
    workload("Deployment", "c", 3, requesting(1), { strategy: { type: "Recreate" } }),
  ];
  assert.equal(await verdictOnAdding(cluster(11), ...manifests), "unknown");
  assert.equal(await verdictOnAdding(cluster(12), ...manifests), "fits");
});

Deno.test("a pod of the same size may move to the only node that another rollout can use", async () => {
  const pinned = requesting(1, { nodeSelector: { [hostLabel]: "n0" } });
  const cluster = [
    node("n0", { cpu: 4 }),
    node("n1", { cpu: 3 }),
    ...running("Deployment", "a", ["n0"], pinned),
    ...running("Deployment", "b", ["n1"], requesting(3)),
  ];
  const manifests = [
    workload("Deployment", "a", 1, pinned, surging),
    workload("Deployment", "b", 1, requesting(3), surging),
  ];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "unknown");
});

Deno.test("a rollout is doubted if it preempts a pod in only one order", async () => {
  const high = requesting(2, { priorityClassName: "high" });
  const cluster = [
    node("n0", { cpu: 6 }),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "high", { value: 9 }),
    ...running("Deployment", "a", ["n0"], { ...high, priority: 9 }),
    ...running("StatefulSet", "b", ["n0"], requesting(1)),
  ];
  const manifests = [workload("Deployment", "a", 1, high, surging), workload("StatefulSet", "b", 1, requesting(3))];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "unknown");
});

Deno.test("an old ReplicaSet that grows may take the quota that another workload's scale-down frees", async () => {
  const cluster = [
    node("n0", { cpu: 99 }),
    objectOf("v1", "ResourceQuota", "q", { spec: { hard: { cpu: "8" } } }),
    ...running("Deployment", "a", ["n0"], requesting(2)),
    ...running("Deployment", "b", ["n0", "n0", "n0"], requesting(2)),
  ];
  const manifests = [
    workload("Deployment", "a", 3, requesting(1), surging),
    workload("Deployment", "b", 1, requesting(2), { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } }),
  ];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "unknown");
});

Deno.test("a workload on other nodes takes no room from a rollout", async () => {
  const on = (name: string, cpu: number) => requesting(cpu, { nodeSelector: { [hostLabel]: name } });
  const cluster = [
    node("n0", { cpu: 2 }),
    node("n1"),
    ...running("Deployment", "a", ["n0"], on("n0", 1)),
    ...running("Deployment", "b", ["n1"], on("n1", 3)),
  ];
  const manifests = [workload("Deployment", "a", 1, on("n0", 1)), workload("Deployment", "b", 1, on("n1", 4))];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "fits");
});

Deno.test("the extra pod of a rollout may take the only gap that holds a new pod", async () => {
  const cluster = (cpu: number) => [
    node("n0", { cpu: 3 }),
    node("n1", { cpu }),
    ...running("Deployment", "web", ["n0"], requesting(1), surging),
  ];
  const spec = { template: { spec: requesting(5, { restartPolicy: "Never" }) } };
  const metadata = { annotations: { "helm.sh/hook": "post-upgrade" } };
  const others = [
    workload("Deployment", "new", 1, requesting(5)),
    objectOf("batch/v1", "Job", "task", { spec }),
    objectOf("batch/v1", "Job", "hook", { metadata, spec }),
  ];
  for (const other of others) {
    const manifests = [workload("Deployment", "web", 1, requesting(1), surging), other];
    assert.equal(await verdictOnAdding(cluster(5), ...manifests), "unknown", nameOf(other));
    assert.equal(await verdictOnAdding(cluster(6), ...manifests), "fits", nameOf(other));
  }
});

Deno.test("the pods of a new DaemonSet take room only on their own nodes", async () => {
  const web = requesting(1, { nodeSelector: { [hostLabel]: "n0" } });
  const cluster = [...zonedNodes(20), ...running("Deployment", "web", ["n0"], web)];
  const manifests = [workload("Deployment", "web", 1, web), workload("DaemonSet", "agent", 1, requesting(1))];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "fits");
});

Deno.test("a rollout may move into the room that a larger pod of a DaemonSet needs", async () => {
  const daemonPods = podsOf("DaemonSet", "agent", ["n0", "n1"], requesting(1));
  const cluster = (cpu: number) => [
    node("n0", { cpu: 5 }),
    node("n1", { cpu }),
    { ...workload("DaemonSet", "agent", 2, requesting(1)), status: { observedGeneration: 1 } },
    ...daemonPods,
    ...running("Deployment", "web", ["n0"], requesting(1)),
  ];
  const manifests = [workload("DaemonSet", "agent", 2, requesting(3)), workload("Deployment", "web", 1, requesting(1))];
  assert.equal(await verdictOnAdding(cluster(3), ...manifests), "unknown");
  assert.equal(await verdictOnAdding(cluster(4), ...manifests), "fits");
  const tooLarge = [
    node("n0", { cpu: 20 }),
    node("n1", { cpu: 3 }),
    ...running("Deployment", "web", ["n0"], requesting(4)),
  ];
  const withAgent = [workload("DaemonSet", "agent", 2, requesting(1)), workload("Deployment", "web", 1, requesting(4))];
  assert.equal(await verdictOnAdding(tooLarge, ...withAgent), "fits", "no pod of the rollout fits the small node");
  const twoAgents = [workload("DaemonSet", "other", 2, requesting(1)), ...withAgent];
  assert.equal(await verdictOnAdding(tooLarge.with(1, node("n1", { cpu: 4 })), ...twoAgents), "unknown");
});

Deno.test("another workload that waits for quota may take what a rollout frees", async () => {
  const cluster = (wanted: number) => [
    node("n0", { cpu: 99 }),
    objectOf("v1", "ResourceQuota", "q", { spec: { hard: { cpu: "6" } } }),
    ...running("StatefulSet", "db", ["n0", "n0"], requesting(2)),
    { ...workload("Deployment", "other", wanted, requesting(2)), status: { observedGeneration: 1 } },
    ...podsOf("Deployment", "other", ["n0"], requesting(2)),
  ];
  assert.equal(await verdictOnAdding(cluster(2), workload("StatefulSet", "db", 2, requesting(2))), "unknown");
  assert.equal(await verdictOnAdding(cluster(1), workload("StatefulSet", "db", 2, requesting(2))), "fits");
  const rolling = { observedGeneration: 1, replicas: 1 };
  const stalled = cluster(1).with(-2, { ...workload("Deployment", "other", 1, requesting(2)), status: rolling });
  assert.equal(await verdictOnAdding(stalled, workload("StatefulSet", "db", 2, requesting(2))), "unknown");
  const renamed = { containers: requesting(3).containers.map((each) => ({ ...each, name: "renamed" })) };
  const withOtherContainer = [
    ...cluster(1).slice(0, -2).with(1, objectOf("v1", "ResourceQuota", "q", { spec: { hard: { cpu: "7" } } })),
    { ...workload("Deployment", "other", 1, renamed), status: rolling },
    ...podsOf("Deployment", "other", ["n0"], requesting(1)),
  ];
  assert.equal(await verdictOnAdding(withOtherContainer, workload("StatefulSet", "db", 2, requesting(2))), "unknown");
  const withoutPods = cluster(2).slice(0, -1);
  assert.equal(await verdictOnAdding(withoutPods, workload("StatefulSet", "db", 2, requesting(2))), "unknown");
});

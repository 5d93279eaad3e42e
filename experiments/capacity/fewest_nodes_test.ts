import assert from "node:assert/strict";
import { apart, node, podsOf, requesting, workload, zonalClaim, zonedNodes } from "../../tests/kit/objects.ts";
import type { BenchOptions } from "../bench/setup.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { withMetadata } from "../model/helm/testing.ts";
import { hostLabel, zoneLabel } from "../objects/shapes.ts";

async function fewest(objects: readonly object[], options: BenchOptions = {}) {
  const answer = answerIn(await benchOn(objects, { fewestNodes: true, ...options }));
  const byPool = Object.fromEntries(answer.pools.map(({ name, nodes }) => [name, nodes]));
  return { ...answer, byPool, counts: [answer.fewestNodes?.nodes, answer.fewestNodes?.lowerBound.nodes] };
}

Deno.test("the fewest nodes leave room for each node's DaemonSet pod, and for what cannot be split", async () => {
  const logs = workload("DaemonSet", "logs", 0, requesting(1));
  assert.deepEqual((await fewest([...zonedNodes(12), workload("Deployment", "web", 16, requesting(2))])).counts, [
    4,
    4,
  ]);
  // A node has 7 CPUs left, which hold three such pods: 32 CPUs need 5 nodes, and 16 pods need 6.
  const { counts, workloads } = await fewest([
    ...zonedNodes(12),
    logs,
    workload("Deployment", "web", 16, requesting(2)),
  ]);
  assert.deepEqual([counts, workloads.map(({ after }) => after)], [[6, 5], [6, 16]]);
});

Deno.test("the fewest nodes keep every zone, the nodes that volumes need, and those for anti-affinity", async () => {
  assert.deepEqual((await fewest([...zonedNodes(9), workload("Deployment", "web", 1, requesting(1))])).counts, [3, 1]);
  const apartByHost = workload("Deployment", "web", 5, requesting(1, apart("web", hostLabel)));
  assert.deepEqual((await fewest([...zonedNodes(9), apartByHost])).counts, [5, 1]);
  const databases = ["x", "y", "z"].flatMap((name, i) => [
    ...zonalClaim(name, "a"),
    ...podsOf(
      "StatefulSet",
      name,
      [`n${3 * i}`],
      requesting(6, { volumes: [{ name, persistentVolumeClaim: { claimName: name } }] }),
    ),
  ]);
  assert.deepEqual((await fewest([...zonedNodes(9), ...databases])).pools[0]?.nodesByZone, { a: 3, b: 1, c: 1 });
});

Deno.test("a pool keeps the zones over which a workload must spread", async () => {
  const own = [..."abc"].map((zone) => node(`db-${zone}`, { zone, pool: "db" }));
  const labelSelector = { matchLabels: { app: "db" } };
  const topologySpreadConstraints = [{
    maxSkew: 1,
    topologyKey: zoneLabel,
    whenUnsatisfiable: "DoNotSchedule",
    labelSelector,
  }];
  const db = workload(
    "Deployment",
    "db",
    3,
    requesting(1, { nodeSelector: { "example.com/pool": "db" }, topologySpreadConstraints }),
  );
  assert.equal((await fewest([...zonedNodes(3), ...own, db])).byPool["db"], 3);
});

Deno.test("a smaller --node-shape needs more nodes than there are, each with its DaemonSet's pod", async () => {
  const names = ["n0", "n1", "n2"];
  const cluster = [
    ...zonedNodes(3),
    ...podsOf("DaemonSet", "logs", names, requesting(1)),
    ...podsOf("Deployment", "web", [...names, ...names, ...names], requesting(2)),
  ];
  const { counts, workloads, verdict } = await fewest(cluster, { nodeShape: { cpu: 4_000 } });
  assert.deepEqual([verdict, counts, workloads.map(({ after }) => after)], ["fits", [9, 6], [9, 9]]);
  const tooSmall = await fewest(cluster, { nodeShape: { cpu: 2_000 } });
  assert.equal(tooSmall.verdict, "does not fit");
  assert.match(tooSmall.workloads[1]?.reason ?? "", /Insufficient cpu/);
});

Deno.test("only the pool that a pending pod needs grows, and the control plane and other schedulers' nodes stay", async () => {
  const taints = (key: string) => ({ taints: [{ key, effect: "NoSchedule" }] });
  const training = requesting(8, {
    nodeSelector: { "example.com/pool": "gpu" },
    tolerations: [{ key: "gpu", operator: "Exists" }],
  });
  const { byPool, nodes } = await fewest([
    ...["m0", "m1", "m2"].map((name) => node(name)),
    ...["c0", "c1"].map((name) =>
      node(name, { pool: "control", spec: taints("node-role.kubernetes.io/control-plane") })
    ),
    node("g0", { pool: "gpu", spec: taints("gpu") }),
    ...podsOf("Deployment", "train", ["g0", "", ""], training),
    ...podsOf("Deployment", "other", ["m2"], requesting(1, { schedulerName: "volcano" })),
  ]);
  assert.deepEqual(byPool, { control: 2, gpu: 3, main: 1 });
  assert.equal(nodes.find(({ pool }) => pool === "main")?.name, "m2");
});

Deno.test("manifests without nodes get as many of --node-shape as they need", async () => {
  const { counts } = await fewest([workload("Deployment", "web", 100, requesting(1))], {
    nodeShape: { cpu: 8_000 },
    zones: 3,
  });
  assert.deepEqual(counts, [13, 13]);
});

Deno.test("the lower bound names the resource of the set of taints that needs the most nodes", async () => {
  const taint = { key: "cache", effect: "NoSchedule" };
  const tainted = ["t1", "t2", "t3"].map((name) => node(name, { pool: "cache", spec: { taints: [taint] } }));
  const cache = {
    containers: [{ name: "c", image: "app", resources: { requests: { memory: "30Gi" } } }],
    nodeSelector: { "example.com/pool": "cache" },
    tolerations: [taint],
  };
  for (const [webs, caches, resource] of [[3, 1, "cpu"], [1, 3, "memory"]] as const) {
    const workloads = [
      workload("Deployment", "web", webs, requesting(7)),
      workload("Deployment", "cache", caches, cache),
    ];
    const { fewestNodes } = await fewest([node("a"), node("b"), node("c"), ...tainted, ...workloads]);
    assert.deepEqual([fewestNodes?.lowerBound.nodes, fewestNodes?.lowerBound.resource], [4, resource]);
  }
});

Deno.test("the search places constrained pods first, and then the large ones", async () => {
  const nodeSelectorTerms = [{ matchExpressions: [{ key: zoneLabel, operator: "Exists" }] }];
  const os = { "kubernetes.io/os": "linux" };
  const specs = {
    a: requesting(4, { nodeSelector: os }),
    b: requesting(5),
    c: requesting(1, { nodeSelector: { ...os, [zoneLabel]: "a" } }),
    d: requesting(2, {
      affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } } },
    }),
  };
  const only = withMetadata(node("n0", { cpu: 16 }), { labels: { ...os, [zoneLabel]: "a" } });
  const pods = Object.entries(specs).flatMap(([name, spec]) => podsOf("Deployment", name, ["n0"], spec));
  const { placed } = await benchOn([only, ...pods], { fewestNodes: true });
  assert.deepEqual(placed.map(([name]) => name.at(-3)), ["d", "c", "b", "a"]);
});

Deno.test("a terminating pod needs room only if its StatefulSet recreates it", async () => {
  const ending = ["Deployment", "StatefulSet"].flatMap((kind) =>
    podsOf(kind, kind.toLowerCase(), ["n0"], requesting(1))
  ).map((pod) => withMetadata(pod, { deletionTimestamp: "2026-01-01T00:00:00Z" }));
  assert.deepEqual((await fewest([node("n0"), ...ending])).workloads.map(({ kind }) => kind), ["StatefulSet"]);
});

Deno.test("DaemonSets that together exceed a smaller node do not fit", async () => {
  const agents = ["a", "b"].flatMap((name) => podsOf("DaemonSet", name, ["n0"], requesting(3)));
  const { workloads } = await fewest([node("n0"), ...agents], { nodeShape: { cpu: 5_000 } });
  assert.deepEqual(workloads.map(({ reason }) => reason), [null, "its node n0 has too little cpu for it"]);
});

Deno.test("a zone keeps its last node although each of its pools could do without one", async () => {
  const nodes = [
    node("n0", { cpu: 16 }),
    node("n1", { zone: "b", pool: "small", cpu: 2 }),
    node("n2", { zone: "b", pool: "medium" }),
  ];
  assert.deepEqual((await fewest([...nodes, workload("Deployment", "web", 1, requesting(1))])).byPool, {
    main: 1,
    medium: 1,
    small: 0,
  });
});

Deno.test("only a required spread over zones keeps a pool in all its zones", async () => {
  const own = [..."ab"].map((zone) => node(`db-${zone}`, { zone, pool: "db" }));
  const spread = (topologyKey: string, whenUnsatisfiable: string) => ({
    topologyKey,
    whenUnsatisfiable,
    maxSkew: 1,
    labelSelector: { matchLabels: { app: "db" } },
  });
  for (const [mode, expected] of [["DoNotSchedule", 2], ["ScheduleAnyway", 1]] as const) {
    const spec = requesting(1, {
      nodeSelector: { "example.com/pool": "db" },
      topologySpreadConstraints: [spread(zoneLabel, mode), spread(hostLabel, "DoNotSchedule")],
    });
    const large = [..."ab"].map((zone) => node(zone, { zone, cpu: 16 }));
    assert.deepEqual((await fewest([...large, ...own, workload("Deployment", "db", 2, spec)])).byPool["db"], expected);
  }
});

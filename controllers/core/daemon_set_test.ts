import assert from "node:assert/strict";
import type { Pod, PodSpec, Taint, Toleration } from "../../api/gen/types.ts";
import { isPodActive } from "../../api/pods.ts";
import { formatTime } from "../../api/time.ts";
import { prng } from "../../base/prng.ts";
import { daemonPod, eligibilityOf, nodeConstraintsOf, type NodeEligibility } from "./daemon_pods.ts";
import { daemonSet, DaemonSetSimulator, node } from "./daemon_testing.ts";
import { reconcileDaemonSet } from "./daemon_set.ts";

const threeNodes = () => ["n1", "n2", "n3"].map((name) => node(name));
const podOf = (world: DaemonSetSimulator, name: string): Pod => {
  const pod = [...world.pods.values()].find((each) => each.spec?.nodeName === name);
  assert.ok(pod !== undefined, `no pod on ${name}`);
  return pod;
};

Deno.test("eligibilityOf() follows node selector, affinity, node name and taints as upstream's DaemonSet controller does", () => {
  const taint = (key: string, effect: string): Taint => ({ key, effect });
  const required = (key: string, operator: string, values: string[]) => ({
    affinity: {
      nodeAffinity: {
        requiredDuringSchedulingIgnoredDuringExecution: {
          nodeSelectorTerms: [{ matchExpressions: [{ key, operator, values }] }],
        },
      },
    },
  });
  const cases: [string, Partial<PodSpec>, ReturnType<typeof node>, NodeEligibility][] = [
    ["plain", {}, node("n"), "run"],
    ["selector holds", { nodeSelector: { disk: "ssd" } }, node("n", { labels: { disk: "ssd" } }), "run"],
    ["selector fails", { nodeSelector: { disk: "ssd" } }, node("n"), "leave"],
    ["affinity holds", required("disk", "In", ["ssd"]), node("n", { labels: { disk: "ssd" } }), "run"],
    ["affinity fails", required("disk", "NotIn", ["ssd"]), node("n", { labels: { disk: "ssd" } }), "leave"],
    ["its node", { nodeName: "n" }, node("n"), "run"],
    ["another node", { nodeName: "m" }, node("n"), "leave"],
    ["NoSchedule", {}, node("n", { taints: [taint("mine", "NoSchedule")] }), "stay"],
    ["NoExecute", {}, node("n", { taints: [taint("mine", "NoExecute")] }), "leave"],
    ["PreferNoSchedule", {}, node("n", { taints: [taint("mine", "PreferNoSchedule")] }), "run"],
    ["tolerated", { tolerations: [{ operator: "Exists" }] }, node("n", { taints: [taint("x", "NoExecute")] }), "run"],
    ...["disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"].map((
      name,
    ): [string, Partial<PodSpec>, ReturnType<typeof node>, NodeEligibility] => [
      name,
      {},
      node("n", { taints: [taint(`node.kubernetes.io/${name}`, "NoSchedule")] }),
      "run",
    ]),
    ...["not-ready", "unreachable"].map((
      name,
    ): [string, Partial<PodSpec>, ReturnType<typeof node>, NodeEligibility] => [
      name,
      {},
      node("n", { taints: [taint(`node.kubernetes.io/${name}`, "NoExecute")] }),
      "run",
    ]),
    ["not-ready NoSchedule", {}, node("n", { taints: [taint("node.kubernetes.io/not-ready", "NoSchedule")] }), "stay"],
    ["no network", {}, node("n", { taints: [taint("node.kubernetes.io/network-unavailable", "NoSchedule")] }), "stay"],
    [
      "no network, the host's used",
      { hostNetwork: true },
      node("n", { taints: [taint("node.kubernetes.io/network-unavailable", "NoSchedule")] }),
      "run",
    ],
  ];
  for (const [name, spec, on, expected] of cases) {
    const set = daemonSet({ template: { spec: { containers: [], ...spec } } });
    assert.equal(eligibilityOf(on, nodeConstraintsOf(set)), expected, name);
  }
});

Deno.test("daemonPod() pins the pod by node name, keeps preferred affinity, and makes timed tolerations permanent", () => {
  const tolerations: Toleration[] = [
    { key: "mine", operator: "Exists" },
    { key: "node.kubernetes.io/not-ready", operator: "Exists", effect: "NoExecute", tolerationSeconds: 5 },
  ];
  const preferred = [{ weight: 1, preference: { matchExpressions: [{ key: "a", operator: "Exists" }] } }];
  const set = daemonSet({
    template: {
      metadata: { labels: { app: "log" } },
      spec: {
        containers: [],
        tolerations,
        affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } },
      },
    },
  });
  set.metadata = { ...set.metadata, annotations: { "deprecated.daemonset.template.generation": "7" } };
  const { metadata, spec } = daemonPod(set, "n1", "abc");
  assert.equal(metadata?.generateName, "log-");
  assert.deepEqual(metadata?.labels, {
    app: "log",
    "controller-revision-hash": "abc",
    "pod-template-generation": "7",
  });
  assert.deepEqual(spec?.affinity?.nodeAffinity, {
    preferredDuringSchedulingIgnoredDuringExecution: preferred,
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["n1"] }] }],
    },
  });
  assert.deepEqual(
    spec?.tolerations?.map(({ key, effect, tolerationSeconds }) => `${key} ${effect} ${tolerationSeconds}`),
    [
      "mine undefined undefined",
      "node.kubernetes.io/not-ready NoExecute undefined",
      "node.kubernetes.io/unreachable NoExecute undefined",
      "node.kubernetes.io/disk-pressure NoSchedule undefined",
      "node.kubernetes.io/memory-pressure NoSchedule undefined",
      "node.kubernetes.io/pid-pressure NoSchedule undefined",
      "node.kubernetes.io/unschedulable NoSchedule undefined",
    ],
  );
});

Deno.test("reconcileDaemonSet() creates a revision, then one pod per node, as nodes are added, removed and changed", () => {
  const world = new DaemonSetSimulator(daemonSet(), threeNodes());
  const { actions } = world.reconcile();
  assert.deepEqual(actions.map((each) => each.kind), ["create", "updateStatus", "createMany"]);
  world.settle();
  assert.deepEqual(world.show(), ["n1: v1", "n2: v1", "n3: v1"]);
  assert.deepEqual(world.daemonSet.status, {
    currentNumberScheduled: 3,
    desiredNumberScheduled: 3,
    numberAvailable: 3,
    numberMisscheduled: 0,
    numberReady: 3,
    observedGeneration: 1,
    updatedNumberScheduled: 3,
  });
  world.nodes.set("n4", node("n4"));
  world.nodes.set("n1", node("n1", { taints: [{ key: "mine", effect: "NoSchedule" }] }));
  world.nodes.set("n2", node("n2", { taints: [{ key: "mine", effect: "NoExecute" }] }));
  world.reconcile();
  assert.deepEqual(world.show(), ["n1: v1", "n2: (v1)", "n3: v1", "n4: v1"]);
  world.settle();
  assert.deepEqual(world.show(), ["n1: v1", "n3: v1", "n4: v1"]);
  assert.equal(world.daemonSet.status?.numberMisscheduled, 1);
  assert.equal(world.daemonSet.status?.desiredNumberScheduled, 2);
});

Deno.test("reconcileDaemonSet() deletes pods that wait for a node that is gone", () => {
  const world = new DaemonSetSimulator(daemonSet(), threeNodes());
  world.reconcile();
  world.nodes.delete("n2");
  world.reconcile();
  assert.deepEqual(world.show(), ["n1: v1", "n3: v1"]);
});

Deno.test("reconcileDaemonSet() replaces finished pods, failed ones with growing back-off, and reports it", () => {
  const world = new DaemonSetSimulator(daemonSet(), [node("n1")]);
  world.settle();
  const waits: (number | undefined)[] = [];
  for (let i = 0; i < 4; i++) {
    world.set(podOf(world, "n1"), "Failed");
    const before = world.pods.size;
    const { requeueAfterMs } = world.reconcile();
    waits.push(requeueAfterMs);
    if (requeueAfterMs !== undefined) {
      assert.equal(world.pods.size, before);
      world.now += requeueAfterMs;
      world.reconcile();
    }
    world.reconcile();
    for (const pod of [...world.pods.values()]) world.advance(pod);
  }
  assert.deepEqual(waits, [undefined, 1_000, 2_000, 4_000]);
  assert.match(
    world.events[0] ?? "",
    /^FailedDaemonPod Found failed daemon pod d\/log-1 on node n1, will try to kill it$/,
  );
  world.set(podOf(world, "n1"), "Succeeded");
  world.reconcile();
  assert.match(world.events.at(-1) ?? "", /^SucceededDaemonPod Found succeeded daemon pod d\/log-\d on node n1, will/);
  world.settle();
  assert.deepEqual(world.show(), ["n1: v1"]);
});

Deno.test("reconcileDaemonSet() adopts and releases pods, and keeps only the oldest pod on each node", () => {
  const world = new DaemonSetSimulator(daemonSet(), threeNodes());
  world.settle();
  const first = podOf(world, "n1");
  const metadata = { ...first.metadata, name: "orphan", uid: "orphan", ownerReferences: [] };
  world.pods.set("orphan", { ...first, metadata: { ...metadata, creationTimestamp: formatTime(0) } });
  const strayed = podOf(world, "n2");
  world.pods.set(strayed.metadata?.name ?? "", { ...strayed, metadata: { ...strayed.metadata, labels: {} } });
  world.reconcile();
  assert.equal(world.pods.get("orphan")?.metadata?.ownerReferences?.[0]?.uid, "ds");
  assert.deepEqual(world.pods.get(strayed.metadata?.name ?? "")?.metadata?.ownerReferences, []);
  world.settle();
  assert.ok(world.pods.has("orphan"));
  assert.ok(!world.pods.has(first.metadata?.name ?? ""));
  assert.equal(world.pods.size, 4, "the released one and one a node");
});

Deno.test("reconcileDaemonSet() adopts a single orphaned pod instead of creating another on its node", () => {
  const world = new DaemonSetSimulator(daemonSet(), threeNodes());
  world.settle();
  const pod = podOf(world, "n1");
  world.pods.set(pod.metadata?.name ?? "", { ...pod, metadata: { ...pod.metadata, ownerReferences: [] } });
  world.settle();
  assert.deepEqual([world.pods.size, podOf(world, "n1").metadata?.ownerReferences?.[0]?.uid], [3, "ds"]);
});

Deno.test("reconcileDaemonSet() does nothing for a DaemonSet that is being deleted", () => {
  const world = new DaemonSetSimulator(daemonSet(), threeNodes());
  world.daemonSet.metadata = { ...world.daemonSet.metadata, deletionTimestamp: formatTime(world.now) };
  assert.deepEqual(world.reconcile().actions, []);
});

Deno.test("a DaemonSet with the OnDelete strategy keeps old pods until they are deleted", () => {
  const world = new DaemonSetSimulator(daemonSet({ updateStrategy: { type: "OnDelete" } }), threeNodes());
  world.settle();
  world.setImage("v2");
  world.settle();
  assert.deepEqual(world.show(), ["n1: v1", "n2: v1", "n3: v1"]);
  assert.equal(world.daemonSet.status?.updatedNumberScheduled, undefined);
  world.pods.delete(podOf(world, "n2").metadata?.name ?? "");
  world.settle();
  assert.deepEqual(world.show(), ["n1: v1", "n2: v2", "n3: v1"]);
});

Deno.test("a DaemonSet has one revision per template, renumbers a restored one, and prunes those beyond the limit", () => {
  const world = new DaemonSetSimulator(daemonSet({ revisionHistoryLimit: 2 }), threeNodes());
  const history = () =>
    [...world.revisions.values()].map(({ revision, data }) =>
      `${revision}: ${(data as { spec: { template: { spec: PodSpec } } }).spec.template.spec.containers[0]?.image}`
    ).sort();
  for (const image of ["v1", "v2", "v1", "v3"]) {
    world.setImage(image);
    world.settle();
  }
  assert.deepEqual(history(), ["2: v2", "3: v1", "4: v3"]);
  world.setImage("v4");
  world.settle();
  assert.deepEqual(history(), ["3: v1", "4: v3", "5: v4"]);
});

Deno.test("a DaemonSet rollout replaces unavailable pods immediately, and waits for a new pod that is not ready", () => {
  const world = new DaemonSetSimulator(daemonSet(), threeNodes());
  world.settle();
  world.set(podOf(world, "n2"), "Pending");
  world.setImage("v2");
  world.reconcile();
  assert.deepEqual(world.show(), ["n1: v1", "n2: (v1)", "n3: v1"]);
  for (let i = 0; i < 5; i++) {
    // All that happens but that a pod gets ready.
    for (const pod of [...world.pods.values()]) if (!isPodActive(pod) || !pod.spec?.nodeName) world.advance(pod);
    world.reconcile();
  }
  assert.deepEqual(world.show(), ["n1: v1", "n2: v2", "n3: v1"]);
});

Deno.test("DaemonSet rollouts stay within maxUnavailable or maxSurge, with one pod per node, over 120 random histories", () => {
  for (let seed = 1; seed <= 120; seed++) {
    const random = prng(seed);
    const count = 1 + random.int(8);
    const limit = [1, 2, "25%", "100%"][random.int(4)] ?? 1;
    const surging = random.int(2) === 0;
    const rollingUpdate = surging ? { maxSurge: limit, maxUnavailable: 0 } : { maxSurge: 0, maxUnavailable: limit };
    const allowed = typeof limit === "number" ? limit : Math.ceil(count * Number.parseInt(limit, 10) / 100);
    const nodes = Array.from({ length: count }, (_, i) => node(`n${i}`));
    const minReadySeconds = random.int(2) * 5;
    const world = new DaemonSetSimulator(
      daemonSet({ updateStrategy: { type: "RollingUpdate", rollingUpdate }, minReadySeconds }),
      nodes,
    );
    world.settle();
    for (let i = 0; i < 200; i++) {
      if (i === 0 || random.int(60) === 0) world.setImage(`v${seed}-${i}`);
      world.step(random);
      const what = `seed ${seed} step ${i}: ${JSON.stringify(rollingUpdate)} on ${count}: ${world.show().join(", ")}`;
      if (surging) {
        assert.ok(world.available === count, what);
        const doubled = [...world.countOn(isPodActive).values()].filter((each) => each > 1);
        assert.ok(doubled.length <= allowed && doubled.every((each) => each === 2), what);
      } else {
        assert.ok(world.available >= count - allowed, what);
        assert.ok([...world.countOn(() => true).values()].every((each) => each === 1), what);
      }
    }
    world.settle();
    assert.equal(world.daemonSet.status?.updatedNumberScheduled, count, `seed ${seed}`);
    assert.equal(world.daemonSet.status?.numberAvailable, count, `seed ${seed}`);
    assert.equal(world.pods.size, count, `seed ${seed}`);
  }
});

Deno.test("a DaemonSet converges to one pod per eligible node after random node changes, taints and failures", () => {
  for (let seed = 1; seed <= 80; seed++) {
    const random = prng(seed);
    const world = new DaemonSetSimulator(daemonSet(), threeNodes());
    for (let i = 0; i < 150; i++) {
      const name = `n${random.int(8)}`;
      const effect = ["NoSchedule", "NoExecute"][random.int(2)] ?? "";
      switch (random.int(12)) {
        case 0:
          world.nodes.set(name, node(name));
          break;
        case 1:
          world.nodes.set(name, node(name, { taints: [{ key: "mine", effect }] }));
          break;
        case 2:
          // With the node goes what is on it.
          world.nodes.delete(name);
          for (const pod of [...world.pods.values()]) {
            if (pod.spec?.nodeName === name) world.pods.delete(pod.metadata?.name ?? "");
          }
          break;
        case 3: {
          const pod = [...world.pods.values()][random.int(Math.max(1, world.pods.size))];
          if (pod?.status?.phase === "Running" && isPodActive(pod)) world.set(pod, "Failed");
          break;
        }
        case 4:
          world.setImage(`v${random.int(3)}`);
      }
      world.step(random);
    }
    world.settle();
    const placement = nodeConstraintsOf(world.daemonSet);
    const desired = [...world.nodes.values()].filter((each) => eligibilityOf(each, placement) === "run");
    const on = world.countOn(isPodActive);
    for (const { metadata } of desired) assert.equal(on.get(metadata?.name ?? ""), 1, `seed ${seed} ${metadata?.name}`);
    assert.equal(world.daemonSet.status?.numberAvailable ?? 0, desired.length, `seed ${seed}`);
    assert.equal(world.pods.size, desired.length + (world.daemonSet.status?.numberMisscheduled ?? 0), `seed ${seed}`);
  }
});

Deno.test("reconcileDaemonSet() relabels the pods of a duplicate ControllerRevision, and deletes the older duplicate", () => {
  const world = new DaemonSetSimulator(daemonSet(), threeNodes());
  world.settle();
  const [original] = world.revisions.values();
  assert.ok(original !== undefined);
  const labels = { ...original.metadata?.labels, "controller-revision-hash": "twin" };
  const metadata = { ...original.metadata, name: "log-twin", labels };
  world.revisions.set("log-twin", { ...original, metadata, revision: 2 });
  world.settle();
  assert.deepEqual([...world.revisions.keys()], ["log-twin"]);
  const hashes = [...world.pods.values()].map((pod) => pod.metadata?.labels?.["controller-revision-hash"]);
  assert.deepEqual(hashes, ["twin", "twin", "twin"]);
});

Deno.test("reconcileDaemonSet() creates and deletes at most the burst limit of pods per sync", () => {
  const nodes = Array.from({ length: 7 }, (_, i) => node(`n${i}`));
  const { actions } = reconcileDaemonSet({
    daemonSet: daemonSet(),
    nodes,
    pods: [],
    revisions: [],
    revisionNamed: () => undefined,
    failed: new Map(),
    burst: 4,
  }, 0);
  assert.deepEqual(actions.map((each) => each.kind === "createMany" ? each.objects.length : 0), [0, 0, 4]);
});

Deno.test("a DaemonSet that may surge replaces a terminating pod at once, but a failed one only after its back-off", () => {
  const updateStrategy = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  const world = new DaemonSetSimulator(daemonSet({ updateStrategy }), [node("n1")]);
  world.settle();
  const pod = podOf(world, "n1");
  const deletionTimestamp = formatTime(world.now);
  world.pods.set(pod.metadata?.name ?? "", { ...pod, metadata: { ...pod.metadata, deletionTimestamp } });
  world.reconcile();
  assert.deepEqual(world.show(), ["n1: (v1)", "n1: v1"]);
  world.settle();
  for (let failure = 0; failure < 2; failure++) {
    world.set(podOf(world, "n1"), "Failed");
    world.reconcile();
    for (const each of [...world.pods.values()]) world.advance(each);
  }
  assert.deepEqual([...world.pods.values()].map(({ status }) => status?.phase), ["Failed"]);
});

Deno.test("of a node's two daemon pods, a scheduled one is kept before an older one, in either listing order", () => {
  const cases: [string[], string][] = [[[], "new"], [["old", "new"], "new"], [["old"], "new"], [["new"], "old"]];
  for (const [scheduled, deleted] of cases) {
    for (const order of [["old", "new"], ["new", "old"]]) {
      const world = new DaemonSetSimulator(daemonSet(), [node("n1")]);
      world.settle();
      const pod = podOf(world, "n1");
      const { nodeName: _, ...spec } = pod.spec ?? assert.fail("the pod has no spec");
      world.pods.clear();
      for (const name of order) {
        const metadata = {
          ...pod.metadata,
          name,
          uid: name,
          creationTimestamp: formatTime(name === "old" ? 1000 : 2000),
        };
        world.pods.set(name, { ...pod, metadata, ...!scheduled.includes(name) && { spec } });
      }
      const removed = world.reconcile().actions.flatMap((action) => action.kind === "delete" ? action.objects : []);
      assert.deepEqual(removed.map(({ metadata }) => metadata?.name), [deleted], `scheduled: ${scheduled}`);
    }
  }
});

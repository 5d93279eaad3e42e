import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { type ClusterSpec, instancesOf } from "../../model/mod.ts";
import { specText } from "../../testing.ts";
import { type FaultVerb, planFaults } from "./kinds.ts";
import { createFaultPublisher } from "./publisher.ts";
import { namesIn } from "./queries.ts";
import { connectionConditionOf, servingProxies } from "./reachability.ts";
import { addition, describeFaults } from "./table.ts";
import type { FaultableCluster } from "./targets.ts";

function webPod(name: string, host: number, fields: Pod["spec"] = { containers: [] }): Pod {
  return {
    metadata: { name, namespace: "default", uid: `${name}-${host}`, labels: { app: "web" } },
    spec: { nodeName: "worker-1", ...fields },
    status: { phase: "Running", podIP: `10.64.1.${host}` },
  };
}

/** Returns a publisher for a cluster of three zones, whose pods and workers the test changes. Every pod is `app=web`. */
function setUp(pods: Pod[]) {
  const world = createWorld({ seed: 1 });
  const state = { pods, workers: 3, leader: "store-2", openCaches: 0, cachesOpened: 0 };
  function cluster(): FaultableCluster {
    const fields = JSON.parse(specText("demo", { controlPlanes: 3, workers: state.workers }));
    const spec: ClusterSpec = { ...fields, slice: 64, runtime: "container", zones: 3 };
    const instances = instancesOf(spec);
    return {
      spec,
      instances,
      states: async () =>
        instances.map(({ name }) => ({ name, pid: 1, state: "ready", role: name === state.leader ? "leader" : "" })),
      nodes: async (selector) => selector === "disk=ssd" ? [{ metadata: { name: "worker-3" } }] : [],
      pods: async (_, { fieldSelector }) =>
        state.pods.filter(({ metadata }) =>
          fieldSelector === undefined || fieldSelector.endsWith(`=${metadata?.name}`)
        ),
    };
  }
  const publisher = createFaultPublisher({
    save: async () => {},
    enforcer: { prepare: async () => new Set(), enforce: async () => {} },
    targets: {
      topology: cluster,
      async watchObjects() {
        state.openCaches++;
        state.cachesOpened++;
        return {
          ...cluster(),
          catchUp() {},
          announce: (pod) => state.pods.push(pod),
          [Symbol.dispose]: () => state.openCaches--,
        };
      },
    },
  }, { ...world.host("supervisor").platform, encode: () => new Uint8Array() });
  return {
    world,
    state,
    publisher,
    cluster,
    async inject(command: string, options: Record<string, unknown> = {}): Promise<void> {
      const [verb, ...targets] = command.split(" ");
      const faults = await planFaults({ verb: verb as FaultVerb, targets, options }, "user", cluster());
      await world.complete(publisher.change(addition(faults)));
    },
    heal: (target: string) => world.complete(publisher.change({ kind: "heal", owner: null, target })),
    reconcile: () => world.complete(publisher.reconcile()),
    isCut: (client: string | null, server: string) =>
      connectionConditionOf(publisher.table)(client, server)?.cut === true,
  };
}

Deno.test("a partition of a pod follows its name to the replacement, frees the old address, and says when no pod has the name", async () => {
  const { state, publisher, world, inject, reconcile, heal, isCut } = setUp([webPod("db-0", 7)]);
  await inject("partition pod/db-0");
  state.pods = [];
  await reconcile();
  assert.deepEqual(describeFaults(publisher.table), ["pod/default/db-0 (none now) <-> all others cut"]);
  await world.complete(publisher.admit(webPod("db-0", 8)));
  assert.deepEqual([isCut(null, "10.64.1.7"), isCut(null, "10.64.1.8")], [false, true]);
  await heal("pod/default/db-0");
  assert.deepEqual([publisher.table.faults, state.openCaches], [[], 0]);
});

Deno.test("a fault of a selector reaches later pods but not one that was healed by name, and ends at its first deadline", async () => {
  const { state, publisher, world, inject, reconcile, heal } = setUp([webPod("a", 2), webPod("b", 3)]);
  const { timers } = world.host("supervisor").platform;
  await inject("pause app=web", { for: 10_000 });
  await heal("pod/default/a");
  await world.complete(timers.sleep(6_000));
  state.pods = [webPod("a", 2), webPod("c", 4)];
  await reconcile();
  assert.deepEqual([...namesIn(publisher.table, "pod", "paused")], ["c-4"]);
  await world.complete(timers.sleep(4_100));
  assert.deepEqual(publisher.table.faults, []);
});

Deno.test("a node that is added to a zone without power is off, and a fault of the leader stays with the member that led", async () => {
  const { state, publisher, inject, reconcile, isCut } = setUp([]);
  await inject("kill zone=zone-b");
  await inject("partition leader store");
  const { version } = publisher.table;
  state.leader = "store-0";
  await reconcile();
  assert.equal(publisher.table.version, version, "nothing that the faults select has changed");
  state.workers = 5;
  await reconcile();
  assert.deepEqual([...namesIn(publisher.table, "node", "off")], ["worker-2", "worker-5"]);
  assert.deepEqual(Object.keys(publisher.table.powerLostAtMs), ["worker-2", "worker-5"]);
  assert.deepEqual([isCut("kubelet-worker-4", "apiserver-1"), isCut("store-2", "store-0")], [true, true]);
});

Deno.test("a fault that cannot reach one new pod says so, and still follows the others", async () => {
  const { state, publisher, inject, reconcile, isCut } = setUp([webPod("a", 2)]);
  await inject("partition app=web");
  state.pods = [webPod("b", 1, { containers: [], hostNetwork: true }), webPod("c", 3)];
  await reconcile();
  assert.match(describeFaults(publisher.table).join(), /may miss targets .* pod\/default\/b has no network of its own/);
  assert.deepEqual([isCut(null, "10.64.1.2"), isCut(null, "10.64.1.3")], [false, true]);
  state.pods.shift();
  await reconcile();
  assert.deepEqual(describeFaults(publisher.table), ["pod/default/c <-> all others cut"]);
});

Deno.test("a selector's fault outlasts a shorter fault of the pod that it moves to, and one of its words in another namespace", async () => {
  const { state, publisher, world, inject, reconcile } = setUp([webPod("b", 3)]);
  await inject("pause pod/b", { for: 5_000 });
  state.pods = [webPod("a", 2)];
  await inject("pause app=web");
  state.pods = [webPod("x", 4)];
  await inject("pause app=web", { namespace: "other" });
  for (const pods of [[], [webPod("b", 3)]]) {
    state.pods = pods;
    await reconcile();
  }
  await world.complete(world.host("supervisor").platform.timers.sleep(6_000));
  assert.deepEqual(publisher.table.faults.map(({ intent }) => intent?.options.namespace), [undefined, "other"]);
  assert.deepEqual([...namesIn(publisher.table, "pod", "paused")], ["b-3"]);
});

Deno.test("the announced addresses are forgotten when no fault selects pods, although one of nodes keeps a cache open", async () => {
  const { state, publisher, world, inject, heal, reconcile } = setUp([webPod("a", 2)]);
  await inject("pause node/disk=ssd");
  await inject("partition pod/a");
  await world.complete(publisher.admit(webPod("a", 7)));
  await heal("pod/default/a");
  await reconcile();
  assert.deepEqual([state.openCaches, state.cachesOpened], [1, 2]);
});

Deno.test("the pods of a zone that is split from the others reach only their own zone's apiserver", async () => {
  const { inject, isCut } = setUp([]);
  await inject("partition zone=zone-b zone=zone-a,zone=zone-c");
  const apiServers = ["10.64.239.10", "10.64.239.11", "10.64.239.12"];
  assert.deepEqual(apiServers.map((address) => isCut("10.64.2.5", address)), [true, false, true]);
  assert.deepEqual(apiServers.map((address) => isCut("10.64.3.5", address)), [false, true, false]);
});

Deno.test("a link that drops every packet is cut, for the components that read only the table's links", async () => {
  const { publisher, inject } = setUp([]);
  await inject("drop worker-2 apiserver", { share: 1 });
  assert.ok(publisher.table.links.length > 0 && publisher.table.links.every(({ cut }) => cut));
});

Deno.test("when the store loses its majority, a proxy that was cut off earlier does not serve its stale endpoints again", async () => {
  const { publisher, cluster, inject } = setUp([]);
  await inject("partition zone=zone-a");
  assert.deepEqual(servingProxies(publisher.table, cluster().instances), ["proxy-worker-2", "proxy-worker-3"]);
  await inject("kill zone=zone-b");
  assert.deepEqual(servingProxies(publisher.table, cluster().instances), ["proxy-worker-3"]);
});

Deno.test("a one-way partition does not replace the two-way partition of the same sides", async () => {
  const { publisher, inject } = setUp([]);
  await inject("partition worker-1 worker-2");
  await inject("partition worker-1 worker-2", { oneWay: true });
  assert.deepEqual(describeFaults(publisher.table), ["worker-1 <-> worker-2 cut", "worker-1 -> worker-2 cut"]);
});

Deno.test("the fault of a pod in another namespace can be healed by the pod's name after the pod is gone", async () => {
  const pod = webPod("b", 3);
  const { state, publisher, inject, reconcile, heal } = setUp([{
    ...pod,
    metadata: { ...pod.metadata, namespace: "other" },
  }]);
  await inject("pause pod/b", { namespace: "other" });
  state.pods = [];
  await reconcile();
  await heal("pod/other/b");
  assert.deepEqual(publisher.table.faults, []);
});

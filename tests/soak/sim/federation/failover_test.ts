import { deepStrictEqual as deepEqual, match } from "node:assert/strict";
import type { Lease, Service } from "../../../../api/gen/types.ts";
import { maintenanceLease } from "../../../../api/maintenance.ts";
import { deployments, leases, nodes, services, statefulSets } from "../../../../api/resources.ts";
import {
  clusters,
  propagationPolicies,
  resourceBindings,
  type Template,
  type WorkloadRebalancer,
  workloadRebalancers,
} from "../../../../federation/mod.ts";
import { deployment } from "../../../sim/cluster_story.ts";
import { runFederationSeed } from "../../../sim/federation/run.ts";
import { divided, FederationWorld, namespace, selecting } from "../../../sim/federation/world.ts";

Deno.test("a federation of three clusters violates no invariant under crashes and partitions, deterministically per seed", async () => {
  deepEqual(await runFederationSeed(5), await runFederationSeed(5));
});

Deno.test("a federation moves replicas off a failed member cluster, and back again, as their PropagationPolicy specifies", async (t) => {
  await using world = await FederationWorld.start({ seed: 2, members: 2 });
  const { hub, federation } = world;
  const failover = { cluster: { failbackAfterSeconds: 1 } };
  const clusterAffinities = ["member1", "member2"].map((name) => ({ affinityName: name, clusterNames: [name] }));

  await t.step(
    "an unreachable member's workloads and Service fail over, unless stateful or unplaceable",
    async () => {
      for (const [name, moveStateful] of [["db", false], ["cache", true]] as const) {
        const { metadata, spec } = deployment(name, 1);
        await hub.client.create<Template>(statefulSets, { metadata: metadata ?? {}, spec });
        await world.policy(name, {
          resourceSelectors: [selecting(statefulSets, name)],
          placement: { clusterAffinities },
          failover: { cluster: { ...failover.cluster, moveStateful, purgeMode: "Directly" } },
        });
      }
      await hub.apply([deployment("web", 2), deployment("lonely", 1)]);
      await hub.client.create<Service>(services, {
        metadata: { name: "web", namespace },
        spec: { ports: [{ port: 80 }] },
      });
      const resourceSelectors = [selecting(deployments, "web"), selecting(services, "web")];
      await world.policy("web", { resourceSelectors, placement: { clusterAffinities }, failover });
      await world.policy("lonely", {
        placement: { ...divided, clusterAffinity: { clusterNames: ["member1"] } },
        failover,
      });
      await world.settles("web", [2, null]);

      federation.cutOff(["member1"]);
      await world.settles("web", [2], deployments, ["member2"]);
      await world.settles("cache", [1], statefulSets, ["member2"]);
      await hub.until(async () => await world.find("member2", services, "web") !== undefined, { within: "1s" });
      match(await world.condition(resourceBindings, "db-statefulset", "Moving", "Stateful"), /moveStateful/);
      await world.condition(resourceBindings, "lonely-deployment", "Moving", "NoPlaceToGo");

      await world.heal();
      await world.settles("web", [2, 0]);
      await world.settles("cache", [1, 0], statefulSets);
      await world.settles("db", [1, null], statefulSets);
      await world.settles("lonely", [1, null]);
    },
  );

  await t.step("a failover completes despite a crash of the hub at any stage", async () => {
    for (const afterMs of [4_000, 5_150, 5_400]) {
      federation.cutOff(["member1"]);
      await hub.clock.advance(afterMs);
      await world.powerOff(hub);
      for (const { name } of hub.machines) await hub.chaos.restart(name);
      await world.settles("web", [2], deployments, ["member2"]);
      await world.heal();
      await world.settles("web", [2, 0]);
    }
  });

  await t.step("announced maintenance delays a failover", async () => {
    const { client } = world.member("member1");
    await client.create<Lease>(leases, { metadata: maintenanceLease, spec: { leaseDurationSeconds: 6 } });
    await hub.clock.advance("100ms");
    federation.cutOff(["member1"]);
    await hub.clock.advance("10s");
    deepEqual(await world.replicas("web"), [2, 0]);
    await world.settles("web", [2], deployments, ["member2"]);
    await world.heal();
    await world.settles("web", [2, 0]);
  });

  await t.step("a NoExecute taint evicts, and a WorkloadRebalancer brings the replicas back", async () => {
    await hub.apply(deployment("tainted", 2));
    await world.policy("tainted", { placement: divided });
    await world.settles("tainted", [1, 1]);
    await world.change(clusters, "member2", { spec: { taints: [{ key: "drain", effect: "NoExecute" }] } });
    await world.settles("tainted", [2, 0]);
    await world.change(clusters, "member2", { spec: { taints: [] } });
    await hub.clock.advance("1s");
    deepEqual(await world.replicas("tainted"), [2, 0]);
    const workloads = ["tainted", "absent"].map((name) => ({
      apiVersion: "apps/v1",
      kind: "Deployment",
      namespace,
      name,
    }));
    await hub.client.create<WorkloadRebalancer>(workloadRebalancers, {
      metadata: { name: "again" },
      spec: { workloads },
    });
    await world.settles("tainted", [1, 1]);
    const { status } = await hub.client.get<WorkloadRebalancer>(workloadRebalancers, "again");
    deepEqual(status?.observedWorkloads?.map(({ result }) => result), ["Successful", "Failed"]);
  });

  await t.step("a suspended member gets no changes until it is resumed", async () => {
    await world.change(propagationPolicies, "tainted", {
      spec: { suspension: { dispatchingOnClusters: { clusterNames: ["member2"] } } },
    });
    await world.change(deployments, "tainted", { spec: { replicas: 4 } });
    await world.settles("tainted", [2, 1]);
    await hub.clock.advance("1s");
    deepEqual(await world.replicas("tainted"), [2, 1]);
    await world.change(propagationPolicies, "tainted", { spec: { suspension: null } });
    await world.settles("tainted", [2, 2]);
  });

  await t.step("an application that is unhealthy in one member moves to another", async () => {
    await world.member("member2").client.patch(nodes, { name: "worker-1" }, "merge", {
      metadata: { labels: { gpu: "yes" } },
    });
    const picky = deployment("picky", 1);
    Object.assign(picky.spec?.template.spec ?? {}, { nodeSelector: { gpu: "yes" } });
    await hub.apply(picky);
    const application = { decisionConditions: { tolerationSeconds: 1 } };
    await world.policy("picky", { placement: { clusterAffinities }, failover: { application } });
    await world.settles("picky", [0, 1]);
  });

  await t.step("dynamic weights follow the members' free capacity, and wait until there is some", async () => {
    await hub.apply(deployment("big", 1_000));
    await world.policy("big", {
      placement: { replicaScheduling: { weightPreference: { dynamicWeight: "AvailableReplicas" } } },
    });
    match(
      await world.condition(propagationPolicies, "big", "Scheduled", "Unschedulable"),
      /room for \d+ of 1000 replicas/,
    );
    await world.member("member2").apply(deployment("filler", 13));
    await hub.clock.advance("4s");
    await world.change(deployments, "big", { spec: { replicas: 3 } });
    await world.settles("big", [3, null]);
  });
});

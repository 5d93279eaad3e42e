/** Shows with the members' own controllers that a claim is deleted when the user asks, and at no other time. */
import { deepStrictEqual as deepEqual, match } from "node:assert/strict";
import { diskClasses } from "../../../../api/local_classes.ts";
import { isBeingDeleted } from "../../../../api/meta.ts";
import { nodes, persistentVolumeClaims, statefulSets, storageClasses } from "../../../../api/resources.ts";
import {
  clusters,
  explain,
  propagationPolicies,
  resourceBindings,
  type Template,
  works,
} from "../../../../federation/mod.ts";
import { deployment } from "../../../sim/cluster_story.ts";
import { claim } from "../../../sim/federation/objects.ts";
import { divided, FederationWorld, namespace, selecting } from "../../../sim/federation/world.ts";

Deno.test("a federated StatefulSet's claims outlast every move, and are deleted by its user's own changes", async (t) => {
  await using world = await FederationWorld.start({ seed: 3, members: 2 });
  const { hub } = world;
  const settles = (...replicas: number[]) => world.settles("db", replicas, statefulSets);
  const exclude = (...exclude: string[]) =>
    world.change(propagationPolicies, "db", { spec: { placement: { clusterAffinity: { exclude } } } });
  const taint = (...taints: object[]) => world.change(clusters, "member2", { spec: { taints } });

  /** Returns each claim's UID by its member and name, once the garbage collectors have had time. */
  async function claims(): Promise<Record<string, string | undefined>> {
    await hub.clock.advance("1s");
    const lists = await Promise.all(world.names.map(async (member) => {
      const { items } = await world.member(member).client.list(persistentVolumeClaims);
      return items.filter((each) => !isBeingDeleted(each))
        .map(({ metadata }) => [`${member}/${metadata?.name}`, metadata?.uid]);
    }));
    return Object.fromEntries(lists.flat());
  }

  for (const { client } of world.federation.members.values()) {
    const labels = { "topology.kubernetes.io/zone": "a" };
    await client.patch(nodes, { name: "worker-1" }, "merge", { metadata: { labels } });
    for (const each of diskClasses) await client.create(storageClasses, each);
  }
  const data = claim(namespace, "data");
  Object.assign(data["spec"] ?? {}, { storageClassName: "zonal-disk" });
  const { metadata = {}, spec } = deployment("db", 2);
  await hub.client.create<Template>(statefulSets, {
    metadata,
    spec: {
      ...spec,
      volumeClaimTemplates: [data],
      persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete", whenDeleted: "Delete" },
    },
  });
  await hub.client.create(persistentVolumeClaims, claim(namespace, "shared"));
  await world.policy("db", {
    resourceSelectors: [selecting(statefulSets, "db"), selecting(persistentVolumeClaims, "shared")],
    placement: divided,
    failover: { cluster: { moveStateful: true, failbackAfterSeconds: 0 } },
  });
  await settles(1, 1);
  let expected = await claims();

  await t.step("no claim is deleted by a failover or a failback, even if the Works and the binding are", async () => {
    await taint({ key: "drain", effect: "NoExecute" });
    await settles(2, 0);
    expected = { ...await claims(), ...expected };
    await hub.client.deleteCollection(works, { namespace: "karmada-es-member2" });
    await hub.client.deleteCollection(resourceBindings, { namespace });
    await taint();
    await settles(1, 1);
    deepEqual(await claims(), expected);
    const lines = await explain(hub.client, { apiVersion: "apps/v1", kind: "StatefulSet", namespace, name: "db" });
    match(lines.join("\n"), /member1: 1 replica; has run 2 replicas/);
  });

  await t.step("a member that is taken out of the policy keeps its claims", async () => {
    await exclude("member2");
    await settles(2, 0);
    deepEqual(await claims(), expected);
    await exclude("member1");
    await settles(0, 2);
    expected = { ...await claims(), ...expected };
    await exclude();
    await settles(0, 2);
    deepEqual(await claims(), expected);
  });

  await t.step("the user's scale-down deletes the claim of the pod that it stops", async () => {
    await world.change(statefulSets, "db", { spec: { replicas: 1 } });
    await settles(0, 1);
    delete expected["member2/data-db-1"];
    deepEqual(await claims(), expected);
  });

  await t.step("the user's deletions reach every member", async () => {
    await hub.client.delete(statefulSets, "db", namespace);
    await hub.client.delete(persistentVolumeClaims, "shared", namespace);
    await hub.until(async () => Object.keys(await claims()).length === 0);
  });
});

import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { isBeingDeleted } from "../../../api/meta.ts";
import { configMaps, deployments, namespaces, persistentVolumeClaims } from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import * as federation from "../../../federation/mod.ts";
import { FederationWorld } from "./world.ts";

/**
 * Objects of a live federation of commit ac49c45b, without their status. The Deployment `web` takes a ConfigMap and a claim
 * along, the claim `former` has outlived its workload, and the policy of the ConfigMap `notes` is deleted.
 */
const fixture = new URL("../../testdata/federation_ac49c45b.jsonl", import.meta.url);
const { clusters, clusterResourceBindings, propagationPolicies, resourceBindings, works } = federation;
const templateKinds = [namespaces, configMaps, persistentVolumeClaims, deployments];
const kinds = [clusters, ...templateKinds, propagationPolicies, resourceBindings, clusterResourceBindings, works];

Deno.test("a federation stored by an earlier release (ac49c45b) is still managed after an upgrade, and loses no object", async () => {
  const lines = (await Deno.readTextFile(fixture)).trim().split("\n");
  await using world = await FederationWorld.start({ seed: 5, members: 2, isNodeless: true });
  const { hub, names } = world;
  await hub.chaos.kill("hub/federation-0");
  // An apiserver allots uids itself, so each reference to an old one is replaced.
  const uids = new Map<string, string>();
  for (const line of lines) {
    const { cluster, object }: { cluster: string; object: federation.Template } = JSON.parse(
      line.replace(/[0-9a-f-]{36}/g, (uid) => uids.get(uid) ?? uid),
    );
    const { uid = "", ...metadata } = object.metadata ?? {};
    const info = must(kinds.find(({ kind }) => kind === object.kind), `${object.kind} is known`);
    const { client } = cluster === "hub" ? hub : world.member(cluster);
    const stored: federation.Template =
      await (info === clusters ? client.get(info, metadata.name ?? "") : client.create(info, { ...object, metadata }));
    uids.set(uid, stored.metadata?.uid ?? "");
  }
  async function held(labelSelector: string): Promise<string[]> {
    const lists = await Promise.all(
      names.flatMap((name) => templateKinds.map((info) => world.member(name).client.list(info, { labelSelector }))),
    );
    return lists.flatMap(({ items }) => items).filter((each) => !isBeingDeleted(each))
      .map(({ metadata }) => `${metadata?.name} ${metadata?.uid}`);
  }
  const before = await held("karmada.io/managed");
  equal(before.length, 11);

  await hub.chaos.restart("hub/federation-0");
  await hub.clock.advance("5s");
  const hubId = await federation.clusterIdOf(hub.client) ?? "";
  deepEqual(await held(`sauropod.dev/hub=${hubId}`), before);
  for (const name of names) {
    deepEqual(await new federation.Inventory(world.member(name).client, hubId).unaccounted(hub.client, name), []);
  }

  await hub.client.deleteCollection(resourceBindings, { namespace: "shop" });
  await hub.clock.advance("3s");
  deepEqual(await held("karmada.io/managed"), before);
  await hub.client.delete(deployments, "web", "shop");
  await hub.until(async () => !(await held("karmada.io/managed")).some((each) => /^(web|settings) /.test(each)));
  ok((await held("karmada.io/managed")).some((each) => each.startsWith("data ")));
  await hub.client.delete(namespaces, "shop");
  await hub.until(async () => (await held("karmada.io/managed")).length === 0);
});

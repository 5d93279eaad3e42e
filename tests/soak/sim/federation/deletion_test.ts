import {
  deepStrictEqual as deepEqual,
  match,
  notStrictEqual as notEqual,
  ok,
  strictEqual as equal,
} from "node:assert/strict";
import type { ConfigMap } from "../../../../api/gen/types.ts";
import { isBeingDeleted, type KubeObject } from "../../../../api/meta.ts";
import {
  configMaps,
  customResourceDefinitions,
  deployments,
  leases,
  namespaces,
  persistentVolumeClaims,
  type ResourceInfo,
} from "../../../../api/resources.ts";
import { nullIfNotFound } from "../../../../client/mod.ts";
import * as federation from "../../../../federation/mod.ts";
import { claim, widgetDefinition, widgetDefinitionName, widgets, workload } from "../../../sim/federation/objects.ts";
import { FederationWorld, selecting } from "../../../sim/federation/world.ts";

const { clusterPropagationPolicies, propagationPolicies, resourceBindings, works } = federation;
const application = [[deployments, "web"], [configMaps, "settings"], [persistentVolumeClaims, "data"]] as const;

/** Each step has a namespace of its own. */
Deno.test("a multi-cluster federation deletes an object from a member cluster only when a user asked for it", async (t) => {
  await using world = await FederationWorld.start({ seed: 3, members: 1, isNodeless: true });
  const { hub } = world;
  const member = world.member("member1").client;

  async function live<T extends KubeObject>(
    info: ResourceInfo,
    name: string,
    namespace?: string,
  ): Promise<T | undefined> {
    const found = await member.get<T>(info, name, namespace).catch(nullIfNotFound);
    return found === null || isBeingDeleted(found) ? undefined : found;
  }
  const uids = (namespace: string) =>
    Promise.all(application.map(async ([info, name]) => (await live(info, name, namespace))?.metadata?.uid));
  const policy = (namespace: string, info: ResourceInfo, name: string, more: object = {}) =>
    hub.client.create<federation.PropagationPolicy>(
      info.namespaced ? propagationPolicies : clusterPropagationPolicies,
      {
        metadata: info.namespaced ? { namespace, name } : { name },
        spec: { resourceSelectors: [selecting(info, name)], ...more },
      },
    );
  async function deploy(namespace: string): Promise<(string | undefined)[]> {
    await hub.client.create(namespaces, { metadata: { name: namespace } });
    await hub.client.create(configMaps, { metadata: { namespace, name: "settings" } });
    await hub.client.create(persistentVolumeClaims, claim(namespace, "data"));
    await hub.client.create(deployments, workload(namespace, "web"));
    await policy(namespace, deployments, "web", { propagateDeps: true });
    await hub.until(async () => !(await uids(namespace)).includes(undefined));
    await hub.clock.advance("300ms");
    return await uids(namespace);
  }
  /** The hub's controllers see the result of `act`, but none of its steps. */
  async function unseen(act: () => Promise<unknown>): Promise<void> {
    await hub.chaos.kill("hub/federation-0");
    await act();
    await hub.clock.advance("500ms");
    await hub.chaos.restart("hub/federation-0");
    await hub.clock.advance("4s");
  }
  async function forceBindingsOut(namespace: string): Promise<void> {
    for (const { metadata: { name = "" } = {} } of (await hub.client.list(resourceBindings, { namespace })).items) {
      await hub.client.patch(resourceBindings, { namespace, name }, "merge", { metadata: { finalizers: null } });
      await hub.client.delete(resourceBindings, name, namespace);
    }
  }
  async function unaccounted(namespace: string): Promise<string[]> {
    const inventory = new federation.Inventory(member, await federation.clusterIdOf(hub.client) ?? "");
    return (await inventory.unaccounted(hub.client, "member1"))
      .filter((each) => (each.namespace ?? each.name) === namespace)
      .map(({ kind, name, keptFor }) => `${kind} ${name}${keptFor ? ` for ${keptFor}` : ""}`).sort();
  }
  const gone = (info: ResourceInfo, name: string, namespace?: string) =>
    hub.until(async () => await live(info, name, namespace) === undefined, { within: "20s" });

  await t.step("deleting bindings, with or without their policy, deletes nothing in members", async () => {
    const before = await deploy("bindings");
    await hub.client.deleteCollection(resourceBindings, { namespace: "bindings" });
    await hub.clock.advance("3s");
    deepEqual(await uids("bindings"), before);
    await hub.client.delete(propagationPolicies, "web", "bindings");
    await unseen(() => forceBindingsOut("bindings"));
    deepEqual(await uids("bindings"), before);
    await hub.client.delete(deployments, "web", "bindings");
    await gone(deployments, "web", "bindings");
    deepEqual((await uids("bindings"))[2], before[2]);
  });

  await t.step(
    "a deletion is carried out although the hub's controllers were down, and an orphaning is too",
    async () => {
      await deploy("deleted");
      const kept = await deploy("orphaned");
      await unseen(async () => {
        await hub.client.delete(namespaces, "deleted");
        await hub.client.delete(namespaces, "orphaned", undefined, { propagationPolicy: "Orphan" });
        await hub.clock.advance("3s"); // A namespace keeps its objects for 2 s.
      });
      await gone(namespaces, "deleted");
      await hub.until(async () => await hub.client.get(namespaces, "orphaned").catch(nullIfNotFound) === null);
      await hub.clock.advance("1s");
      deepEqual(await uids("orphaned"), kept);
      deepEqual(
        (await member.list(deployments, { namespace: "orphaned", labelSelector: "karmada.io/managed" })).items,
        [],
      );
    },
  );

  await t.step("an orphaned workload keeps its propagated dependencies", async () => {
    const before = await deploy("workload");
    await hub.client.delete(deployments, "web", "workload", { propagationPolicy: "Orphan" });
    await hub.clock.advance("4s");
    deepEqual(await uids("workload"), before);
    deepEqual(await unaccounted("workload"), ["ConfigMap settings for Deployment workload/web"]);
  });

  await t.step("a template that vanished without an observed deletion stays in the member, reported", async () => {
    const before = await deploy("witness");
    await unseen(async () => {
      await forceBindingsOut("witness");
      await hub.client.delete(deployments, "web", "witness", { propagationPolicy: "Orphan" });
    });
    deepEqual(await uids("witness"), before);
    ok((await unaccounted("witness")).includes("Deployment web"));
  });

  await t.step("a namespace that holds a member's own object stays, is reported, and is taken back later", async () => {
    await deploy("shared");
    await member.create(configMaps, { metadata: { namespace: "shared", name: "own" } });
    await hub.client.delete(namespaces, "shared");
    await gone(deployments, "web", "shared");
    await hub.clock.advance("3s");
    ok(await live(configMaps, "own", "shared"));
    deepEqual(await unaccounted("shared"), ["Namespace shared for ConfigMap shared/own"]);
    await member.delete(configMaps, "own", "shared");
    await hub.client.create(namespaces, { metadata: { name: "shared" } });
    await hub.clock.advance("1s");
    await hub.client.delete(namespaces, "shared");
    await gone(namespaces, "shared");
  });

  await t.step(
    "deleting a CRD deletes the hub's custom resources unless orphaned, never a member's",
    async () => {
      await policy("", customResourceDefinitions, widgetDefinitionName, { conflictResolution: "Overwrite" });
      await policy("default", widgets, "w");
      async function define(): Promise<void> {
        await hub.until(async () => Boolean(await hub.client.create(customResourceDefinitions, widgetDefinition())));
        await hub.until(async () =>
          Boolean(await hub.client.create(widgets, { metadata: { namespace: "default", name: "w" } }))
        );
        await world.condition(resourceBindings, "w-widget", "FullyApplied", "FullyAppliedSuccess");
      }
      await define();
      await member.create(widgets, { metadata: { namespace: "default", name: "own" } });
      await hub.client.delete(customResourceDefinitions, widgetDefinitionName);
      await gone(widgets, "w", "default");
      await hub.clock.advance("2s");
      ok(await live(widgets, "own", "default"));
      await define();
      await unseen(() =>
        hub.client.delete(customResourceDefinitions, widgetDefinitionName, undefined, { propagationPolicy: "Orphan" })
      );
      equal((await live(widgets, "w", "default"))?.metadata?.name, "w");
    },
  );

  await t.step("Overwrite takes nothing from another hub, another program or a controller", async () => {
    const marks = { "karmada.io/managed": "true" };
    const annotations = { "resourcetemplate.karmada.io/uid": "other" };
    const { metadata: { uid = "" } = {} } = await member.get(namespaces, "default");
    const theirs = {
      hub: { labels: { ...marks, "sauropod.dev/hub": "other" }, annotations },
      karmada: { labels: marks, annotations },
      program: { labels: { "app.kubernetes.io/managed-by": "other" } },
      controller: {
        ownerReferences: [{ apiVersion: "v1", kind: "Namespace", name: "default", uid, controller: true }],
      },
    };
    await member.create(leases, { metadata: { namespace: "kube-system", name: "sauropod-hub-other" } });
    const ownerOf = async (name: string) => (await live<ConfigMap>(configMaps, name, "default"))?.data?.["owner"];
    for (const [name, metadata] of Object.entries(theirs)) {
      const place = { namespace: "default", name };
      await member.create<ConfigMap>(configMaps, { metadata: { ...place, ...metadata }, data: { owner: "them" } });
      await hub.client.create<ConfigMap>(configMaps, { metadata: place, data: { owner: "us" } });
      await policy("default", configMaps, name, { conflictResolution: "Overwrite" });
      match(await world.condition(propagationPolicies, name, "Applied", "AppliedFailed"), /is managed by/);
      equal(await ownerOf(name), "them", name);
    }
    await member.delete(leases, "sauropod-hub-other", "kube-system");
    await hub.until(async () => await ownerOf("hub") === "us");
  });

  await t.step("an object whose label karmada.io/managed was removed is neither overwritten nor deleted", async () => {
    const place = { namespace: "default", name: "released" };
    await hub.client.create<ConfigMap>(configMaps, { metadata: place, data: { owner: "hub" } });
    await policy("default", configMaps, place.name);
    await hub.until(async () => await live(configMaps, place.name, "default") !== undefined);
    const change = { metadata: { labels: { "karmada.io/managed": null } }, data: { owner: "member" } };
    await member.patch(configMaps, place, "merge", change);
    await hub.clock.advance("3s");
    await hub.client.delete(configMaps, place.name, "default");
    await hub.clock.advance("1s");
    equal((await live<ConfigMap>(configMaps, place.name, "default"))?.data?.["owner"], "member");
  });

  await t.step("a deleted Work of a template without a policy is made again, and changes nothing", async () => {
    await deploy("works");
    await hub.client.delete(propagationPolicies, "web", "works");
    await hub.clock.advance("300ms");
    await hub.client.patch(deployments, { namespace: "works", name: "web" }, "merge", {
      metadata: { labels: { new: "yes" } },
    });
    await hub.client.deleteCollection(works, { namespace: "karmada-es-member1" });
    await hub.clock.advance("1s");
    notEqual((await live(deployments, "web", "works"))?.metadata?.labels?.["new"], "yes");
    await hub.client.delete(deployments, "web", "works");
    await gone(deployments, "web", "works");
  });

  await t.step("a marked Work that has lost its owner does not hide the member's object", async () => {
    await deploy("unowned");
    const { items } = await hub.client.list<federation.Work>(works);
    const work = items.find(({ spec }) =>
      spec.resource === "deployments" && spec.workload.manifests[0]?.metadata?.namespace === "unowned"
    );
    const { namespace = "", name = "" } = work?.metadata ?? {};
    await unseen(async () => {
      await hub.client.delete(deployments, "web", "unowned");
      await hub.client.patch(works, { namespace, name }, "merge", {
        metadata: { ownerReferences: null },
        spec: { removing: true },
      });
    });
    ok((await unaccounted("unowned")).includes("Deployment web"));
  });

  await t.step(
    "a hub that is restored from an older backup deletes nothing that came later, and reports it",
    async () => {
      const restore = world.federation.backUp("hub");
      const before = await deploy("later");
      await world.powerOff(hub);
      restore();
      await world.heal();
      await hub.clock.advance("3s");
      deepEqual(await uids("later"), before);
      deepEqual(await unaccounted("later"), [
        "ConfigMap settings",
        "Deployment web",
        "Namespace later",
        "PersistentVolumeClaim data",
      ]);
    },
  );
});

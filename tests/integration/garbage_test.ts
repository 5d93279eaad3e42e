import assert from "node:assert/strict";
import type { ConfigMap, CustomResourceDefinition, Ingress, Namespace, Role } from "../../api/gen/types.ts";
import type { KubeObject, OwnerReference } from "../../api/meta.ts";
import {
  apiVersionOf,
  configMaps,
  customResourceDefinitions,
  ingresses,
  namespaces,
  type ResourceInfo,
  roles,
} from "../../api/resources.ts";
import { versionInfo } from "../../api/custom_resources.ts";
import type { DeleteOptions } from "../../client/mod.ts";
import { until } from "../../apiserver/testing.ts";
import { callHttps, upgradeHttps } from "../../platform/deno/mod.ts";
import { World } from "./controllers_world.ts";
import { SampleApiServer } from "./sample_apiserver.ts";

const definition: CustomResourceDefinition = {
  metadata: { name: "widgets.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "widgets", kind: "Widget" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
  },
};
const [version] = definition.spec.versions;
assert.ok(version !== undefined);
const widgets = versionInfo(definition, version);

/** A namespace `team` in a cluster that knows Widgets, and short ways to make, delete and name what is in it. */
class Team implements AsyncDisposable {
  readonly world: World;

  private constructor(world: World) {
    this.world = world;
  }

  static async begin(): Promise<Team> {
    const team = new Team(await World.begin());
    await team.world.client.create<Namespace>(namespaces, { metadata: { name: "team" } });
    await team.define();
    return team;
  }

  async define(): Promise<void> {
    await this.world.client.create(customResourceDefinitions, structuredClone(definition));
    await this.world.until(() => this.names(widgets).then(() => true, () => false), "widgets are served");
  }

  async make<T extends KubeObject>(info: ResourceInfo, name: string, owners: OwnerReference[] = [], more?: T) {
    const object: KubeObject = { ...more, metadata: { name, namespace: "team", ownerReferences: owners } };
    const { metadata } = await this.world.client.create<KubeObject>(info, object);
    const reference = { apiVersion: apiVersionOf(info), kind: info.kind, name, uid: metadata?.uid ?? "" };
    return { ...reference, blockOwnerDeletion: true };
  }

  delete(info: ResourceInfo, name: string, propagationPolicy: DeleteOptions["propagationPolicy"] = "Background") {
    return this.world.client.delete(info, name, "team", { propagationPolicy });
  }

  async names(info: ResourceInfo): Promise<string[]> {
    const names = (await this.world.list(info, "team")).map((each) => each.metadata?.name ?? "");
    return names.filter((name) => name !== "kube-root-ca.crt");
  }

  async left(info: ResourceInfo, wanted: readonly string[], what: string): Promise<void> {
    let last: string[] = [];
    await this.world.until(async () => (last = await this.names(info)).join() === wanted.join(), what).catch(() => {
      assert.deepEqual(last, wanted, what);
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.world[Symbol.asyncDispose]();
  }
}

Deno.test("the garbage collector deletes custom resources with their owner, and their dependents with them", async () => {
  await using team = await Team.begin();
  const owner = await team.make(widgets, "owner");
  await team.make(widgets, "owned", [owner]);
  await team.make(widgets, "free");
  await team.make(configMaps, "of-owner", [owner]);
  await team.delete(widgets, "owner");
  await team.left(widgets, ["free"], "what the widget owned goes after it");
  await team.left(configMaps, [], "built-in kinds too");
});

Deno.test("deleting a namespace deletes its custom resources, and completes", async () => {
  await using team = await Team.begin();
  await team.make(widgets, "one");
  await team.world.client.delete(namespaces, "team");
  const left = async () => (await team.world.list<Namespace>(namespaces)).map((each) => each.metadata?.name);
  await team.world.until(async () => !(await left()).includes("team"), "the namespace goes");
  assert.deepEqual(await team.names(widgets), []);
});

Deno.test("a custom resource deleted in the foreground is removed after its dependents of any kind", async () => {
  await using team = await Team.begin();
  const owner = await team.make(widgets, "front");
  await team.make<Role>(roles, "of-front", [owner], { rules: [] });
  await team.make(widgets, "part", [owner]);
  await team.delete(widgets, "front", "Foreground");
  await team.left(widgets, [], "both widgets go");
  assert.deepEqual(await team.names(roles), []);
});

Deno.test("dependents of a custom resource that is deleted with the orphan policy stay, without an owner", async () => {
  await using team = await Team.begin();
  const owner = await team.make(widgets, "parent");
  await team.make<Role>(roles, "kept", [owner], { rules: [] });
  await team.make(widgets, "kept", [owner]);
  await team.delete(widgets, "parent", "Orphan");
  await team.left(widgets, ["kept"], "only the parent goes");
  await team.world.pass(2_000);
  for (const info of [widgets, roles]) {
    const [only] = await team.world.list(info, "team");
    assert.deepEqual([only?.metadata?.name, only?.metadata?.ownerReferences ?? []], ["kept", []], info.kind);
  }
});

Deno.test("the garbage collector handles owners and dependents of kinds that no controller watches", async () => {
  await using team = await Team.begin();
  const spec = { defaultBackend: { service: { name: "web", port: { number: 80 } } } };
  const owner = await team.make<Ingress>(ingresses, "web", [], { spec });
  await team.make(configMaps, "of-ingress", [owner]);
  await team.make<Role>(roles, "of-ingress", [owner], { rules: [] });
  await team.delete(ingresses, "web", "Foreground");
  await team.left(ingresses, [], "nothing holds the ingress");
  await team.left(configMaps, [], "what it owned goes");
  await team.left(roles, [], "what it owned goes");
});

Deno.test("deleting a CRD garbage-collects the dependents of its custom resources", async () => {
  await using team = await Team.begin();
  await team.make<ConfigMap>(configMaps, "of-widget", [await team.make(widgets, "owner")]);
  await team.world.client.delete(customResourceDefinitions, "widgets.example.com");
  await team.left(configMaps, [], "the owner went with its kind");
});

Deno.test("the garbage collector notices a missing owner once the owner's CRD is created", async () => {
  await using team = await Team.begin();
  const owner = { apiVersion: "example.com/v1", kind: "Gear", name: "g", uid: "gone" };
  await team.make<ConfigMap>(configMaps, "of-gear", [owner]);
  await team.world.pass(2_000);
  assert.deepEqual(await team.names(configMaps), ["of-gear"], "nobody can tell yet");
  await team.world.client.create<CustomResourceDefinition>(customResourceDefinitions, {
    metadata: { name: "gears.example.com" },
    spec: { ...definition.spec, names: { plural: "gears", kind: "Gear" } },
  });
  await team.left(configMaps, [], "its owner is not there");
});

Deno.test("namespace deletion removes an extension apiserver's objects, and waits while that server is unavailable", async () => {
  await using api = await SampleApiServer.open();
  await using world = await World.begin({ callHttps, upgradeHttps, config: { frontProxy: api.frontProxy } });
  const { client, server } = world;
  const flunders = "/apis/wardle.example.com/v1alpha1/namespaces/team/flunders";
  await client.create<Namespace>(namespaces, { metadata: { name: "team" } });
  for (const { path, object } of api.manifests()) await server.post(path, object);
  // The extension's responses take real time, which virtual time does not wait for.
  await until(() => server.get(flunders), ({ code }) => code === 200);
  const flunder = { apiVersion: "wardle.example.com/v1alpha1", kind: "Flunder", metadata: { name: "a" } };
  assert.equal((await server.post(flunders, flunder)).code, 201);
  api.healthy = false;
  await client.delete(namespaces, "team");
  const waitsFor = async () => {
    await world.pass(600);
    const { body } = await server.get("/api/v1/namespaces/team");
    return body.status?.conditions?.find((it: { status: string }) => it.status === "True")?.reason;
  };
  for (let turn = 0; turn < 200 && await waitsFor() !== "DiscoveryFailed"; turn++);
  assert.equal(await waitsFor(), "DiscoveryFailed");
  api.healthy = true;
  for (let turn = 0; turn < 200 && (await server.get("/api/v1/namespaces/team")).code === 200; turn++) {
    await world.pass(600);
  }
  assert.equal((await server.get("/api/v1/namespaces/team")).code, 404);
  assert.ok(api.asked.some(({ method, path }) => method === "DELETE" && path === `${flunders}/a`));
});

Deno.test("a dependent first seen after its owner's CRD was deleted is garbage-collected", async () => {
  await using team = await Team.begin();
  const owner = await team.make(widgets, "owner");
  await team.world.client.delete(customResourceDefinitions, "widgets.example.com");
  await team.world.until(async () => (await team.world.list(customResourceDefinitions)).length === 0, "undefined");
  await team.world.pass(500);
  await team.make(configMaps, "of-seen", [owner]);
  await team.make(configMaps, "of-unseen", [{ ...owner, uid: "never-watched" }]);
  await team.left(configMaps, [], "no Widget is left to own anything");
});

Deno.test("an ownerReference with the right uid but a wrong name or namespace does not get the owner's dependents deleted", async () => {
  await using team = await Team.begin();
  const owner = await team.make(configMaps, "owner");
  await team.make(configMaps, "misnamed", [{ ...owner, name: "other" }]);
  await team.world.client.create<ConfigMap>(configMaps, {
    metadata: { name: "copy", namespace: "default", ownerReferences: [owner] },
  });
  await team.world.pass(500);
  await team.make(configMaps, "rightful", [owner]);
  await team.world.pass(500);
  assert.deepEqual(await team.names(configMaps), ["owner", "rightful"]);
});

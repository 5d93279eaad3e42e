/** These tests cover controllers' reactions to changes of objects other than their own. */
import assert from "node:assert/strict";
import type { EventObject } from "../../client/mod.ts";
import { events, nodes, secrets } from "../../api/resources.ts";
import { World } from "./controllers_world.ts";

const base = "/api/v1/namespaces/default";

function eventually(world: World, text: string): Promise<void> {
  const line = ({ source, reason, message }: EventObject) => `${source?.component} ${reason} ${message}`;
  return world.until(async () => (await world.list<EventObject>(events)).some((it) => line(it).includes(text)), text);
}

Deno.test("a ResourceQuota counts custom resources, also those whose CRD is created later", async () => {
  await using world = await World.begin();
  const { server } = world;
  const name = "count/things.example.com";
  const uses = (amount: string) =>
    world.until(
      async () => (await server.get(`${base}/resourcequotas/q`)).body.status?.used?.[name] === amount,
      amount,
    );
  await server.post(`${base}/resourcequotas`, { metadata: { name: "q" }, spec: { hard: { [name]: "1" } } });
  await server.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
    metadata: { name: "things.example.com" },
    spec: {
      group: "example.com",
      scope: "Namespaced",
      names: { plural: "things", kind: "Thing" },
      versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }],
    },
  });
  await uses("0");
  const things = "/apis/example.com/v1/namespaces/default/things";
  const make = (name: string) =>
    server.post(things, { apiVersion: "example.com/v1", kind: "Thing", metadata: { name } });
  assert.equal((await make("a")).code, 201);
  await world.pass(6_000); // past the recount
  assert.equal((await make("b")).code, 403);
  await server.delete(`${things}/a`);
  await uses("0");
});

Deno.test("a ResourceQuota is recounted when a pod leaves its scope", async () => {
  await using world = await World.begin();
  const { server } = world;
  const uses = (amount: string) =>
    world.until(async () => (await server.get(`${base}/resourcequotas/q`)).body.status?.used?.pods === amount, amount);
  const spec = { hard: { pods: "1" }, scopes: ["NotTerminating"] };
  await server.post(`${base}/resourcequotas`, { metadata: { name: "q" }, spec });
  await uses("0");
  await server.post(`${base}/pods`, { metadata: { name: "p" }, spec: { containers: [{ name: "c", image: "i" }] } });
  await uses("1");
  await world.pass(6_000); // past the recount
  await server.patch(`${base}/pods/p`, { spec: { activeDeadlineSeconds: 600 } });
  await uses("0");
});

Deno.test("a deleted token Secret is removed from its ServiceAccount's secrets", async () => {
  await using world = await World.begin();
  const { server } = world;
  await server.post(`${base}/serviceaccounts`, {
    metadata: { name: "robot" },
    secrets: [{ name: "key" }, { name: "other" }],
  });
  await server.post(`${base}/secrets`, {
    metadata: { name: "key", annotations: { "kubernetes.io/service-account.name": "robot" } },
    type: "kubernetes.io/service-account-token",
  });
  await world.pass(200);
  await server.delete(`${base}/secrets/key`);
  await world.until(async () => (await server.get(`${base}/serviceaccounts/robot`)).body.secrets.length === 1, "one");
});

Deno.test("a PVC that names a volume is resynced when another PVC binds that volume", async () => {
  await using world = await World.begin();
  const common = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
  const claim = (name: string, storage: string) =>
    world.server.post(`${base}/persistentvolumeclaims`, {
      metadata: { name },
      spec: { ...common, volumeName: "v", resources: { requests: { storage } } },
    });
  await world.server.post("/api/v1/persistentvolumes", {
    metadata: { name: "v" },
    spec: { ...common, capacity: { storage: "1Gi" }, hostPath: { path: "/nowhere" } },
  });
  await claim("greedy", "9Gi");
  await eventually(world, "VolumeMismatch");
  await claim("modest", "1Gi");
  await eventually(world, "already bound to a different claim");
});

Deno.test("Events are recorded for a node's registration and removal, and for a cancelled eviction", async () => {
  await using world = await World.begin();
  const { server } = world;
  await world.addNode("n");
  await eventually(world, "node-controller RegisteredNode");
  const tolerations = [{ key: "broken", operator: "Exists", effect: "NoExecute", tolerationSeconds: 600 }];
  await server.post(`${base}/pods`, {
    metadata: { name: "p" },
    spec: { nodeName: "n", tolerations, containers: [{ name: "c", image: "i" }] },
  });
  for (const taints of [[{ key: "broken", effect: "NoExecute" }], null]) {
    await world.client.patch(nodes, { name: "n" }, "merge", { spec: { taints } });
    await world.pass(200);
  }
  await eventually(world, "taint-eviction-controller TaintManagerEviction Cancelling deletion of Pod default/p");
  world.living.delete("n");
  await server.delete("/api/v1/nodes/n");
  await eventually(world, "RemovingNode");
});

Deno.test("a terminating namespace held by another finalizer reports that its content is deleted", async () => {
  await using world = await World.begin();
  const { server } = world;
  const metadata = { name: "held", finalizers: ["example.com/hold"] };
  await server.post("/api/v1/namespaces", { metadata });
  await server.post("/api/v1/namespaces/held/secrets", { metadata });
  await server.delete("/api/v1/namespaces/held");
  await world.pass(1_000);
  await world.client.patch(secrets, { name: "held", namespace: "held" }, "merge", { metadata: { finalizers: null } });
  await world.pass(1_000);
  const { spec, status } = (await server.get("/api/v1/namespaces/held")).body;
  assert.deepEqual(spec.finalizers ?? [], []);
  assert.doesNotMatch(JSON.stringify(status), /"True"/);
});

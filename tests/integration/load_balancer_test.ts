import assert from "node:assert/strict";
import type { CoreV1Event, Service, ServiceSpec } from "../../api/gen/types.ts";
import { events, services } from "../../api/resources.ts";
import { World } from "./controllers_world.ts";

Deno.test("LoadBalancer Services get requested or free IPs from a range of two, wait when it is full, and never share one", async () => {
  await using world = await World.begin();
  const { client } = world;
  const namespace = "default";
  const make = (name: string, spec: ServiceSpec = {}) =>
    client.create<Service>(services, {
      metadata: { name, namespace },
      spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...spec },
    });
  const show = (name: string, ip: string) =>
    client.patch(services, { name, namespace, subresource: "status" }, "merge", {
      status: { loadBalancer: { ingress: [{ ip }] } },
    });
  async function held(): Promise<string[]> {
    await world.pass(1_000);
    return (await world.list<Service>(services)).flatMap(({ metadata, status }) =>
      (status?.loadBalancer?.ingress ?? []).map(({ ip }) => `${metadata?.name} ${ip}`)
    );
  }
  await make("a", { loadBalancerIP: "127.9.3.2" });
  await make("b");
  await make("c");
  await make("classed", { loadBalancerClass: "example.com/other" });
  await make("outside", { loadBalancerIP: "127.9.3.3" });
  await make("same", { loadBalancerIP: "127.9.3.2" });
  assert.deepEqual(await held(), ["a 127.9.3.2", "b 127.9.3.1"]);
  const refusals = (await world.list<CoreV1Event>(events)).filter(({ reason }) => reason === "SyncLoadBalancerFailed");
  assert.deepEqual(refusals.map(({ message }) => message?.split(": ")[2]), [
    "no address of 127.9.3.0/30 is free",
    'loadBalancerIP "127.9.3.3" is not in 127.9.3.0/30',
    'loadBalancerIP "127.9.3.2" is in use',
  ]);

  await show("c", "127.9.3.1");
  assert.deepEqual(await held(), ["a 127.9.3.2", "b 127.9.3.1"], "the older keeps an address that two show");

  await client.delete(services, "a", namespace);
  await client.patch(services, { name: "b", namespace }, "merge", { spec: { type: "ClusterIP" } });
  await show("outside", "127.8.0.1");
  assert.deepEqual(await held(), ["c 127.9.3.1", "outside 127.8.0.1", "same 127.9.3.2"]);
  const guarded = (await world.list(services)).filter(({ metadata }) => metadata?.finalizers?.length === 1);
  assert.deepEqual(guarded.map(({ metadata }) => metadata?.name), ["c", "outside", "same"]);
});

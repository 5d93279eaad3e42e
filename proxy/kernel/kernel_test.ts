import assert from "node:assert/strict";
import type { NetworkPolicySpec } from "../../api/gen/types.ts";
import { namespaces, networkPolicies, pods, services } from "../../api/resources.ts";
import { commit, dropTable, hasRules } from "../../containers/network/nftables/mod.ts";
import { inOwnNetwork } from "../../containers/testing/own_network.ts";
import { openNetfilter } from "../../platform/deno/netfilter.ts";
import { serviceAt } from "../testing/objects.ts";
import { Host } from "../testing/hosts.ts";
import { connectionsAmong, evaluate, randomObjects } from "../testing/policies.ts";
import { eventuallyEquals, World } from "../testing/world.ts";

const seeds = Number(Deno.env.get("POLICY_SEEDS") ?? 4);

interface Probe {
  readonly client: Host;
  readonly to: string;
  readonly port?: number;
  readonly protocol?: string;
  readonly isOpen: boolean;
}

/** Until each is answered or not, as it says. Silence is waited for until the open ones, which began later, have their answers. */
function holds(probes: readonly Probe[]): Promise<void> {
  return eventuallyEquals(async () => {
    const wrong: string[] = [];
    const ask = (open: boolean, signal: AbortSignal) =>
      Promise.all(
        probes.filter(({ isOpen }) => isOpen === open).map(async ({ client, to, port = 8080, protocol = "TCP" }) => {
          const { by, saw } = await client.ask(to, port, protocol, signal);
          if ((saw !== undefined) !== open) wrong.push(`${client.ip} to ${to}:${port}/${protocol}: ${by}`);
        }),
      );
    await pause();
    const patience = new AbortController();
    const closed = ask(false, patience.signal);
    await ask(true, AbortSignal.timeout(3_000));
    await pause();
    patience.abort();
    await closed;
    return wrong;
  }, []);
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, 50));
}

function show(world: World, { ip }: Host, app: string): void {
  const pod = { metadata: { name: ip, namespace: "x", labels: { app } }, status: { podIP: ip } };
  world.objects.put(pods, pod);
}

function enact(world: World, spec: NetworkPolicySpec): void {
  const policy = { metadata: { name: "only", namespace: "x" }, spec };
  world.objects.put(networkPolicies, policy);
}

function addAddress(host: Host, address: string): void {
  const args = ["-t", `${host.pid ?? Deno.pid}`, "-n", "ip", "address", "add", address, "dev", "lo"];
  assert.ok(new Deno.Command("nsenter", { args }).outputSync().success);
}

const fromFriends = {
  policyTypes: ["Ingress"],
  ingress: [{ from: [{ podSelector: { matchLabels: { app: "friend" } } }] }],
};

inOwnNetwork(import.meta.url, () => {
  for (const [i, plane] of (["userspace", "nft"] as const).entries()) {
    Deno.test(`a DNS query from a pod that the proxy has not yet seen in the API is answered once it has, with ${plane}`, async () => {
      await using world = await World.make(plane, 70 + i);
      const [server, client] = await Promise.all([world.addPod(1, 2), world.addPod(1, 3)]);
      const ip = world.addService([server]);
      world.objects.put(services, serviceAt(ip, { ports: [{ name: "UDP", protocol: "UDP", port: 53 }] }));
      enact(world, { policyTypes: ["Egress"], egress: [{}] });
      await world.startProxy(1);
      const answer = client.ask(ip, 53, "UDP");
      assert.equal(await Promise.race([answer, pause()]), undefined);
      show(world, client, "new");
      assert.equal((await answer).by, server.ip);
    });

    Deno.test(`nine pods reach each other exactly as random NetworkPolicies allow, directly and through ${plane} Services`, async (t) => {
      await using world = await World.make(plane, 64 + i);
      const hosts = await Promise.all(Array.from({ length: 9 }, (_, n) => world.addPod(1 + n % 2, 2 + n)));
      for (const host of hosts) host.serve(8081);
      const clusterIPs = new Map(hosts.map((host) => [host.ip, world.addService([host])]));
      const addresses = [...clusterIPs.keys()];
      for (let seed = i * seeds; seed < (i + 1) * seeds; seed++) {
        const objects = randomObjects(seed, addresses);
        world.objects.clear(networkPolicies);
        world.objects.put(namespaces, ...objects.namespaces);
        world.objects.put(pods, ...objects.pods);
        world.objects.put(networkPolicies, ...objects.policies);
        if (seed === i * seeds) await world.startProxy(1);
        await t.step(`seed ${seed}`, async () => {
          await holds(
            hosts.flatMap((client) =>
              connectionsAmong(addresses).filter(({ from }) => from === client.ip).flatMap((connection) => {
                const direct = { client, ...connection, isOpen: evaluate(objects, connection) };
                return direct.port === 8080
                  ? [direct, { ...direct, to: clusterIPs.get(direct.to) ?? "", port: 80 }]
                  : [direct];
              })
            ),
          );
        });
      }
      assert.deepEqual(world.problems, []);
    });
  }

  Deno.test("the proxy's nftables rules enforce NetworkPolicies and Services, and are restored when lost", async (t) => {
    await using world = await World.make("nft", 66);
    using ends = new DisposableStack();
    const socket = ends.adopt(openNetfilter(), (each) => each.close());
    const [a, b, c] = await Promise.all([world.addPod(1, 2), world.addPod(1, 3), world.addPod(1, 4)]);
    const service = world.addService([a]);
    const toA = (
      client: Host,
      isOpen: boolean,
    ) => [{ client, to: a.ip, isOpen }, { client, to: service, port: 80, isOpen }];
    // An ordinary user's socket, and smaller.
    const proxy = await world.startProxy(1, async () => ({ ...openNetfilter(), maxBytes: 60_000 }));
    show(world, a, "server");
    show(world, b, "friend");

    await t.step("the rules block a pod until the API shows it, and filter the host's other addresses", async () => {
      const outside = ends.adopt(new Host("192.0.2.7", "", null), (each) => each.close());
      addAddress(outside, outside.ip);
      outside.serve(8080);
      const friends = { policyTypes: ["Egress"], podSelector: { matchLabels: { app: "friend" } } };
      enact(world, friends);
      await holds([...toA(c, false), { client: b, to: outside.ip, isOpen: false }, ...toA(a, true)]);
      show(world, c, "friend");
      enact(world, { ...friends, egress: [{ to: [{ ipBlock: { cidr: "192.0.2.0/24" } }] }] });
      await holds([...toA(c, false), { client: c, to: outside.ip, isOpen: true }]);
    });
    await t.step("the rules follow a label change, and always admit the host", async () => {
      enact(world, fromFriends);
      await holds(toA(c, true));
      show(world, c, "stranger");
      await holds([...toA(c, false), ...toA(b, true), ...toA(world.machine, true)]);
    });
    await t.step("the rules drop packets that a pod sends with a spoofed source address", async () => {
      addAddress(c, b.ip);
      const inbox = ends.adopt(a.udpSocket(a.ip, 9), (each) => each.close());
      for (const [i, sender] of [c, b].entries()) {
        await ends.adopt(sender.udpSocket(b.ip), (each) => each.close()).send(Uint8Array.of(i), inbox.addr);
      }
      assert.deepEqual([...(await inbox.receive())[0]], [1]);
    });
    await t.step("Services of many sizes are written in several batches, and unused maps are deleted", async () => {
      const unused = (length: number) =>
        Array.from({ length }, (_, i) => ({ addresses: [world.at(`${9 + (i >> 8)}.${i & 255}`)] }));
      const all = [2_000, ...Array(20).keys()].map((size) => world.addService(unused(size)));
      await holds([{ client: b, to: world.addService([a]), port: 80, isOpen: true }]);
      for (const ip of all) world.setEndpoints(ip, [a]);
      await holds(all.map((to) => ({ client: b, to, port: 80, isOpen: true })));
    });
    await t.step("the nftables tables are restored after another program deletes them", async () => {
      const tables = [["sauropod-66-services", "output"], ["sauropod-66-policies", "senders"]] as const;
      commit(socket, tables.flatMap(([table]) => dropTable(table)));
      await eventuallyEquals(() => tables.every(([table, chain]) => hasRules(socket, table, chain)), true);
      await holds([...toA(c, false), ...toA(b, true)]);
    });
    await t.step("the tables outlive their proxy, and its successor applies the changes since", async () => {
      await proxy.stop();
      world.objects.clear(networkPolicies);
      await holds([...toA(c, false), ...toA(b, true)]);
      await world.startProxy(2);
      await holds(toA(c, true));
    });
    assert.deepEqual(world.problems, []);
  });

  Deno.test("a proxy that may not read NetworkPolicies reports it, and still starts", async () => {
    await using world = await World.make("userspace", 68);
    world.objects.forbidden.add(networkPolicies);
    await world.startProxy(1);
    world.objects.forbidden.clear();
    await eventuallyEquals(() => world.problems, ["NetworkPolicies are not enforced: forbidden", ""]);
  });

  Deno.test("a failure to write kernel rules is reported only when a NetworkPolicy needs them", async () => {
    await using world = await World.make("userspace", 67);
    const refuse = () => Promise.reject(new Error("no netlink"));
    await (await world.startProxy(1, refuse)).stop();
    assert.equal(world.problems.length, 0);
    enact(world, fromFriends);
    await world.startProxy(1, refuse);
    assert.deepEqual(world.problems, ["NetworkPolicies are not enforced: no netlink"]);
  });
});

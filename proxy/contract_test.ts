/** These tests check Services as clients see them, in every proxy mode. */
import assert from "node:assert/strict";
import { endpointSlices, networkPolicies, nodes, pods, services } from "../api/resources.ts";
import { inOwnNetwork } from "../containers/testing/own_network.ts";
import { answerOf, type Host } from "./testing/hosts.ts";
import { serviceAt, sliceAt } from "./testing/objects.ts";
import { endpointOf, eventuallyEquals, World } from "./testing/world.ts";

/** `a` and `b` are pods of the first worker, `c` of the second. */
type Scene = { readonly world: World } & Readonly<Record<"machine" | "a" | "b" | "c", Host>>;
type Cases = Readonly<Record<string, (scene: Scene) => Promise<void>>>;

async function answers(count: number, client: Host, ip: string, port = 80, protocol = "TCP"): Promise<string[]> {
  const all: string[] = [];
  while (all.length < count && all.at(-1) !== "silent") all.push((await client.ask(ip, port, protocol)).by);
  return all;
}

/** Until exactly these answer. @param at `ip`, `ip:port` or `ip:port/UDP` */
function reaches(client: Host, at: string, ...expected: (Host | "refused" | "closed")[]): Promise<void> {
  const [ip = "", port = 80, protocol] = at.split(/[:/]/);
  const names = expected.map((each) => typeof each === "string" ? each : each.ip);
  return eventuallyEquals(async () => new Set(await answers(25, client, ip, Number(port), protocol)), new Set(names));
}

const terminating = { conditions: { ready: false, serving: true, terminating: true } };

const everywhere: Cases = {
  async "a ClusterIP serves the host, local and remote pods and the endpoint itself, only at its port"(
    { world, machine, a, b, c },
  ) {
    const ip = world.addService([a]);
    for (const client of [machine, a, b, c]) {
      await reaches(client, ip, a);
      await reaches(client, `${ip}:80/UDP`, a);
      assert.equal((await client.ask(ip, 8080)).by, "refused");
    }
  },
  async "1,000 connections are spread evenly over three endpoints"({ world, machine, a, b, c }) {
    const ip = world.addService([a, b, c]);
    await reaches(machine, ip, a, b, c);
    const counts = [...Map.groupBy(await answers(1_000, machine, ip), String).values()].map(({ length }) => length);
    const chiSquared = counts.reduce((sum, count) => sum + (count - 1_000 / 3) ** 2 / (1_000 / 3), 0);
    assert.ok(chiSquared < 27.6, `${counts}`); // two degrees of freedom, p = 1e-6
  },
  async "connections go to ready endpoints, then to terminating ones, and are refused without any"({ world, a, b, c }) {
    const ip = world.addService([]);
    for (const some of [[a], [a, b, c], [b, c], [a, c]]) {
      world.setEndpoints(ip, some);
      await reaches(b, ip, ...some);
    }
    world.setEndpoints(ip, [endpointOf(a, terminating), c]);
    await reaches(b, ip, c);
    world.setEndpoints(ip, [endpointOf(a, terminating)]);
    await reaches(b, ip, a);
    world.setEndpoints(ip, []);
    await reaches(b, ip, "refused");
  },
  async "a UDP client with a fixed port reaches the first endpoint, and moves when it is removed"({ world, a, b, c }) {
    const hostname = world.addService([]);
    const socket = b.udpSocket();
    let last = "";
    void Array.fromAsync(socket, ([bytes]) => last = answerOf(bytes).by);
    const ask = () => socket.send(Uint8Array.of(0), { transport: "udp", hostname, port: 80 }).then(() => last);
    for (const endpoint of [a, c]) {
      await ask();
      world.setEndpoints(hostname, [endpoint]);
      await eventuallyEquals(ask, endpoint.ip);
    }
    socket.close();
  },
  async "node ports and a load balancer IP serve traffic until the Service is deleted"({ world, machine, a, b, c }) {
    const ip = world.addService([a, c]);
    const balanced = { ...serviceAt(ip, {}, 30_001), status: { loadBalancer: { ingress: [{ ip: world.at("0.5") }] } } };
    world.objects.put(services, balanced);
    const addresses = ["1.1:30001", "2.1:30001", "0.5"].map((end) => world.at(end));
    for (const at of addresses) for (const client of [machine, b]) await reaches(client, at, a, c);
    world.objects.clear(services);
    for (const at of [ip, ...addresses]) await reaches(machine, at, "refused");
  },
  async "externalTrafficPolicy Local stays on the node, and its health check shows which has pods"(
    { world, machine, a, b, c },
  ) {
    const ip = world.addService([a, b], { externalTrafficPolicy: "Local", healthCheckNodePort: 30_003 }, 30_002);
    const health = () =>
      Promise.all(
        world.nodes.map(({ address }) =>
          fetch(`http://${address}:30003/healthz`).then(
            async (answer) => `${answer.status} ${(await answer.json()).localEndpoints}`,
            () => "none",
          )
        ),
      );
    await reaches(machine, world.at("1.1:30002"), a, b);
    await reaches(machine, world.at("2.1:30002"), "refused");
    await eventuallyEquals(health, ["200 2", "503 0"]);
    world.setEndpoints(ip, [endpointOf(a, terminating), c]);
    await reaches(machine, world.at("1.1:30002"), a);
    await eventuallyEquals(health, ["503 0", "200 1"]);
    world.objects.clear(services);
    await eventuallyEquals(health, ["none", "none"]);
  },
  async "a client with affinity stays when endpoints are added"({ world, a, b, c }) {
    for (const first of [a, c]) {
      const ip = world.addService([first], { sessionAffinity: "ClientIP" });
      await reaches(b, ip, first);
      world.setEndpoints(ip, [a, b, c]);
      await reaches(b, world.addService([a]), a); // so the change before it is in force
      await reaches(b, ip, first);
    }
  },
  async "an endpoint on the loopback is reached, as the API's are"({ world, machine, a }) {
    machine.serve(8080);
    await reaches(a, world.addService([machine]), machine).finally(() => machine.close());
  },
  async "an external IP of the host belongs to the first Service that names it"({ world, machine, a, b, c }) {
    const spec = { externalIPs: [external] };
    const first = world.addService([a], spec);
    world.addService([c], spec);
    for (const client of [machine, b]) await reaches(client, external, a);
    world.objects.put(services, serviceAt(first));
    for (const client of [machine, b]) await reaches(client, external, c);
  },
};

const withPodNetwork: Cases = {
  async "internalTrafficPolicy Local keeps pods to their node"({ world, machine, a, b, c }) {
    const ip = world.addService([a, c], { internalTrafficPolicy: "Local" });
    await reaches(b, ip, a);
    await reaches(c, ip, c);
    await reaches(machine, ip, a, c);
    world.setEndpoints(ip, [c]);
    await reaches(b, ip, world.plane === "nft" ? "refused" : "closed");
  },
  async "hints for the node come before those for its zone, and count only when every endpoint has them"(
    { world, a, b, c },
  ) {
    const moveTo = (zone: string) =>
      world.objects.put(nodes, { metadata: { name: "n1", labels: { "topology.kubernetes.io/zone": zone } } });
    const hinted = (pod: Host, zone: string, ...forNodes: { name: string }[]) =>
      endpointOf(pod, { hints: { forZones: [{ name: zone }], forNodes } });
    moveTo("east");
    const ip = world.addService([hinted(a, "east"), hinted(c, "west")]);
    await reaches(b, ip, a);
    await reaches(c, ip, a, c);
    moveTo("west");
    await reaches(b, ip, c);
    world.setEndpoints(ip, [hinted(a, "east", { name: "n1" }), hinted(c, "west", { name: "n2" })]);
    await reaches(b, ip, a);
    world.setEndpoints(ip, [a, hinted(c, "west", { name: "n1" })]);
    await reaches(b, ip, a, c);
  },
  async "an endpoint sees a source IP that is routable from other machines: the client's or a node's"(
    { world, machine, a, b, c },
  ) {
    const ip = world.addService([a]);
    await reaches(b, ip, a);
    for (const protocol of ["TCP", "UDP"]) {
      for (const client of [machine, b, c]) {
        const { saw } = await client.ask(ip, 80, protocol);
        if (world.plane === "nft" && client !== machine) assert.equal(saw, client.ip);
        else assert.ok(world.nodes.some(({ address }) => address === saw), `${protocol} from ${saw}`);
      }
    }
  },
};

/** Given to the test's own loopback. */
const external = "192.0.2.7";

inOwnNetwork(import.meta.url, () => {
  new Deno.Command("ip", { args: ["address", "add", external, "dev", "lo"] }).outputSync();
  for (const [i, plane] of (["loopback", "userspace", "nft"] as const).entries()) {
    Deno.test(`Services route traffic correctly with the ${plane} data plane`, async (t) => {
      await using world = await World.make(plane, 64 + i);
      const [a, b, c] = await Promise.all([world.addPod(1, 2), world.addPod(1, 3), world.addPod(2, 2)]);
      const first = await world.startProxy(1);
      await world.startProxy(2);
      for (const [name, run] of Object.entries({ ...everywhere, ...plane === "loopback" ? {} : withPodNetwork })) {
        await t.step(name, () => run({ world, machine: world.machine, a, b, c }));
      }
      await t.step("a stored Service, slice or policy that is invalid harms only itself", async () => {
        const ip = world.addService([a]);
        // To the kernel, each of these would be the address and port of that Service.
        const ports = [80 + 0x10000, -1].map((port) => ({ name: "TCP", protocol: "TCP", port, nodePort: 2 ** 20 }));
        world.objects.put(services, { ...serviceAt(ip, { ports }), metadata: { name: "0", namespace: "default" } });
        world.objects.put(endpointSlices, sliceAt("0", [endpointOf(c)]));
        const respelled = ip.replace(/\.(\d+)$/, ".0$1");
        world.objects.put(services, serviceAt(respelled));
        world.setEndpoints(respelled, [c]);
        world.addService([c], { externalIPs: ["1.2.3", "999.0.0.1", "0.0.0.0", respelled] });
        world.addService(JSON.parse('[{}, { "addresses": [] }, { "addresses": ["db.example"] }]'));
        world.addService(JSON.parse("[null]"));
        const ingress = [{ from: [{ ipBlock: {} }], ports: [{ port: 70_000 }, { port: 9, endPort: 1 }] }];
        const spec = { podSelector: { matchExpressions: [{ key: "a" }] }, policyTypes: ["Ingress"], ingress };
        const policy = { metadata: { name: "invalid", namespace: "other" }, spec };
        world.objects.put(pods, ...[a, b, c].map(({ ip }) => ({ metadata: { name: ip }, status: { podIP: ip } })));
        world.objects.put(networkPolicies, policy);
        await reaches(b, world.addService([c]), c);
        await reaches(b, ip, a);
      });
      await t.step("the other proxy keeps serving when one stops", async () => {
        const ip = world.addService([a]);
        await reaches(b, ip, a);
        await first.stop();
        assert.equal((await b.ask(ip)).by, a.ip);
        world.setEndpoints(ip, [c]);
        await reaches(b, ip, c);
      });
      assert.deepEqual(world.problems, []);
    });
  }
});

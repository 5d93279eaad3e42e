/** The nftables table and the kernel's connection tracking meet the model, in a network namespace of their own. */
import { endpointSlices, nodes, services } from "../../../api/resources.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { inOwnNetwork } from "../../../containers/testing/own_network.ts";
import type { Host } from "../../../proxy/testing/hosts.ts";
import { serviceAt, sliceAt } from "../../../proxy/testing/objects.ts";
import { endpointOf, eventuallyEquals, World } from "../../../proxy/testing/world.ts";
import { compareHistory, endpointPort, type Flow, type FlowNetwork, place } from "./history.ts";

const seeds = Number(Deno.env.get("SERVICE_SEEDS") ?? 5);
const question = utf8("?");
const answerTimeoutMs = 10_000;

function serve(pod: Host, servers: DisposableStack): void {
  const tcp = servers.use(pod.within(() => Deno.listen({ hostname: pod.ip, port: endpointPort })));
  const udp = servers.adopt(pod.udpSocket(pod.ip, endpointPort), (socket) => socket.close());
  async function answer(connection: Deno.Conn): Promise<void> {
    using _ = connection;
    while (await connection.read(new Uint8Array(1)) !== null) await connection.write(utf8(pod.ip));
  }
  void Array.fromAsync(tcp, (connection) => void answer(connection).catch(() => {}));
  void Array.fromAsync(udp, ([, from]) => void udp.send(utf8(pod.ip), from).catch(() => {}));
}

async function openTcp(client: Host, hostname: string, port: number): Promise<Flow> {
  const connection = await client.within(() => Deno.connect({ hostname, port })).catch(() => null);
  async function ask(): Promise<string | null> {
    const bytes = new Uint8Array(32);
    await connection?.write(question);
    return fromUtf8(bytes.subarray(0, await connection?.read(bytes) ?? 0)) || null;
  }
  return { ask: () => ask().catch(() => null), close: () => connection?.close() };
}

/** @param roundTrip makes an exchange with a pod, which outlasts an answer that is already on its way */
function openUdp(client: Host, hostname: string, port: number, roundTrip: () => Promise<unknown>): Flow {
  const socket = client.udpSocket();
  let answer = Promise.withResolvers<string | null>();
  void Array.fromAsync(socket, ([bytes]) => answer.resolve(fromUtf8(bytes)));
  async function ask(isAnswerDue: boolean): Promise<string | null> {
    const { promise, resolve } = answer = Promise.withResolvers();
    await socket.send(question, { transport: "udp", hostname, port });
    const timer = setTimeout(() => resolve(null), answerTimeoutMs);
    if (!isAnswerDue) await roundTrip().then(() => resolve(null));
    return await promise.finally(() => clearTimeout(timer));
  }
  return { ask, close: () => socket.close() };
}

inOwnNetwork(import.meta.url, () => {
  Deno.test("nftables places and keeps the flows of generated histories as the model of kube-proxy does", async () => {
    await using world = await World.make("nft", 64);
    using servers = new DisposableStack();
    const { objects, machine } = world;
    const client = await world.addPod(1, 9);
    const pods = await Promise.all([world.addPod(1, 2), world.addPod(1, 3), world.addPod(2, 2), world.addPod(2, 3)]);
    for (const pod of pods) serve(pod, servers);
    objects.put(nodes, { metadata: { name: place.nodeName, labels: { "topology.kubernetes.io/zone": place.zone } } });
    let proxy = await world.startProxy(1);
    let markers = 0;
    const network: FlowNetwork = {
      objects,
      endpoints: pods.map(({ ip, node }) => ({ ip, nodeName: node })),
      keepsFlows: true,
      clusterIPOf: (seed) => world.at(`${200 + (seed >> 8) % 50}.${seed & 255}`),
      // A marker Service is written after the changes, and leads to one pod alone once the proxy knows the node's zone.
      async settle() {
        const ip = world.at(`${192 + (++markers >> 8) % 8}.${markers & 255}`);
        const hinted = pods.map((pod, i) =>
          endpointOf(pod, { hints: { forZones: [{ name: i === 0 ? place.zone : "other" }] } })
        );
        objects.put(services, serviceAt(ip));
        objects.put(endpointSlices, sliceAt(ip, hinted));
        const answers = () => Promise.all(Array.from({ length: 16 }, async () => (await client.ask(ip)).by));
        await eventuallyEquals(async () => [...new Set(await answers())], [pods[0].ip]);
      },
      async restartProxy() {
        await proxy.stop();
        proxy = await world.startProxy(1);
      },
      async open(protocol, at) {
        const [from, host, port] = "clusterIP" in at
          ? [client, at.clusterIP, 80]
          : [machine, world.at("1.1"), at.nodePort];
        if (protocol === "TCP") return await openTcp(from, host, port);
        return openUdp(from, host, port, () => machine.ask(pods[0].ip, 8080));
      },
    };
    let flows = 0;
    for (let seed = 1; seed <= seeds; seed++) flows += await compareHistory(seed, network);
    console.log(`${flows} flows agree with the model`);
  });
});

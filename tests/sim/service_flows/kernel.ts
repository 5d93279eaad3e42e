/** Plays histories to a proxy that programs the kernel. It needs a network namespace of its own. */
import type { Node } from "../../../api/gen/types.ts";
import { endpointSlices, nodes, services } from "../../../api/resources.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import type { Host } from "../../../proxy/testing/hosts.ts";
import { serviceAt, sliceAt } from "../../../proxy/testing/objects.ts";
import { endpointOf, eventuallyEquals, World } from "../../../proxy/testing/world.ts";
import { compareHistory, endpointPort, type Flow, type FlowNetwork, place } from "./history.ts";

export interface KernelProxy {
  start(world: World): Promise<{ stop(): Promise<void> }>;
  /** Whether it is kube-proxy, which drops some connections, and treats the node's own as if they had no traffic policy. */
  readonly isKubeProxy: boolean;
}

/** The kernel completes a connection by itself, so one that takes this long has been dropped. */
const droppedAfterMs = 1_000;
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

async function openTcp(client: Host, hostname: string, port: number, mayDrop: boolean): Promise<Flow> {
  const options = { hostname, port, ...mayDrop && { signal: AbortSignal.timeout(droppedAfterMs) } };
  const connection = await client.within(() => Deno.connect(options)).catch(() => null);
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

/** Returns the number of flows that were judged. @throws Error at the first difference from the model */
export async function compareInKernel({ start, isKubeProxy }: KernelProxy, seeds: number): Promise<number> {
  await using world = await World.make("nft", 64);
  using servers = new DisposableStack();
  const { objects, machine } = world;
  const client = await world.addPod(1, 9);
  const pods = await Promise.all([world.addPod(1, 2), world.addPod(1, 3), world.addPod(2, 2), world.addPod(2, 3)]);
  for (const pod of pods) serve(pod, servers);
  const node: Node = {
    metadata: { name: place.nodeName, labels: { "topology.kubernetes.io/zone": place.zone } },
    status: { addresses: [{ type: "InternalIP", address: world.at("1.1") }] },
  };
  objects.put(nodes, node);
  let proxy = await start(world);
  await using _ = { [Symbol.asyncDispose]: () => proxy.stop() };
  let markers = 0;
  /** A marker Service is written after the changes, and leads to one pod alone once the proxy knows the node's zone. */
  async function awaitMarker(): Promise<void> {
    const ip = world.at(`${192 + (++markers >> 8) % 8}.${markers & 255}`);
    const hinted = pods.map((pod, i) =>
      endpointOf(pod, { hints: { forZones: [{ name: i === 0 ? place.zone : "other" }] } })
    );
    objects.put(services, serviceAt(ip));
    objects.put(endpointSlices, sliceAt(ip, hinted));
    const answers = () => Promise.all(Array.from({ length: 16 }, async () => (await client.ask(ip)).by));
    await eventuallyEquals(async () => [...new Set(await answers())], [pods[0].ip]);
  }
  const network: FlowNetwork = {
    objects,
    endpoints: pods.map(({ ip, node }) => ({ ip, nodeName: node })),
    keepsFlows: true,
    hasOneSlice: isKubeProxy,
    clusterIPOf: (seed) => world.at(`${200 + (seed >> 8) % 50}.${seed & 255}`),
    async settle() {
      await awaitMarker();
      // kube-proxy removes stale flows after it has written its rules, and before its next write.
      if (isKubeProxy) await awaitMarker();
    },
    async restartProxy() {
      await proxy.stop();
      proxy = await start(world);
    },
    async open(protocol, at) {
      const [from, host, port] = "clusterIP" in at
        ? [client, at.clusterIP, 80]
        : [isKubeProxy ? client : machine, world.at("1.1"), at.nodePort];
      if (protocol === "TCP") return await openTcp(from, host, port, isKubeProxy);
      return openUdp(from, host, port, () => machine.ask(pods[0].ip, 8080));
    },
  };
  let flows = 0;
  for (let seed = 1; seed <= seeds; seed++) flows += await compareHistory(seed, network);
  return flows;
}

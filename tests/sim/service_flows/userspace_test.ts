/** The userspace proxy meets the model in virtual time. */
import { nodes } from "../../../api/resources.ts";
import { fromUtf8, utf8 } from "../../../base/bytes.ts";
import { tcpAddress } from "../../../platform/address.ts";
import type { ByteConnection, Platform } from "../../../platform/mod.ts";
import { createWorld } from "../../../platform/sim/mod.ts";
import { startProxy } from "../../../proxy/mod.ts";
import { Objects } from "../../../proxy/testing/objects.ts";
import { seedsOfVariable } from "../../kit/seeds.ts";
import { compareHistory, endpointPort, type Flow, type FlowNetwork, place } from "./history.ts";

const seeds = seedsOfVariable("SERVICE_SEEDS", 15);
const nodeAddress = "127.64.1.1";
const endpoints = ["n1", "n1", "n2", "n2"].map((nodeName, i) => ({ ip: `127.64.16.${i + 2}`, nodeName }));
const question = utf8("?");

async function serve({ network: { streams, datagrams } }: Platform, ip: string): Promise<void> {
  const socket = await datagrams.bind({ host: ip, port: endpointPort }, (_, from) => socket.send(utf8(ip), from));
  async function answer(connection: ByteConnection): Promise<void> {
    while (await connection.read(new Uint8Array(1)) !== null) await connection.write(utf8(ip));
  }
  await streams.listen(tcpAddress(ip, endpointPort), {}, (connection) => {
    void answer(connection).catch(() => {}).finally(() => connection.close());
  });
}

async function openTcp({ network }: Platform, host: string, port: number): Promise<Flow> {
  const connection = await network.streams.dial(tcpAddress(host, port)).catch(() => null);
  async function ask(): Promise<string | null> {
    const bytes = new Uint8Array(32);
    await connection?.write(question);
    return fromUtf8(bytes.subarray(0, await connection?.read(bytes) ?? 0)) || null;
  }
  return { ask: () => ask().catch(() => null), close: () => connection?.close() };
}

async function openUdp({ network, timers }: Platform, host: string, port: number): Promise<Flow> {
  let answer: string | null = null;
  const socket = await network.datagrams.bind({ host: "127.0.0.1", port: 0 }, (bytes) => answer = fromUtf8(bytes));
  async function ask(): Promise<string | null> {
    answer = null;
    socket.send(question, { host, port });
    await timers.sleep(100);
    return answer;
  }
  return { ask, close: () => void socket.close() };
}

async function compareSeed(seed: number, platform: Platform): Promise<number> {
  const objects = new Objects();
  objects.put(nodes, { metadata: { name: place.nodeName, labels: { "topology.kubernetes.io/zone": place.zone } } });
  for (const { ip } of endpoints) await serve(platform, ip);
  const network = { nodeOf: () => place.nodeName, listenPort: () => null };
  const start = () =>
    startProxy({ ...place, nodeAddress, network, timers: {} }, { ...platform, client: objects.client });
  let proxy = start();
  await proxy.ready;
  const flowNetwork: FlowNetwork = {
    objects,
    endpoints,
    keepsFlows: false,
    clusterIPOf: () => "127.64.240.9",
    settle: () => platform.timers.sleep(100),
    async restartProxy() {
      await proxy.stop();
      proxy = start();
      await proxy.ready;
    },
    open(protocol, at) {
      const open = protocol === "TCP" ? openTcp : openUdp;
      return "clusterIP" in at ? open(platform, at.clusterIP, 80) : open(platform, nodeAddress, at.nodePort);
    },
  };
  return await compareHistory(seed, flowNetwork).finally(() => proxy.stop());
}

Deno.test("the userspace proxy places and keeps the flows of generated histories as the model of kube-proxy does", async () => {
  let flows = 0;
  for (const seed of seeds) {
    const world = createWorld({ seed });
    flows += await world.complete(compareSeed(seed, world.host("node").platform), 600_000);
  }
  console.log(`${flows} flows agree with the model`);
});

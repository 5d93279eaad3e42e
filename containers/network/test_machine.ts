/** The part of machine_network_test.ts that runs in its own network namespace. */
import { deepStrictEqual as deepEqual, ok, rejects, strictEqual as equal } from "node:assert/strict";
import { createDisk } from "../../platform/deno/disk.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { sandboxSpec, type TestWorld, withWorld } from "../launch/testing.ts";
import { createClusterNetwork, nftablesCall, routeCall } from "./cluster_network.ts";
import { ipv4Bytes, parseRange } from "./addresses.ts";
import { readGatewayRoutes, readLinkNames } from "./host.ts";
import {
  addAddressMessage,
  createBridgeMessage,
  createVethMessage,
  linkUpMessage,
  loopbackIndex,
  routeMessage,
} from "./links.ts";
import { findFirewall } from "./firewall.ts";
import { linkForAddress } from "./own_links.ts";
import { addPeerRoute, addTunnelRoute, removePeerRoute } from "./peer_routes.ts";
import { createPodNetwork } from "./pod_network.ts";
import { deleteTableMessage, drop, replaceTableMessage } from "./rules.ts";

const cluster = { clusterCidr: "10.64.0.0/16", serviceCidr: "10.64.240.0/20", balancerCidr: "10.64.0.0/24" };
const outside = "203.0.113.1";
const machine = "203.0.113.2";
const link = (index: number, name: string) => ({ index, name, hardwareAddress: Uint8Array.of(2, 0, 0, 0, 0, index) });

/** Starts a host behind the default route. It responds on the cluster's addresses, so leaked packets are detected. */
async function runOutside({ launcher, directory }: TestWorld) {
  const bridge = link(50, "uplink0");
  const cable = link(51, "cable0");
  const inner = link(52, "eth0");
  await launcher.changeNetwork([
    routeCall("switch lo on", linkUpMessage(loopbackIndex)),
    routeCall("make uplink0", createBridgeMessage(bridge)),
    routeCall("give uplink0 its address", addAddressMessage(bridge.index, parseRange(`${machine}/24`))),
    routeCall("switch uplink0 on", linkUpMessage(bridge.index)),
  ]);
  const local = (range: string) =>
    routeCall(`answer for ${range}`, routeMessage({ kind: "local", to: parseRange(range) }), "sandbox");
  const sandbox = await launcher.runSandbox(sandboxSpec(`${directory}/outside`, {
    network: [
      routeCall("connect eth0", createVethMessage(cable, inner, bridge.index)),
      routeCall("switch cable0 on", linkUpMessage(cable.index)),
      routeCall("switch lo on", linkUpMessage(loopbackIndex), "sandbox"),
      routeCall("switch eth0 on", linkUpMessage(inner.index), "sandbox"),
      routeCall("give eth0 its address", addAddressMessage(inner.index, parseRange(`${outside}/24`)), "sandbox"),
      local("10.64.1.99/32"),
      local("10.64.3.0/24"),
      local("10.64.240.0/20"),
      routeCall("route to a pod", gatewayRoute("10.64.1.7/32", machine), "sandbox"),
      routeCall("route to a node", gatewayRoute("10.64.1.1/32", machine), "sandbox"),
    ],
  }));
  await launcher.changeNetwork([routeCall("route by default", gatewayRoute("0.0.0.0/0", outside))]);
  return sandbox;
}

function gatewayRoute(to: string, gateway: string) {
  return routeMessage({ kind: "gateway", to: parseRange(to), gateway: parseRange(`${gateway}/32`).address });
}

async function inNetworkOf(pid: number, script: string): Promise<void> {
  const args = ["--target", String(pid), "--net", "sh", "-ec", script];
  ok((await new Deno.Command("nsenter", { args, stderr: "inherit" }).output()).success, script);
}

const server = `mkdir -p /www/cgi-bin
printf '#!/bin/sh\\necho; echo "$REMOTE_ADDR"\\n' >/www/cgi-bin/who
chmod +x /www/cgi-bin/who
exec httpd -f -p 0.0.0.0:80 -h /www`;

async function tryAll(world: TestWorld, processes: { readonly pid: number }[]): Promise<void> {
  const { launcher, directory } = world;
  const disk = createDisk();
  const shared = createClusterNetwork(cluster, { launcher, disk });
  const [one, two] = [1, 2].map((worker) => {
    return createPodNetwork({ ...cluster, podCidr: `10.64.${worker}.0/24` }, { launcher, disk });
  });
  ok(one !== undefined && two !== undefined);
  const externalHost = await runOutside(world);
  processes.push(externalHost);
  const serve = async (sandboxPid: number) => {
    processes.push(await launcher.start(world.spec(server, { sandboxPid })));
  };
  /** Returns the client address that a server in a sandbox has seen, or "" if it cannot be reached. */
  const ask = async (sandboxPid: number, address: string, port = 80) => {
    const command = `printf 'GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n' | nc -w 2 ${address} ${port}`;
    const { stdout } = await world.run(command, { sandboxPid });
    return stdout.trim().split("\n").at(-1);
  };
  const askFromMachine = async (address: string) => {
    const response = await fetch(`http://${address}/cgi-bin/who`, { signal: AbortSignal.timeout(2_000) });
    return (await response.text()).trim();
  };
  const onceServing = (address: string) =>
    until(() => askFromMachine(address).catch(() => null), { description: `${address} to answer`, intervalMs: 20 });
  await serve(externalHost.pid);
  equal(await onceServing(outside), machine);

  // A packet for a non-existent pod leaks out of the host until the unreachable route is added.
  equal(await askFromMachine("10.64.3.4"), machine);
  await shared.addUnreachableRoutes();
  await rejects(askFromMachine("10.64.3.4"));

  const { lacking, listenPort } = await one.setUp();
  deepEqual(lacking, []);
  await Promise.all([one.setUp(), two.setUp()]);
  const addresses = ["10.64.1.7", "10.64.1.8", "10.64.2.7"];
  const pods = await Promise.all(addresses.map((address) => {
    const network = address.startsWith("10.64.1.") ? one : two;
    return launcher.runSandbox(sandboxSpec(`${directory}/${address}`, { network: network.callsFor(address) }));
  }));
  processes.push(...pods);
  const [first, neighbour, far] = pods.map((pod) => pod.pid);
  ok(first !== undefined && neighbour !== undefined && far !== undefined);
  await serve(first);
  equal(await onceServing("10.64.1.7"), "10.64.1.1");
  equal(await ask(neighbour, "10.64.1.7"), "10.64.1.8", "a pod of the same worker, by its own address");
  equal(await ask(far, "10.64.1.7"), "10.64.2.7", "a pod of another worker, by its own address");
  equal(await ask(first, outside), machine, "the world outside sees the machine");
  equal(await ask(externalHost.pid, "10.64.1.7"), "", "the world outside begins no connection with a pod");

  // Simulates a pod that an earlier release attached to the bridge and that has survived an upgrade.
  const port = link(60, "old0");
  const eth0 = link(61, "eth0");
  const old = await launcher.runSandbox(sandboxSpec(`${directory}/old`, {
    network: [
      routeCall("connect eth0", createVethMessage(port, eth0, linkForAddress(ipv4Bytes(one.nodeAddress)).index)),
      routeCall("switch eth0 on", linkUpMessage(eth0.index), "sandbox"),
      routeCall("switch old0 on", linkUpMessage(port.index)),
      routeCall("give eth0 its address", addAddressMessage(eth0.index, parseRange("10.64.1.9/24")), "sandbox"),
    ],
  }));
  processes.push(old);
  await serve(old.pid);
  await onceServing("10.64.1.9");
  equal(await ask(old.pid, "10.64.1.7"), "10.64.1.9");

  // A Service may use the same port as a host program that is bound to the wildcard address.
  const respondWith = (text: string) => () => new Response(`\n${text}`);
  const wildcardServer = Deno.serve({ hostname: "0.0.0.0", port: 8080, onListen() {} }, respondWith("program"));
  const exact = Deno.serve({ hostname: "10.64.240.9", port: listenPort(8080), onListen() {} }, respondWith("service"));
  equal(await ask(far, "10.64.240.9", 8080), "service");
  equal(await askFromMachine("10.64.240.9:8080"), "service");
  const balancer = Deno.serve(
    { hostname: "10.64.0.9", port: listenPort(8080), onListen() {} },
    respondWith("balancer"),
  );
  equal(await ask(far, "10.64.0.9", 8080), "balancer");
  equal(await askFromMachine("10.64.0.9:8080"), "balancer");
  equal(await ask(far, "10.64.240.10", 8080), "", "only a Service answers at a Service's address");
  equal(await ask(far, "10.64.240.10", listenPort(8080)), "");
  equal(await ask(far, "10.64.1.1", 8080), "program");
  equal(await ask(externalHost.pid, "10.64.1.1", 8080), "", "a node is there for its cluster only");
  equal(await ask(externalHost.pid, machine, 8080), "program");
  const otherRange = { clusterCidr: "10.65.0.0/16", podCidr: "10.65.1.0/24", serviceCidr: "10.65.240.0/20" };
  const other = createPodNetwork(otherRange, { launcher, disk });
  await other.setUp();
  const otherClusterSandbox = await launcher.runSandbox(
    sandboxSpec(`${directory}/stranger`, { network: other.callsFor("10.65.1.7") }),
  );
  processes.push(otherClusterSandbox);
  equal(await ask(otherClusterSandbox.pid, "10.64.1.7"), "", "another cluster's pod");
  equal(await ask(otherClusterSandbox.pid, "10.64.240.9", 8080), "", "another cluster's pod");
  equal(await ask(otherClusterSandbox.pid, machine, 8080), "program");
  await rejects(askFromMachine("10.64.240.10"));
  await Promise.all([exact.shutdown(), balancer.shutdown(), wildcardServer.shutdown()]);

  // A host of the cluster on the same link: the other cluster's table must let its packets through.
  const withPeers = (...peers: string[]) =>
    createClusterNetwork({ ...cluster, peers: async () => peers }, { launcher, disk }).setUp();
  await withPeers(`${outside}/32`);
  equal(await ask(externalHost.pid, "10.64.1.7"), outside, "a second cluster keeps no host from the first one's pods");
  await withPeers();
  equal(await ask(externalHost.pid, "10.64.1.7"), "");

  // Simulates a host behind a router, with its tunnel end set up by iproute2 and a reduced MTU.
  const peer = { machine: "198.51.100.7", podCidr: "10.64.9.0/24" };
  await inNetworkOf(
    externalHost.pid,
    `ip address add ${peer.machine}/32 dev lo
    ip address add 10.64.9.5/32 dev lo
    ip route del 10.64.1.7; ip route del 10.64.1.1
    ip link add vx address 0a:58:c6:33:64:07 mtu 1450 type vxlan id 1 dstport 8564 local ${peer.machine} remote ${machine}
    ip link set vx up
    ip route add 10.64.0.0/22 via ${machine} dev vx onlink src 10.64.9.5
    ip neighbour add ${machine} lladdr 0a:58:cb:00:71:02 dev vx`,
  );
  await inNetworkOf(Deno.pid, "ip link set uplink0 mtu 1400");
  await withPeers(`${peer.machine}/32`, peer.podCidr);
  await rejects(addPeerRoute(peer, machine, { launcher }));
  for (let i = 0; i < 2; i++) await addTunnelRoute(peer, { machine, nodeAddress: "10.64.1.1" }, { launcher });
  equal(await ask(far, "10.64.9.5"), "10.64.2.7", "a pod behind the tunnel sees the pod's own address");
  equal(await askFromMachine("10.64.9.5"), "10.64.1.1");
  equal(await ask(externalHost.pid, "10.64.1.7"), "10.64.9.5");
  processes.push(await launcher.start(world.spec("nc -l -p 81 -e wc -c", { sandboxPid: externalHost.pid })));
  const upload = "head -c 1000000 /dev/zero | nc -w 5 10.64.9.5 81";
  await until(async () => (await world.run(upload, { sandboxPid: far })).stdout.trim() === "1000000");
  await withPeers("198.51.100.8/32", peer.podCidr);
  await rejects(askFromMachine("10.64.9.5"), "the tunnel takes packets from the cluster's hosts only");
  await removePeerRoute(peer, { launcher });
  ok(!(await readGatewayRoutes(disk)).some(({ to }) => to.address[2] === 9));

  // A host firewall that drops forwarded packets is detected.
  const test = () => findFirewall({ ...cluster, directory: `${directory}/firewall`, marks: {} }, { launcher, disk });
  equal(await test(), null);
  const dropped = [{ hook: "forward", expressions: drop() }] as const;
  await launcher.changeNetwork([nftablesCall("drop all", replaceTableMessage("other", dropped))]);
  equal(await test(), "forward");
  await launcher.changeNetwork([nftablesCall("forget the other firewall", deleteTableMessage("other"))]);

  // These addresses have no owner: one in a bridge's range, one of a removed worker, and one of a Service.
  for (const unusedAddress of ["10.64.1.99", "10.64.3.4", "10.64.240.7"]) {
    await rejects(askFromMachine(unusedAddress), unusedAddress);
    equal(await ask(far, unusedAddress), "", unusedAddress);
  }
  await one.release("10.64.1.7");
  await one.release("10.64.1.7");
  const replacementSandbox = await launcher.runSandbox(
    sandboxSpec(`${directory}/successor`, { network: one.callsFor("10.64.1.7") }),
  );
  processes.push(replacementSandbox);
  equal(await ask(neighbour, "10.64.1.7"), "", "nobody listens there yet");
  await serve(replacementSandbox.pid);
  equal(await onceServing("10.64.1.7"), "10.64.1.1");

  await createClusterNetwork(otherRange, { launcher, disk }).tearDown();
  await shared.tearDown();
  await shared.tearDown();
  await rejects(askFromMachine("10.64.1.99"));
  deepEqual((await readLinkNames(disk)).filter((name) => name.startsWith("sp-")), []);
  equal(Deno.readTextFileSync("/proc/sys/net/ipv4/conf/default/forwarding").trim(), "0");
  await shared.removeUnreachableRoutes();
  await shared.removeUnreachableRoutes();
  equal(await askFromMachine("10.64.3.4"), machine, "nothing is left");
}

if (import.meta.main) {
  await withWorld(async (world) => {
    const processes: { readonly pid: number }[] = [];
    try {
      await tryAll(world, processes);
    } finally {
      await world.launcher.signal(processes.map(({ pid }) => pid), "SIGKILL");
    }
  });
}

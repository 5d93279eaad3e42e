/** The router between Kubernetes's programs. It runs in their directory, as root of new user, network and mount namespaces. */
import { denoRunCommand, ownProgram } from "../../../cluster/directory/mod.ts";
import { cliPlatform } from "../../../cluster/host/access/mod.ts";
import { createNetworkLauncher } from "../../../cluster/host/network/mod.ts";
import { forwardPort } from "../../../cluster/host/rootless/mod.ts";
import { type Command, hostEnvironment, runCommand } from "../../../cluster/system/mod.ts";
import { DelayRelay, PacketFaults } from "../../../containers/packet_faults/mod.ts";
import { namespaceFlags, routerAddress, type RouterRequest } from "./network.ts";
import { serveRequests } from "./subprocess.ts";

const platform = cliPlatform();
const relayCommand = denoRunCommand(ownProgram, [], ownProgram.file("cluster/entry/delay_relay.ts"));
const relay = new DelayRelay({ ...relayCommand, env: hostEnvironment() }, platform);
const launcher = await createNetworkLauncher(`${Deno.cwd()}/run/network`, platform);
const faults = new PacketFaults(
  { clusterCidr: "192.0.0.0/16" },
  // No kubelet runs here, and nothing has this address.
  { kubeletAddress: "192.0.2.2", relayedRanges: [] },
  { launcher, relay },
);

async function run(command: Command): Promise<void> {
  const { code, stderr } = await runCommand(command, platform);
  if (code !== 0) throw new Error(`${command.program}: ${stderr.trim()}`);
}

async function connect(name: string, address: string, link: string): Promise<void> {
  for (const kind of ["net", "uts"]) await Deno.writeTextFile(`run/${name}.${kind}`, "");
  // The host name is the identity in a program's Leases.
  await run({ program: "unshare", args: [...namespaceFlags(name), "hostname", name] });
  const outside = [
    `link add ${link} up type veth peer name eth0 netns ./run/${name}.net`,
    `address add ${routerAddress} peer ${address} dev ${link}`,
  ];
  await run({ program: "ip", args: ["-batch", "-"], input: outside.join("\n") });
  const inside = [
    "link set lo up",
    "link set eth0 up",
    `address add ${address} peer ${routerAddress} dev eth0`,
    `route add default via ${routerAddress}`,
  ];
  await run({ program: "nsenter", args: [...namespaceFlags(name), "ip", "-batch", "-"], input: inside.join("\n") });
}

await serveRequests<RouterRequest>(async (request) => {
  switch (request.op) {
    case "connect":
      await Deno.writeTextFile("/proc/sys/net/ipv4/ip_forward", "1");
      await Promise.all(request.hosts.map(({ name, address }, i) => connect(name, address, `veth${i}`)));
      for (const { socket, to: { host, port } } of request.forwards) {
        await forwardPort({ from: `unix:${socket}`, to: `tcp:${host}:${port}` }, platform.network);
      }
      return;
    case "break":
      return await faults.set(request.losses, request.delays);
    case "check":
      if (relay.lapse !== undefined) throw new Error(relay.lapse);
  }
});
await relay.stop();
Deno.exit(0);

/** UDP, and ports that differ only in their protocol or address. */
import type { Loose } from "../api.ts";
import { runAgent } from "../agent.ts";
import { createService } from "../containers.ts";
import { type Check, core, read, update } from "../helpers.ts";

const listen = ["udp:8080"];

function reachesPodsByUdp(port: number, spec: Loose): Check {
  return async (api, namespace) => {
    const client = await runAgent(api, namespace, "client", { port, spec });
    for (const nodeName of ["worker-1", "worker-2"]) {
      const { ip } = await runAgent(api, namespace, nodeName, { listen, spec: { nodeName } });
      await client.dials(`udp://${ip}:8080`, `${nodeName} 8080 UDP`);
    }
  };
}

export const containerPortChecks: Readonly<Record<string, Check>> = {
  "intra-pod communication: udp": reachesPodsByUdp(8080, {}),
  "node-pod communication: udp": reachesPodsByUdp(24_321, { hostNetwork: true }),
  async "same port and different protocols"(api, namespace) {
    const [tcp, udp] = ["TCP", "UDP"].map((protocol) => ({
      name: protocol.toLowerCase(),
      port: 80,
      targetPort: 8080,
      protocol,
    }));
    const { clusterIP } = (await createService(api, namespace, { ports: [tcp, udp] })).spec;
    await runAgent(api, namespace, "server", { listen });
    const client = await runAgent(api, namespace, "client");
    for (const ports of [[tcp, udp], [tcp], [udp]]) {
      await update(api, `${core(namespace)}/services/s`, ({ spec }) => spec.ports = ports);
      await client.dials(`http://${clusterIP}:80`, ports.includes(tcp) ? "server 8080 GET" : "unreachable");
      await client.dials(`udp://${clusterIP}:80`, ports.includes(udp) ? "server 8080 UDP" : "unreachable");
    }
  },
  async "same hostPort but different hostIP and protocol"(api, namespace) {
    const nodeSelector = { "kubernetes.io/hostname": "worker-1" };
    const { addresses } = (await read(api, "/api/v1/nodes/worker-1")).status;
    const nodeIp = addresses.find(({ type }: Loose) => type === "InternalIP").address;
    const hostPort = 24_323;
    const pods = [["first", "127.0.0.1", "TCP"], ["second", nodeIp, "TCP"], ["third", nodeIp, "UDP"]];
    for (const [name, hostIP, protocol] of pods) {
      const container = { ports: [{ containerPort: 8080, hostPort, hostIP, protocol }] };
      await runAgent(api, namespace, name, { listen, container, spec: { nodeSelector } });
    }
    const client = await runAgent(api, namespace, "client", {
      port: 24_322,
      spec: { nodeSelector, hostNetwork: true },
    });
    for (const [name, hostIP, protocol] of pods) {
      await client.dials(`${protocol === "UDP" ? "udp" : "http"}://${hostIP}:${hostPort}`, name);
    }
  },
};

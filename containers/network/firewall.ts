import type { Disk } from "../../platform/mod.ts";
import { type Launcher, LaunchError, type NetworkCall, type SandboxSpec } from "../launch/types.ts";
import { ipv4Bytes } from "./addresses.ts";
import type { ClusterNetworkConfig, NetworkDeps } from "./cluster_network.ts";
import { createPodNetwork } from "./pod_network.ts";

/** The numbers of two pod CIDRs that no node uses. */
const testWorkers = [238, 239] as const;
const port = 9;

/** The two probes detect any firewall that drops packets, whether Docker, ufw, firewalld or manual rules. */
const labels = { machine: "connect to the host", pod: "connect to another pod" } as const;

/**
 * Tests whether a host firewall blocks pods from Services or from each other. It sends packets instead of reading
 * rules, since there are many kinds of firewall. It takes milliseconds if they pass, and three seconds if not.
 * @param directory a temporary directory for the test sandboxes
 * @return a sentence with the problem and its remedy, or null if there is none
 */
export async function findFirewall(
  config: ClusterNetworkConfig & Pick<SandboxSpec, "directory" | "marks">,
  deps: NetworkDeps & {
    readonly launcher: Pick<Launcher, "runSandbox" | "signal">;
    readonly disk: Pick<Disk, "remove">;
  },
): Promise<string | null> {
  const { clusterCidr, directory, marks } = config;
  const prefix = clusterCidr.split(".").slice(0, 2).join(".");
  const [near, far] = testWorkers.map((worker) => {
    return createPodNetwork({ ...config, podCidr: `${prefix}.${worker}.0/24` }, deps);
  });
  if (near === undefined || far === undefined) return null;
  const [asker, asked] = [near, far].map((network) => network.nodeAddress.replace(/1$/, "2"));
  const sandboxes: { readonly pid: number; readonly ended: Promise<void> }[] = [];
  const run = async (name: string, network: readonly NetworkCall[]) => {
    const { launcher } = deps;
    sandboxes.push(await launcher.runSandbox({ ...bareSandbox, directory: `${directory}/${name}`, network, marks }));
  };
  try {
    await near.setUp();
    await far.setUp();
    await run("asked", far.callsFor(asked ?? ""));
    await run("asker", [
      ...near.callsFor(asker ?? ""),
      { side: "sandbox", kind: "reach", label: labels.machine, address: socketAddress(near.nodeAddress, port) },
      { side: "sandbox", kind: "reach", label: labels.pod, address: socketAddress(asked ?? "", port) },
    ]);
    return null;
  } catch (error) {
    if (!(error instanceof LaunchError)) throw error;
    if (error.step === labels.machine) return explain("Services", clusterCidr);
    if (error.step === labels.pod) return explain("each other and other networks", clusterCidr);
    throw error;
  } finally {
    await deps.launcher.signal(sandboxes.map((sandbox) => sandbox.pid), "SIGKILL");
    await Promise.all(sandboxes.map((sandbox) => sandbox.ended));
    // In parallel, because each waits for the kernel to release its links and tables.
    await Promise.all([near.tearDown(), far.tearDown()]);
    await deps.disk.remove(directory, { recursive: true });
  }
}

function explain(whom: string, range: string): string {
  return `A firewall of this machine keeps pods from ${whom}. Let ${range} pass: ` +
    `ufw allow from ${range} && ufw route allow from ${range}; ` +
    `or firewall-cmd --zone=trusted --add-source=${range}; ` +
    `or, with Docker's rules, iptables -I FORWARD -s ${range} -j ACCEPT && iptables -I FORWARD -d ${range} -j ACCEPT; ` +
    `or, in a table of nftables, nft insert rule inet filter forward ip saddr ${range} accept, the same with daddr, ` +
    `and the first also for the chain input`;
}

const bareSandbox = {
  hostname: "test",
  hostNetwork: false,
  hostIpc: false,
  sharePid: false,
  sysctls: {},
  users: null,
  cgroups: [],
} as const;

/** struct sockaddr_in */
function socketAddress(address: string, port: number): Uint8Array {
  const afInet = 2;
  return Uint8Array.of(afInet, 0, port >> 8, port & 0xff, ...ipv4Bytes(address), 0, 0, 0, 0, 0, 0, 0, 0);
}

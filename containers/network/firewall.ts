import type { Disk } from "../../platform/mod.ts";
import { type Launcher, LaunchError, type NetworkCall, type SandboxSpec } from "../launch/types.ts";
import { ipv4Bytes } from "./addresses.ts";
import type { ClusterNetworkConfig, NetworkDeps } from "./cluster_network.ts";
import { createPodNetwork } from "./pod_network.ts";

/** No node has this /24. Unlike in the cluster's other reserved blocks, only its first address is local to the host. */
const probeBlock = 238;
/** Some firewalls let all high ports pass, so the second is only for a process that cannot bind the first. */
const privilegedPort = 9;
const unprivilegedPort = 19_009;
const labels = {
  input: "connect to the host",
  output: "connect from the host",
  forward: "connect to another pod",
} as const;
const allHooks = ["input", "output", "forward"] as const;

type ProbeConfig = ClusterNetworkConfig & Pick<SandboxSpec, "directory" | "marks"> & {
  /** The connections to try, by their hook. The default is all three. */
  readonly hooks?: readonly (keyof typeof labels)[] | undefined;
};
type ProbeDeps = NetworkDeps & {
  readonly launcher: Pick<Launcher, "runSandbox" | "signal">;
  readonly disk: Pick<Disk, "remove">;
};

/**
 * Tests whether a host firewall blocks pods, in a cluster network that is set up. It sends packets from a sandbox instead
 * of reading rules, since there are many kinds of firewall. It takes milliseconds if they pass, and three seconds if not.
 * One probe of a cluster may run at a time.
 * @param config.directory a temporary directory for the sandboxes
 * @return the netfilter hook of the first connection that failed, or null
 */
export async function findFirewall(config: ProbeConfig, deps: ProbeDeps): Promise<keyof typeof labels | null> {
  return await probeOnPort(privilegedPort, config, deps).catch((error) =>
    error instanceof LaunchError && error.step.startsWith("listen ")
      ? probeOnPort(unprivilegedPort, config, deps)
      : Promise.reject(error)
  );
}

async function probeOnPort(
  port: number,
  config: ProbeConfig,
  deps: ProbeDeps,
): Promise<keyof typeof labels | null> {
  const { clusterCidr, directory, marks, hooks = allHooks } = config;
  const block = `${clusterCidr.split(".", 2).join(".")}.${probeBlock}`;
  const network = createPodNetwork({ ...config, podCidr: `${block}.0/24` }, deps);
  const client = `${block}.2`;
  const server = `${block}.3`;
  const sandboxes: { readonly pid: number; readonly ended: Promise<void> }[] = [];
  const run = async (address: string, calls: readonly NetworkCall[]) => {
    const spec = { directory: `${directory}/${address}`, network: [...network.callsFor(address), ...calls], marks };
    const sandbox = await deps.launcher.runSandbox({ ...bareSandbox, ...spec });
    sandboxes.push(sandbox);
    return sandbox.pid;
  };
  const cleanUp = async () => {
    await Promise.all([network.release(client), network.release(server)]);
    await deps.disk.remove(directory, { recursive: true });
  };
  try {
    await cleanUp(); // An earlier probe may have been killed.
    const networkOf = await run(server, []);
    const host = socketAddress(network.nodeAddress, port);
    const pod = socketAddress(server, port);
    // Both targets listen, because a refusal could also come from a firewall's REJECT.
    await run(client, [
      { side: "host", kind: "listen", label: "listen on the host", address: host },
      { side: "sandbox", kind: "listen", label: "listen in another pod", address: pod, networkOf },
      ...hooks.map((hook): NetworkCall => ({
        side: hook === "output" ? "host" : "sandbox",
        kind: "reach",
        label: labels[hook],
        address: hook === "input" ? host : pod,
      })),
    ]);
    return null;
  } catch (error) {
    for (const hook of hooks) {
      if (error instanceof LaunchError && error.step === labels[hook]) return hook;
    }
    throw error;
  } finally {
    await deps.launcher.signal(sandboxes.map((sandbox) => sandbox.pid), "SIGKILL");
    await Promise.all(sandboxes.map((sandbox) => sandbox.ended));
    await cleanUp();
  }
}

export const bareSandbox = {
  hostname: "test",
  hostNetwork: false,
  hostIpc: false,
  sharePid: false,
  sysctls: {},
  users: null,
  cgroups: [],
  endsWithLauncher: true,
} as const;

/** struct sockaddr_in */
function socketAddress(address: string, port: number): Uint8Array {
  const afInet = 2;
  return Uint8Array.of(afInet, 0, port >> 8, port & 0xff, ...ipv4Bytes(address), 0, 0, 0, 0, 0, 0, 0, 0);
}

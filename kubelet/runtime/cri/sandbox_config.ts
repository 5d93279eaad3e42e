import type { SandboxConfig, SandboxIsolation } from "../types.ts";
import { configAnnotation, pairsOf, podLabels, type PodOwner } from "./labels.ts";
import { type CriInput, namespaceModes, profileTypes, protocols } from "./messages.ts";
import { linuxResources } from "./resources.ts";

export interface CriSandboxOptions {
  readonly owner: PodOwner;
  /** Absolute; the logs of the pod's containers lie there. */
  readonly logDirectory: string;
  /** "" for the runtime's own. */
  readonly cgroupParent: string;
}

/** A pod's sandbox in CRI's words. */
export function criSandbox(config: SandboxConfig, place: CriSandboxOptions): CriInput<"PodSandboxConfig"> {
  const { owner, logDirectory, cgroupParent } = place;
  const { name, namespace, podUid: uid, attempt, hostname, hostNetwork, isolation } = config;
  return {
    metadata: { name, namespace, uid, attempt },
    // The machine has its own name where the pod uses its network.
    hostname: hostNetwork ? "" : hostname,
    log_directory: logDirectory,
    ...isolation === undefined || isolation.dns.servers.length === 0 ? {} : { dns_config: isolation.dns },
    port_mappings: (isolation?.hostPorts ?? []).map((port) => ({
      protocol: protocols[port.protocol],
      container_port: port.containerPort,
      host_port: port.hostPort,
      host_ip: port.hostIP,
    })),
    labels: podLabels(config, owner),
    annotations: pairsOf({ [configAnnotation]: JSON.stringify(config) }),
    linux: {
      cgroup_parent: cgroupParent,
      sysctls: pairsOf(isolation?.sysctls ?? {}),
      security_context: {
        namespace_options: namespacesOf(hostNetwork, isolation),
        privileged: isolation?.privileged ?? false,
        seccomp: { profile_type: profileTypes.RuntimeDefault },
      },
      ...isolation === undefined ? {} : { resources: linuxResources(isolation.resources) },
    },
  };
}

/** Says for each namespace whether a pod's containers use the node's, the pod's or their own. */
export function namespacesOf(hostNetwork: boolean, isolation?: SandboxIsolation): CriInput<"NamespaceOption"> {
  const pid = isolation?.hostPid ? "node" : isolation?.sharePid ? "pod" : "container";
  return {
    network: namespaceModes[hostNetwork ? "node" : "pod"],
    pid: namespaceModes[pid],
    ipc: namespaceModes[isolation?.hostIpc ? "node" : "pod"],
  };
}

import type { SandboxConfig, SandboxIsolation } from "../types.ts";
import { pairsOf, podLabels, type PodOwner, sandboxConfigAnnotation } from "./labels.ts";
import { type CriInput, namespaceModes, profileTypes, protocols } from "./messages.ts";
import { linuxResources } from "./resources.ts";

export interface CriSandboxOptions {
  readonly owner: PodOwner;
  /** The absolute directory of the pod's container logs. */
  readonly logDirectory: string;
  /** Empty selects the runtime's default. */
  readonly cgroupParent: string;
}

export function toCriSandboxConfig(config: SandboxConfig, place: CriSandboxOptions): CriInput<"PodSandboxConfig"> {
  const { owner, logDirectory, cgroupParent } = place;
  const { name, namespace, podUid: uid, attempt, hostname, hostNetwork, isolation } = config;
  return {
    metadata: { name, namespace, uid, attempt },
    // A hostNetwork pod uses the host's hostname.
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
    annotations: pairsOf({ [sandboxConfigAnnotation]: JSON.stringify(config) }),
    linux: {
      cgroup_parent: cgroupParent,
      sysctls: pairsOf(isolation?.sysctls ?? {}),
      security_context: {
        namespace_options: namespaceOptions(hostNetwork, isolation),
        privileged: isolation?.privileged ?? false,
        seccomp: { profile_type: profileTypes.RuntimeDefault },
      },
      ...isolation === undefined ? {} : { resources: linuxResources(isolation.resources) },
    },
  };
}

/** Returns whether each namespace is shared with the node, shared within the pod, or private to a container. */
export function namespaceOptions(hostNetwork: boolean, isolation?: SandboxIsolation): CriInput<"NamespaceOption"> {
  const pid = isolation?.hostPid ? "node" : isolation?.sharePid ? "pod" : "container";
  return {
    network: namespaceModes[hostNetwork ? "node" : "pod"],
    pid: namespaceModes[pid],
    ipc: namespaceModes[isolation?.hostIpc ? "node" : "pod"],
  };
}

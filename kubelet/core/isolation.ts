import type { Container, Pod } from "../../api/gen/types.ts";
import { podQosClass } from "../../api/qos.ts";
import type { ContainerIsolation, HostPort, SandboxIsolation } from "./isolation_types.ts";
import type { DnsSettings } from "./dns.ts";
import { containerResources, oomScoreOf, podResources } from "./limits_of.ts";
import { type SeccompSettings, securityOf } from "./security.ts";

/**
 * Derives the sandbox's namespaces and limits from a pod's spec.
 * @param pidsLimit the node's per-pod PID limit, if any
 */
export function sandboxIsolation(pod: Readonly<Pod>, dns: DnsSettings, pidsLimit?: number): SandboxIsolation {
  const { spec } = pod;
  const sysctls = (spec?.securityContext?.sysctls ?? []).map(({ name, value }) => [sysctlName(name), value] as const);
  return {
    hostPid: spec?.hostPID ?? false,
    hostIpc: spec?.hostIPC ?? false,
    sharePid: spec?.shareProcessNamespace ?? false,
    hostUsers: spec?.hostUsers ?? true,
    sysctls: Object.fromEntries(sysctls),
    dns,
    hostPorts: spec?.hostNetwork === true ? [] : hostPortsOf(pod),
    ...(isPrivileged(pod) ? { privileged: true } : {}),
    qosClass: podQosClass(pod),
    resources: podResources(pod, pidsLimit),
  };
}

function isPrivileged({ spec }: Readonly<Pod>): boolean {
  return [...spec?.initContainers ?? [], ...spec?.containers ?? []].some((each) => each.securityContext?.privileged);
}

/**
 * Normalizes a sysctl name whose first separator is a slash: `net/ipv4/conf/eth0.1/rp_filter` becomes
 * `net.ipv4.conf.eth0/1.rp_filter`.
 */
function sysctlName(name: string): string {
  const first = /[./]/.exec(name)?.[0];
  if (first !== "/") return name;
  return name.replace(/[./]/g, (separator) => separator === "/" ? "." : "/");
}

export function hostPortsOf(pod: Readonly<Pod>): HostPort[] {
  const { initContainers = [], containers = [] } = pod.spec ?? {};
  return [...initContainers, ...containers].flatMap(({ ports = [] }) =>
    ports.flatMap(({ hostPort = 0, hostIP = "", containerPort, protocol = "TCP" }) => {
      if (hostPort === 0) return [];
      const known = protocol === "UDP" || protocol === "SCTP" ? protocol : "TCP";
      return [{ protocol: known, hostIP, hostPort, containerPort }];
    })
  );
}

export interface NodeFacts extends SeccompSettings {
  readonly memoryBytes: number;
}

/** Derives a container's isolation from its spec and its pod's. @throws RangeError if they cannot be applied */
export function containerIsolation(
  pod: Readonly<Pod>,
  container: Readonly<Container>,
  node: NodeFacts,
): ContainerIsolation {
  const stopSignal = container.lifecycle?.stopSignal;
  return {
    ...securityOf(pod, container, node),
    resources: containerResources(pod, container),
    oomScoreAdj: oomScoreOf(pod, container, node.memoryBytes),
    ...(stopSignal === undefined ? {} : { stopSignal }),
  };
}

/** The namespaces and limits that a pod's containers share, as in CRI's LinuxPodSandboxConfig. */
export interface SandboxIsolation {
  readonly hostPid: boolean;
  readonly hostIpc: boolean;
  /** The pod's `shareProcessNamespace`. */
  readonly sharePid: boolean;
  /** If false, the pod gets its own user namespace. */
  readonly hostUsers: boolean;
  readonly sysctls: Readonly<Record<string, string>>;
  /** The content of /etc/resolv.conf. */
  readonly dns: {
    readonly servers: readonly string[];
    readonly searches: readonly string[];
    readonly options: readonly string[];
  };
  readonly hostPorts: readonly HostPort[];
  /** Whether any container is privileged. CRI needs to know this when the sandbox is created. */
  readonly privileged?: boolean;
  /** The QoS class selects the node's cgroup under which the pod's is created. */
  readonly qosClass: "Guaranteed" | "Burstable" | "BestEffort";
  /** The limits of all containers together. */
  readonly resources: Resources;
}

export interface HostPort {
  readonly protocol: "TCP" | "UDP" | "SCTP";
  /** Empty means all of the node's addresses. */
  readonly hostIP: string;
  readonly hostPort: number;
  readonly containerPort: number;
}

/** Cgroup requests and limits in Kubernetes units. An absent field means no limit. */
export interface Resources {
  /** The millicores that are guaranteed under CPU contention. */
  readonly cpuRequestMillis?: number;
  readonly cpuLimitMillis?: number;
  readonly memoryRequestBytes?: number;
  readonly memoryLimitBytes?: number;
  readonly pidsLimit?: number;
  /** The huge page limits in bytes, by page size such as `2Mi`. */
  readonly hugePages?: Readonly<Record<string, number>>;
}

/** A container's security settings and limits, as in CRI's LinuxContainerSecurityContext. */
export interface ContainerIsolation {
  readonly privileged: boolean;
  /** Absent IDs default to the image's user. */
  readonly user: {
    readonly uid?: number;
    readonly gid?: number;
    /** `supplementalGroups` and `fsGroup`. */
    readonly groups: readonly number[];
    /** With `Strict`, memberships in the image's /etc/group are ignored. */
    readonly groupsPolicy: "Merge" | "Strict";
  };
  /** Capability names without the CAP_ prefix, or `ALL`. */
  readonly capabilities: { readonly add: readonly string[]; readonly drop: readonly string[] };
  readonly allowPrivilegeEscalation: boolean;
  readonly readOnlyRoot: boolean;
  /** For `Localhost`, `path` is the absolute path of the profile. */
  readonly seccomp: { readonly type: "RuntimeDefault" | "Unconfined" } | {
    readonly type: "Localhost";
    readonly path: string;
  };
  /** `Unmasked` shows all of /proc. */
  readonly procMount: "Default" | "Unmasked";
  /** The ID of the container whose PID namespace is joined, for ephemeral debug containers. */
  readonly processesOf?: string;
  readonly resources: Resources;
  readonly oomScoreAdj: number;
  /** The stop signal, such as `SIGTERM`. It defaults to the image's. */
  readonly stopSignal?: string;
}

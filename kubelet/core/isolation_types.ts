/** The namespaces and limits that a pod's containers share, as in CRI's LinuxPodSandboxConfig. */
export interface SandboxIsolation {
  readonly hostPid: boolean;
  readonly hostIpc: boolean;
  /** `shareProcessNamespace` */
  readonly sharePid: boolean;
  /** False: ids of its own, none of them the machine's. */
  readonly hostUsers: boolean;
  readonly sysctls: Readonly<Record<string, string>>;
  /** The content of /etc/resolv.conf. */
  readonly dns: {
    readonly servers: readonly string[];
    readonly searches: readonly string[];
    readonly options: readonly string[];
  };
  readonly hostPorts: readonly HostPort[];
  /** One of its containers is: CRI asks for that beforehand. */
  readonly privileged?: boolean;
  /** The QoS class selects the node's cgroup under which the pod's is created. */
  readonly qosClass: "Guaranteed" | "Burstable" | "BestEffort";
  /** The limits of all containers together. */
  readonly resources: Resources;
}

export interface HostPort {
  readonly protocol: "TCP" | "UDP" | "SCTP";
  /** "" for every address of the node. */
  readonly hostIP: string;
  readonly hostPort: number;
  readonly containerPort: number;
}

/** Cgroup limits in the words of Kubernetes; absent: none. */
export interface Resources {
  /** Thousandths of a CPU that are guaranteed when the CPUs are busy. */
  readonly cpuRequestMillis?: number;
  readonly cpuLimitMillis?: number;
  readonly memoryRequestBytes?: number;
  readonly memoryLimitBytes?: number;
  readonly pidsLimit?: number;
  /** Bytes by page size: `2Mi`, `1Gi`. */
  readonly hugePages?: Readonly<Record<string, number>>;
}

/** CRI's LinuxContainerSecurityContext, with what a container alone is allowed. */
export interface ContainerIsolation {
  readonly privileged: boolean;
  /** Absent ids are the image's. */
  readonly user: {
    readonly uid?: number;
    readonly gid?: number;
    /** `supplementalGroups` and `fsGroup`. */
    readonly groups: readonly number[];
    /** `Strict`: the image's /etc/group adds none. */
    readonly groupsPolicy: "Merge" | "Strict";
  };
  /** Without CAP_; `ALL` stands for every one. */
  readonly capabilities: { readonly add: readonly string[]; readonly drop: readonly string[] };
  readonly allowPrivilegeEscalation: boolean;
  readonly readOnlyRoot: boolean;
  /** Localhost: the profile's file, absolute. */
  readonly seccomp: { readonly type: "RuntimeDefault" | "Unconfined" } | {
    readonly type: "Localhost";
    readonly path: string;
  };
  /** `Unmasked` shows all of /proc. */
  readonly procMount: "Default" | "Unmasked";
  /** Id of the container whose processes it sees, instead of its own alone: for debugging. */
  readonly processesOf?: string;
  readonly resources: Resources;
  readonly oomScoreAdj: number;
  /** Name of the signal that asks it to end, `SIGTERM`; absent: the image's. */
  readonly stopSignal?: string;
}

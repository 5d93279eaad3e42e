/** A worker of this machine. All of them share one kernel. */
export interface LocalNode {
  readonly name: string;
  readonly address: string;
  /** A /24 whose first two addresses are not assigned to pods. */
  readonly podCidr: string;
  /** Whether the node's hostNetwork pods are behind NAT, which matters as the kernel NATs a connection only once. */
  readonly isIsolated?: boolean;
}

/** The local nodes and the other machines, which change as workers and machines come and go. */
export interface Machine {
  readonly nodes: readonly LocalNode[];
  /** Addresses of the cluster's other machines, and of their nodes. */
  readonly others: readonly string[];
  /** The CIDRs of the other clusters on this machine that share a federation with this one. */
  readonly linkedClusters?: readonly string[];
}

export interface PodRanges {
  /** The range of nodes, pods and load balancers, and usually of Services. */
  readonly clusterCidr: string;
  readonly serviceCidr: string;
  readonly balancerCidr: string;
  /** The range of the {@linkcode ControlPlaneForward}s. */
  readonly controlPlaneCidr?: string;
  /** The address in `clusterCidr` at which pods reach the host's own servers. */
  readonly hostAddress?: string;
  /** Whether pods' connections to other networks may be redirected to a relay on this machine. */
  readonly hasRelay: boolean;
}

/** A TCP port of the control plane. Pods cannot reach its loopback address `to`, so the proxies serve it at `ip`. */
export interface ControlPlaneForward {
  readonly ip: string;
  readonly port: number;
  readonly to: string;
}

export type Protocol = "TCP" | "UDP" | "SCTP";

export interface Connection {
  readonly from: string;
  readonly to: string;
  readonly protocol: Protocol;
  readonly port: number;
}
